import { networkInterfaces } from "node:os";
import { kubernetesServiceIp, parseServiceRanges, type ServiceRanges } from "@sagong/api";
import { isLoopback, specialIpError } from "@sagong/api/meta";
import type { StartApiServerOptions } from "../api-server-options.ts";

export interface ServerNetwork {
  /** Ranges of service IPs and node ports. */
  readonly ranges: ServiceRanges;
  /** Address at which other machines and pods reach the server. */
  readonly advertised: string;
  /** The advertised address, if the server must listen on it in addition to `bindAddress`. */
  readonly second: string | undefined;
  /** Addresses for which the server's certificate is valid. */
  readonly certified: readonly string[];
}

const EVERYWHERE: readonly string[] = ["0.0.0.0", "::"];

/** Throws if the service ranges are invalid, or if endpoints cannot have the advertised address. */
export function serverNetwork({
  bindAddress,
  advertiseAddress = bindAddress,
  serviceRanges = {},
}: Pick<
  StartApiServerOptions,
  "bindAddress" | "advertiseAddress" | "serviceRanges"
>): ServerNetwork {
  const ranges = parseServiceRanges(serviceRanges);
  const given = EVERYWHERE.includes(advertiseAddress) ? bindAddress : advertiseAddress;
  const advertised = EVERYWHERE.includes(given) ? machineAddress() : given;
  const why = isLoopback(advertised) ? undefined : specialIpError(advertised);
  if (why !== undefined)
    throw new Error(
      `--advertise-address ${advertised} ${why}, because it is the endpoint of the service kubernetes`,
    );
  const isIncluded = bindAddress === advertised || EVERYWHERE.includes(bindAddress);
  return {
    ranges,
    advertised,
    second: isIncluded ? undefined : advertised,
    certified: [bindAddress, advertised, kubernetesServiceIp(ranges)],
  };
}

/** The first IPv4 address that is neither loopback nor link-local. */
function machineAddress(): string {
  const all = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? []);
  const found = all.find(
    ({ internal, family, address }) => !internal && family === "IPv4" && !specialIpError(address),
  );
  return found?.address ?? "127.0.0.1";
}
