/** Checks whether this process may listen on ports that are reserved for root. */
import { tryReadText } from "@sagong/base/real";

/** The lowest service port that exists in every cluster. */
const DNS_PORT = 53;
/**
 * First of 1,024 substitute ports, which few programs use. Node ports and the ports of outgoing
 * connections are higher.
 */
const SUBSTITUTES_FROM = 28_000;
/** Bit of CAP_NET_BIND_SERVICE (capabilities(7)). */
const BIND_SERVICE = 1n << 10n;

/**
 * Returns the command that allows services to listen on low ports. Returns undefined if they already
 * have permission, or if the system is not Linux.
 */
export function privilegedPortCommand(
  read: (path: string) => string = (path) => tryReadText(path) ?? "",
): string | undefined {
  const first = Number.parseInt(read("/proc/sys/net/ipv4/ip_unprivileged_port_start"), 10);
  const rights = /^CapEff:\s*([0-9a-f]+)$/m.exec(read("/proc/self/status"))?.[1];
  if (!(first > DNS_PORT) || rights === undefined) return undefined;
  if ((BigInt(`0x${rights}`) & BIND_SERVICE) !== 0n) return undefined;
  return `sysctl -w net.ipv4.ip_unprivileged_port_start=${DNS_PORT}`;
}

/**
 * Returns a substitute for a port that needs root, such as 28080 for 80. The result is the same at
 * each start.
 */
export function substitutePort(port: number): number {
  return SUBSTITUTES_FROM + port;
}
