/**
 * Builds the event message for a service address that cannot be opened. The message suggests a fix.
 */
import { errorText, hasCode } from "@sagong/base";
import { PLATFORM } from "@sagong/base/real";
import type { ListenAddress } from "./listen-places.ts";

const PRIVILEGED_PORTS = 1_024;
/** Suggested value for ip_unprivileged_port_start, which allows DNS and all common service ports. */
const DNS_PORT = 53;

export function describeListenError(
  { protocol, address, port, family, kind }: ListenAddress,
  error: unknown,
  platform: NodeJS.Platform = PLATFORM,
): string {
  const place = `${family === "IPv6" ? `[${address}]` : address}:${port}/${protocol}`;
  const start = `Cannot listen on ${place}: `;
  if (hasCode(error, "EACCES")) {
    if (port >= PRIVILEGED_PORTS) return `${start}the system does not permit it`;
    return platform === "linux"
      ? `${start}ports below ${PRIVILEGED_PORTS} need root; "sysctl -w net.ipv4.ip_unprivileged_port_start=${Math.min(port, DNS_PORT)}", as root, allows them for all users`
      : `${start}ports below ${PRIVILEGED_PORTS} need root; choose a higher port`;
  }
  if (hasCode(error, "EADDRINUSE"))
    return `${start}another program uses the port; the service will be available when the port is free`;
  if (hasCode(error, "EADDRNOTAVAIL"))
    return `${start}this machine does not have the address; ${permissionHint(address, { kind, family, platform })}`;
  return `${start}${errorText(error)}`;
}

function permissionHint(
  address: string,
  {
    kind,
    family,
    platform,
  }: Pick<ListenAddress, "kind" | "family"> & { readonly platform: NodeJS.Platform },
): string {
  if (platform === "darwin" && address.startsWith("127."))
    return `macOS has only 127.0.0.1: "sudo ifconfig lo0 alias ${address}" adds it, or use a node port`;
  if (kind === "external") return "expected an address of this machine";
  if (platform !== "linux") return "use a node port";
  const command =
    family === "IPv6"
      ? `ip addr add ${address}/128 dev lo`
      : `ip route add local ${address} dev lo`;
  return `"${command}", as root, adds it`;
}
