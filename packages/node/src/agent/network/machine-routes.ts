/**
 * Sets this machine's routes to pods on other nodes, using iproute2. The routes are recorded in a
 * file, so that the next agent can remove unused ones without touching other programs' routes.
 */
import { createHash } from "node:crypto";
import { writeFileSync } from "node:fs";
import { VXLAN_PORT } from "@sagong/api/extensions";
import { runTool } from "@sagong/network/nftables";
import { readRecordFile, writeRecordFile } from "../record-file.ts";
import { listLinks, whyIpv6Unavailable } from "./machine-links.ts";
import type { PodRoute, Reachability } from "./plan-routes.ts";
import { TUNNEL_MARK } from "./tunnel-rules.ts";

/**
 * Tunnel device, shared by all agents of a machine: the kernel allows only one tunnel with a given
 * id and port.
 */
const TUNNEL = "sagong-vxlan";
const TUNNEL_ID = 1;
/** Routing table for marked packets to the addresses of other nodes (tunnel-rules.ts). */
const HOST_TABLE = 51_871;
/** Bytes that a tunnel adds to each packet: VXLAN, UDP and IP headers. */
const OVERHEAD = { IPv4: 50, IPv6: 70 } as const;

/** Returns how this machine reaches each address. Unreachable addresses are missing in the result. */
export async function findReachability(
  addresses: readonly string[],
): Promise<ReadonlyMap<string, Reachability>> {
  const found = new Map<string, Reachability>();
  if (addresses.length === 0) return found;
  const input = addresses.map((address) => `route get ${address}\n`).join("");
  // With -force, ip continues after an unreachable address and reports the failure in its exit
  // code.
  const output = await runTool("sh", ["-c", "ip -json -force -batch - 2>/dev/null || true"], input);
  for (const line of output.split("\n").filter((text) => text.startsWith("["))) {
    // The cast describes iproute2's JSON output.
    for (const { dst, type, gateway, dev } of JSON.parse(line) as readonly KernelRoute[]) {
      const isSelf = type === "local" || dev === "lo";
      found.set(dst, isSelf ? "self" : gateway === undefined ? "link" : "gateway");
    }
  }
  return found;
}

interface KernelRoute {
  readonly dst: string;
  readonly type?: string;
  readonly gateway?: string;
  readonly dev?: string;
}

export class MachineRoutes {
  readonly #recordPath: string;
  readonly #wireguard: string;

  /** `recordPath` is a file in the agent's data folder. `wireguard` is the name of its device. */
  constructor(recordPath: string, wireguard: string) {
    this.#recordPath = recordPath;
    this.#wireguard = wireguard;
  }

