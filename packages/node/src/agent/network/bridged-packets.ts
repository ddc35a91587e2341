/**
 * Packets between pods on the same node pass only through the node's bridge. Network policies and
 * service translation see these packets only if the kernel hands them to nftables (module
 * br_netfilter). Each network namespace has its own setting for this, and the setting may be off.
 * Without the module, the bridge delivers the packets to the node, which routes them.
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { errorText, Mutex } from "@sagong/base";
import { Nftables, runTool } from "@sagong/network/nftables";
import { BRIDGE_PREFIX } from "../runtime/network/cni-network.ts";
import { readProc } from "../runtime/proc-files.ts";
import { listLinks, type MachineLink } from "./machine-links.ts";
import { tableRemovalCommands } from "./masquerade.ts";

const SETTINGS = "/proc/sys/net/bridge";
const NAMES: readonly string[] = ["bridge-nf-call-iptables", "bridge-nf-call-ip6tables"];
/** Pods must still find each other's MAC addresses. */
const NEIGHBOUR_DISCOVERY =
  "ether type arp accept; icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept";

type Run = (program: string, args: readonly string[]) => Promise<unknown>;

/**
 * A trial rule that makes the kernel load the module. It is added in a temporary network namespace.
 */
const TRIAL = "--net iptables --append FORWARD --match physdev --physdev-is-bridged".split(" ");

export class BridgeFilter {
  readonly #table: string;
  /** An older list of pods must not replace a newer one. */
  readonly #mutex = new Mutex();
  /** Undefined at first, because an earlier agent may have left its table. */
  #isRouting: boolean | undefined;

  constructor(table: string) {
    this.#table = table;
  }

  get isRouting(): boolean {
    return this.#isRouting === true;
  }

  /** Whether br_netfilter has been loaded since. Services fail while both ways are in use. */
  get isOutdated(): boolean {
    return this.isRouting && readProc("sys/net/bridge/bridge-nf-call-iptables").trim() === "1";
  }

  /** Makes the packets between the existing pods pass nftables. Rejects if the kernel cannot. */
  apply(): Promise<void> {
    return this.#mutex.run(async () => {
      const why = await enableBridgeFilter().then(() => undefined, errorText);
      if (why !== undefined)
        await startRouting(this.#table).catch((cause: unknown) => {
          const message = `nftables cannot filter a bridge (${errorText(cause)}), and ${why}`;
          throw new Error(message, { cause });
        });
      else if (this.#isRouting !== false) await stopRouting(this.#table);
      this.#isRouting = why !== undefined;
    });
  }
}

/** Enables bridge filtering. Rejects with the system's error if that fails. */
export async function enableBridgeFilter(
  folder: string = SETTINGS,
  run: Run = runTool,
): Promise<void> {
  if (!existsSync(folder)) await loadModule(folder, run);
  for (const path of NAMES.map((name) => join(folder, name))) {
    if (readFileSync(path, "utf8").trim() !== "1") writeFileSync(path, "1");
  }
}

/**
 * A promiscuous bridge gives the node a copy of each frame. The node routes that copy, and the
 * bridge drops the original. Rewriting the frame's address instead is forbidden without root.
 */
async function startRouting(table: string): Promise<void> {
  const ports = await setPromiscuous("on");
  const names = ports.map(({ ifname }) => `"${ifname}"`).join(", ");
  const forPods = (rule: string): string => (names === "" ? "" : `iifname { ${names} } ${rule}`);
  await new Nftables().run(`${tableRemovalCommands(table, "bridge").join("\n")}
    table bridge ${table} {
      chain prerouting {
        type filter hook prerouting priority filter
        ${NEIGHBOUR_DISCOVERY}
        ip6 daddr fe80::/10 accept comment "not routed, because policies know no such address"
        ${forPods("meta pkttype other meta pkttype set host")}
      }
      chain forward {
        type filter hook forward priority filter
        ${NEIGHBOUR_DISCOVERY}
        ${forPods("drop")}
      }
    }`);
}

async function stopRouting(table: string): Promise<void> {
  if (!(await runTool("nft", ["list", "tables"])).includes(`table bridge ${table}\n`)) return;
  await setPromiscuous("off");
  await new Nftables().run(`delete table bridge ${table}`);
}

/** Changes the bridges of pods, and returns their ports. */
async function setPromiscuous(mode: "on" | "off"): Promise<readonly MachineLink[]> {
  const ports = (await listLinks()).filter(({ master }) => master?.startsWith(BRIDGE_PREFIX));
  for (const bridge of new Set(ports.map(({ master = "" }) => master)))
    await runTool("ip", ["link", "set", bridge, "promisc", mode]);
  return ports;
}

/**
 * Loads br_netfilter. Only the machine's root may run modprobe. Other users add a rule that needs
 * the module, and the kernel then loads it.
 */
async function loadModule(folder: string, run: Run): Promise<void> {
  const failures: string[] = [];
  for (const [program, args] of [
    ["modprobe", ["br_netfilter"]],
    ["unshare", TRIAL],
  ] as const) {
    await run(program, args).catch((error: unknown) => failures.push(errorText(error)));
    if (existsSync(folder)) return;
  }
  const cause = failures.length === 0 ? "" : ` (${failures.join("; ")})`;
  throw new Error(`the kernel lacks br_netfilter${cause}. To fix it: sudo modprobe br_netfilter`);
}
