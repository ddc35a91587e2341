/**
 * Sets this machine's routes to pods on other nodes, using iproute2. The routes are recorded in a
 * file, so that the next agent can remove unused ones without touching other programs' routes.
 */
import { createHash } from "node:crypto";
import { runTool } from "@sagong/network/nftables";
import { readRecordFile, writeRecordFile } from "../record-file.js";
import type { PodRoute, Reachability } from "./plan-routes.js";

/**
 * Tunnel device, shared by all agents of a machine: the kernel allows only one tunnel with a given
 * id and port.
 */
const TUNNEL = "sagong-vxlan";
const TUNNEL_ID = 1;
/** Default port of Linux and flannel. */
const TUNNEL_PORT = 8472;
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

  /** `recordPath` is a file in the agent's data folder. */
  constructor(recordPath: string) {
    this.#recordPath = recordPath;
  }

  /** Replaces all routes. `own` is this node's address, from which tunnels start. */
  async set(wanted: readonly PodRoute[], own: string): Promise<void> {
    const before = readRecordFile<readonly PodRoute[]>(this.#recordPath) ?? [];
    const key = ({ cidr, node, isTunnelled }: PodRoute): string => `${cidr} ${node} ${isTunnelled}`;
    const keys = new Set(wanted.map(key));
    const stale = before.filter((route) => !keys.has(key(route)));
    if (wanted.length + stale.length === 0) return;
    // Recorded before they are set, so that the next agent knows every route even if this one dies
    // in between.
    writeRecordFile(this.#recordPath, [...stale, ...wanted]);
    const stays = new Set(wanted.map(({ cidr }) => cidr));
    await runCommands(stale.flatMap((route) => commandsToRemove(route, stays)));
    if (wanted.some(({ isTunnelled }) => isTunnelled)) await makeTunnel(own);
    else if (stale.some(({ isTunnelled }) => isTunnelled)) await deleteTunnelIfUnused();
    await runCommands(wanted.flatMap(commandsToAdd), { mustPass: true });
    writeRecordFile(this.#recordPath, wanted);
  }
}

function commandsToAdd({ cidr, node, isTunnelled }: PodRoute): readonly Line[] {
  if (!isTunnelled) return [["ip", `route replace ${cidr} via ${node}`]];
  const [base, mac] = [networkAddressOf(cidr), macOf(node)];
  return [
    ["bridge", `fdb replace ${mac} dev ${TUNNEL} dst ${node}`],
    ["ip", `neigh replace ${base} lladdr ${mac} dev ${TUNNEL} nud permanent`],
    ["ip", `route replace ${cidr} via ${base} dev ${TUNNEL} onlink`],
  ];
}

/**
 * Returns the commands that remove a route. The other node's forwarding entry stays, because it has
 * no effect without a neighbour entry.
 */
function commandsToRemove(
  { cidr, isTunnelled }: PodRoute,
  stays: ReadonlySet<string>,
): readonly Line[] {
  const neighbour: Line = ["ip", `neigh delete ${networkAddressOf(cidr)} dev ${TUNNEL}`];
  return [
    ...(stays.has(cidr) ? [] : [["ip", `route delete ${cidr}`] as const]),
    ...(isTunnelled ? [neighbour] : []),
  ];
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
  const links = await runTool("ip", ["-brief", "link", "show", "type", "vxlan"]);
  if (links.split("\n").some((line) => line.startsWith(`${TUNNEL} `))) return;
  // The cast describes iproute2's JSON output.
  const [device] = JSON.parse(
    await runTool("ip", ["-json", "address", "show", "to", own]),
  ) as readonly { readonly mtu: number }[];
  if (!device)
    throw new Error(`Cannot make a tunnel from ${own}: this machine has no such address`);
  const mtu = device.mtu - OVERHEAD[own.includes(":") ? "IPv6" : "IPv4"];
  const link = `link add ${TUNNEL} address ${macOf(own)} mtu ${mtu} up type vxlan`;
  const tunnel = `id ${TUNNEL_ID} dstport ${TUNNEL_PORT} local ${own} nolearning`;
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
