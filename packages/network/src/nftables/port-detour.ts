/**
 * Serves ports 80 and 443 of a machine while its ingress restarts. A table of the kernel forwards
 * new connections to the ingresses of other machines. Without such a machine it drops their first
 * packets, so that clients try again instead of being refused.
 *
 * The table outlives the process. The next ingress removes it, and its ports expire by themselves.
 */
import { isIPv4 } from "node:net";
import { Nftables } from "./nftables.ts";

export interface Detour {
  readonly ports: readonly number[];
  /** Addresses of the machines that take the connections. */
  readonly neighbours: readonly string[];
}

const TABLE = "inet sagong-detour";
const REMOVAL = `table ${TABLE}\ndelete table ${TABLE}\n`;
/** An earlier version does not remove the table. */
const EXPIRY = "5m";

export async function openDetour(detour: Detour): Promise<void> {
  await new Nftables().run(formatDetour(detour));
}

/** Forwarded connections stay open. */
export async function closeDetour(): Promise<void> {
  await new Nftables().run(REMOVAL);
}

/**
 * The chain follows those of services and host ports. A neighbour's connections are never forwarded,
 * because two machines that restart together would pass them back and forth.
 */
export function formatDetour({ ports, neighbours: all }: Detour): string {
  const neighbours = all.filter((address) => isIPv4(address));
  const set = `{ ${neighbours.join(", ")} }`;
  const forwards = neighbours.map(
    (address, at) =>
      `ip saddr != ${set} numgen random mod ${neighbours.length - at} == 0 dnat ip to ${address}`,
  );
  const masquerade = `ct status dnat ip daddr ${set} tcp dport @ports masquerade fully-random`;
  return `${REMOVAL}table ${TABLE} {
  set ports { type inet_service; timeout ${EXPIRY}; elements = { ${ports.join(", ")} }; }
  chain divert { ${[...forwards, "drop"].join("; ")}; }
  chain prerouting { type nat hook prerouting priority -90; fib daddr type local tcp dport @ports goto divert; }
  chain postrouting { type nat hook postrouting priority 110; ${neighbours.length > 0 ? `${masquerade};` : ""} }
}
`;
}
