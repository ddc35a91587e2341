import { networkInterfaces } from "node:os";
import { kubernetesServiceIp, parseServiceRanges, type ServiceRanges } from "@sagong/api";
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

/** Throws if the service ranges are invalid. */
export function serverNetwork({
  bindAddress,
  advertiseAddress: advertised = defaultAddress(bindAddress),
  serviceRanges = {},
}: StartApiServerOptions): ServerNetwork {
  const ranges = parseServiceRanges(serviceRanges);
  const isIncluded = bindAddress === advertised || EVERYWHERE.includes(bindAddress);
  return {
    ranges,
    advertised,
    second: isIncluded ? undefined : advertised,
    certified: [bindAddress, advertised, kubernetesServiceIp(ranges)],
  };
}

/**
 * The default address to advertise. If the server listens on all addresses, the default is the
 * first non-loopback address.
 */
function defaultAddress(bindAddress: string): string {
  if (!EVERYWHERE.includes(bindAddress)) return bindAddress;
  const all = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? []);
  return all.find(({ internal, family }) => !internal && family === "IPv4")?.address ?? "127.0.0.1";
}