  /**
   * Replaces all routes. `own` is this node's address, from which tunnels start. IPv6 routes are
   * left out if their device cannot carry them.
   */
  async set(planned: readonly PodRoute[], own: string): Promise<void> {
    if (planned.some(({ isTunnelled }) => isTunnelled)) await makeTunnel(own);
    const wanted = await this.#keepPossible(planned);
    const before = readRecordFile<readonly PodRoute[]>(this.#recordPath) ?? [];
    const keys = new Set(wanted.map((route) => JSON.stringify(route)));
    const stale = before.filter((route) => !keys.has(JSON.stringify(route)));
    const all = [...stale, ...wanted];
    // Recorded before they are set, so that the next agent knows every route even if this one dies
    // in between. Known routes can be set again on a full disk.
    if (all.length > before.length) writeRecordFile(this.#recordPath, all);
    const entries = wanted.flatMap((route) => entriesOf(route, this.#deviceOf(route)));
    const stays = new Set(entries.map(([kind, name]) => `${kind} ${name}`));
    const gone = stale
      .flatMap((route) => entriesOf(route, this.#deviceOf(route)))
      .filter(([kind, name]) => !stays.has(`${kind} ${name}`));
    // The strict check of sources would drop the packets that another node sends through the tunnel.
    for (const device of new Set(
      wanted.filter(({ hosts }) => hosts).map((one) => this.#deviceOf(one)),
    ))
      writeFileSync(`/proc/sys/net/ipv4/conf/${device}/rp_filter`, "2");
    await runCommands(gone.flatMap(commandsToRemove));
    await runCommands(entries.map(commandToAdd), { mustPass: true });
    const hosts = all.flatMap((route) => route.hosts ?? []);
    for (const family of new Set(hosts.map((one) => (one.includes(":") ? "-6" : "-4"))))
      await syncHostRule(family);
    if (stale.some(({ isTunnelled }) => isTunnelled)) await deleteTunnelIfUnused();
    if (stale.length > 0) writeRecordFile(this.#recordPath, wanted);
  }

  async #keepPossible(routes: readonly PodRoute[]): Promise<readonly PodRoute[]> {
    if (routes.length === 0) return routes;
    const mtus = new Map((await listLinks()).map(({ ifname, mtu }) => [ifname, mtu]));
    return routes.filter((route) => {
      const isPlain = !route.isTunnelled && route.publicKey === undefined;
      if (isPlain || !route.cidr.includes(":")) return true;
      return whyIpv6Unavailable(mtus.get(this.#deviceOf(route)) ?? Infinity) === undefined;
    });
  }

  #deviceOf({ isTunnelled }: PodRoute): string {
    return isTunnelled ? TUNNEL : this.#wireguard;
  }
}

/** An entry of one of the kernel's tables, in the words of iproute2. */
type Entry = readonly [kind: "address" | "fdb" | "neigh" | "route", name: string, value: string];

function entriesOf(route: PodRoute, device: string): readonly Entry[] {
  const { cidr, node, isTunnelled, publicKey, hosts = [], source, ownCidr } = route;
  if (!isTunnelled && publicKey === undefined) return [["route", cidr, `via ${node}`]];
  const entries: Entry[] = [];
  const base = networkAddressOf(cidr);
  if (isTunnelled) {
    entries.push(["fdb", `${macOf(node)} dev ${device}`, `dst ${node}`]);
    entries.push(["neigh", `${base} dev ${device}`, `lladdr ${macOf(node)} nud permanent`]);
  }
  if (ownCidr !== undefined) {
    // Masqueraded packets get this address, so their replies use the tunnel too.
    const [bits, flags] = ownCidr.includes(":") ? [128, "nodad"] : [32, ""];
    entries.push(["address", `${networkAddressOf(ownCidr)}/${bits} dev ${device}`, flags]);
  }
  const way = isTunnelled ? `via ${base} dev ${device} onlink` : `dev ${device}`;
  entries.push(["route", cidr, source === undefined ? way : `${way} src ${source}`]);
  for (const host of hosts) entries.push(["route", `${host} table ${HOST_TABLE}`, way]);
  return entries;
}

function commandToAdd([kind, name, value]: Entry): Line {
  return [kind === "fdb" ? "bridge" : "ip", `${kind} replace ${name} ${value}`];
}

/** A forwarding entry stays, because it has no effect without a neighbour entry. */
function commandsToRemove([kind, name]: Entry): readonly Line[] {
  return kind === "fdb" ? [] : [["ip", `${kind} delete ${name}`]];
}

/** Sends marked packets to `HOST_TABLE` while any agent of this machine has routes there. */
async function syncHostRule(family: "-4" | "-6"): Promise<void> {
  const ip = (words: string): Promise<string> => runTool("ip", [family, ...words.split(" ")]);
  const isWanted = (await ip("route show table all")).includes(`table ${HOST_TABLE} `);
  if (isWanted === (await ip("rule")).includes(`lookup ${HOST_TABLE}`)) return;
  // systemd-networkd deletes foreign rules, unless they have the kernel's protocol.
  const rule = `fwmark ${TUNNEL_MARK}/${TUNNEL_MARK} lookup ${HOST_TABLE} protocol kernel`;
  await ip(`rule ${isWanted ? "add" : "delete"} ${rule}`);
}

/** A program of iproute2 and its arguments. */
type Line = readonly [program: "ip" | "bridge", words: string];

async function runCommands(lines: readonly Line[], { mustPass = false } = {}): Promise<void> {
  for (const program of ["bridge", "ip"] as const) {
    const own = lines.filter((line) => line[0] === program).map(([, words]) => `${words}\n`);
    if (own.length === 0) continue;
    const done = runTool(program, [...(mustPass ? [] : ["-force"]), "-batch", "-"], own.join(""));
    // A route may already be gone, because its interface was deleted.
    await (mustPass ? done : done.catch(() => ""));
  }
}

async function makeTunnel(own: string): Promise<void> {
  const links = await listLinks();
  const found = links.find(({ ifname }) => ifname === TUNNEL);
  const addresses = links.flatMap((link) => link.addr_info);
  if (addresses.some(({ local }) => macOf(local) === found?.address)) return;
  // The tunnel starts from an address that the machine has lost.
  if (found) await runTool("ip", ["link", "delete", TUNNEL]);
  const device = links.find((link) => link.addr_info.some(({ local }) => local === own));
  if (!device)
    throw new Error(`Cannot make a tunnel from ${own}: this machine has no such address`);
  const mtu = device.mtu - OVERHEAD[own.includes(":") ? "IPv6" : "IPv4"];
  const link = `link add ${TUNNEL} address ${macOf(own)} mtu ${mtu} up type vxlan`;
  const tunnel = `id ${TUNNEL_ID} dstport ${VXLAN_PORT} local ${own} nolearning`;
  await runTool("ip", `${link} ${tunnel}`.split(" "));
}

/**
 * Deletes the tunnel unless another agent of this machine uses it. An agent that stops at the same
 * time may have deleted it already.
 */
async function deleteTunnelIfUnused(): Promise<void> {
  const show = ["neigh", "show", "dev", TUNNEL, "nud", "permanent"];
  const neighbours = await runTool("ip", show).catch(() => undefined);
  if (neighbours?.trim() !== "") return;
  await runTool("ip", ["link", "delete", TUNNEL]).catch(() => undefined);
}

function networkAddressOf(cidr: string): string {
  return cidr.replace(/\/.*$/, "");
}

/**
 * Derives the MAC address of a node's tunnel from its IP address, so that nodes need not exchange
 * it. The prefix 02 means "locally administered".
 */
function macOf(address: string): string {
  const digest = createHash("sha256").update(address).digest("hex");
  return ["02", ...(digest.slice(0, 10).match(/../g) ?? [])].join(":");
}
