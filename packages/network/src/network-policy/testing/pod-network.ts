/**
 * Simulates a node with pods in two network namespaces: one for the node, and one for everything
 * around it. In the second namespace, each pod has addresses on a link to the node's bridge, and an
 * external host has an address behind a router. Packets between these hosts leave the namespace, as
 * if each host were a separate machine. One program acts for all hosts.
 *
 * The tests do not need timeouts to detect blocked connections: the node records which packets
 * arrive at its filter, and which ones leave it.
 */
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { mkdtemp } from "node:fs/promises";
import { tmpdir } from "node:os";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import type { IpFamily } from "@sagong/api/meta";
import { removeTree } from "@sagong/base/real";
import { NetworkNamespace } from "@sagong/base/testing";
import { Nftables } from "../../nftables/nftables.ts";
import type { Protocol } from "../plan/traffic-rules.ts";

const PROGRAM = fileURLToPath(new URL("pod-program.mjs", import.meta.url));
const SCTP_SOURCE = fileURLToPath(new URL("sctp-program.c", import.meta.url));
const PORTS = ["80", "81", "82", "8080"];
const PORT_FIRST = 20_000;

/** Address by address family. */
export type Addresses = Readonly<Record<IpFamily, string>>;

export interface Probe {
  readonly from: string;
  /** Name of the destination. An unknown name is used as an address. */
  readonly to: string;
  readonly family: IpFamily;
  readonly protocol: Protocol;
  readonly port: number;
}

export interface ReceivedMessage {
  /** Client address that the other end saw. */
  readonly from: string;
  readonly text: string;
}

interface ProbePrograms {
  /** The program for TCP and UDP. */
  readonly program: ChildProcess;
  readonly sctpProgram: ChildProcess;
}

interface TestHost extends ProbePrograms {
  readonly addresses: Addresses;
}

/**
 * Number of links. Two pods share a link if their list positions differ by a multiple of this
 * number. Pods that share a link cannot reach each other.
 */
const WIRES = 5;
const OUTSIDE: Addresses = { IPv4: "192.0.2.10", IPv6: "2001:db8::10" };
const ROUTER: Addresses = { IPv4: "192.0.2.1", IPv6: "2001:db8::1" };
const NODE: Addresses = { IPv4: "10.244.1.1", IPv6: "fd00:244:1::1" };
const OUTSIDE_RANGE: Addresses = { IPv4: "192.0.2.0/24", IPv6: "2001:db8::/64" };
const POD_RANGE: Addresses = { IPv4: "10.244.0.0/16", IPv6: "fd00:244::/32" };

export class PodNetwork {
  readonly #node: NetworkNamespace;
  readonly #around: NetworkNamespace;
  readonly #programs: ChildProcess[] = [];
  readonly #places = new Map<string, TestHost>();
  readonly #heard = new Map<number, ReceivedMessage>();
  readonly nftables: Nftables;
  #portNext = PORT_FIRST;
  #tell: () => void = () => undefined;

  private constructor(node: NetworkNamespace, around: NetworkNamespace) {
    this.#node = node;
    this.#around = around;
    this.nftables = new Nftables({ command: [...node.entrance, "nft"] });
  }

  /**
   * Opens the network. The node has the name `node`, and the external host has the name `outside`.
   */
  static async open(pods: readonly string[]): Promise<PodNetwork> {
    const [node, around] = await Promise.all([NetworkNamespace.open(), NetworkNamespace.open()]);
    const made = new PodNetwork(node, around);
    try {
      await made.#connect(pods);
    } catch (error) {
      await made.close();
      throw error;
    }
    return made;
  }

  addressesOf(place: string): Addresses {
    return this.#place(place).addresses;
  }

  /**
   * Tries each connection. Returns the message that the other end received, or undefined if the
   * filter blocked the connection.
   */
  async probe(probes: readonly Probe[]): Promise<readonly (ReceivedMessage | undefined)[]> {
    const numbered = probes.map((probe) => ({ probe, port: this.#portNext++ }));
    for (const { probe, port } of numbered) this.sendFromPort(probe, port);
    const kept = await this.#findDroppedPorts(numbered.map(({ port }) => port));
    const answers: (ReceivedMessage | undefined)[] = [];
    for (const { port } of numbered)
      answers.push(kept.has(port) ? undefined : await this.waitForMessage(port));
    return answers;
  }

  /** Sends a message from this source port. For TCP an existing connection is reused. */
  sendFromPort({ from, to, family, protocol, port }: Probe, ownPort: number, text?: string): void {
    const address = this.#places.get(to)?.addresses[family] ?? to;
    this.#heard.delete(ownPort);
    const { program, sctpProgram, addresses } = this.#place(from);
    if (protocol === "SCTP") {
      return void sctpProgram.stdin?.write(`${addresses[family]} ${ownPort} ${address} ${port}\n`);
    }
    const own = { at: addresses[family], from: ownPort };
    const line = JSON.stringify({ over: protocol, ...own, to: address, port, text });
    program.stdin?.write(`${line}\n`);
  }

  /** Resolves when a message from this port was received. */
  async waitForMessage(port: number): Promise<ReceivedMessage> {
    for (;;) {
      const heard = this.#heard.get(port);
      if (heard) return heard;
      await new Promise<void>((resolve) => {
        this.#tell = resolve;
      });
    }
  }

  async close(): Promise<void> {
    for (const program of this.#programs) program.kill("SIGKILL");
    await Promise.all([this.#node.close(), this.#around.close()]);
  }

  #place(name: string): TestHost {
    const place = this.#places.get(name);
    if (!place) throw new Error(`there is no place ${name}`);
    return place;
  }

  /**
   * Returns the ports whose packets reached the filter by one check and had not left it by the next
   * check.
   */
  async #findDroppedPorts(ports: readonly number[]): Promise<ReadonlySet<number>> {
    const open = new Set(ports);
    const kept = new Set<number>();
    for (let before: ReadonlySet<number> = new Set(); open.size > 0;) {
      const { came, passed } = await this.#readSeenPorts();
      for (const port of open) {
        // Packets between a pod and its own node never reach the filter.
        const isThrough = passed.has(port) || this.#heard.has(port);
        if (!isThrough && before.has(port)) kept.add(port);
        if (isThrough || before.has(port)) open.delete(port);
      }
      before = came;
    }
    return kept;
  }

  async #readSeenPorts(): Promise<Readonly<Record<"came" | "passed", ReadonlySet<number>>>> {
    const text = await this.nftables.run("list table inet witness");
    const portsOf = (set: string): ReadonlySet<number> => {
      const elements = new RegExp(`set ${set} {[^}]*elements = {([^}]*)}`).exec(text)?.[1] ?? "";
      return new Set(elements.split(",").map(Number));
    };
    return { came: portsOf("came"), passed: portsOf("passed") };
  }

  async #connect(pods: readonly string[]): Promise<void> {
    const places = pods.map((name, i): [string, Addresses] => {
      const [row, last] = [1 + Math.floor(i / WIRES), 2 + (i % WIRES)];
      return [name, { IPv4: `10.244.${row}.${last}`, IPv6: `fd00:244:${row}::${last}` }];
    });
    await this.#node.run("sh", "-ec", nodeScript(this.#around.pid));
    await this.#around.run(
      "sh",
      "-ec",
      outerNamespaceScript(places.map(([, addresses]) => addresses)),
    );
    await this.nftables.run(WITNESS);
    const [node, around] = await this.#startPrograms();
    this.#places.set("node", { ...node, addresses: NODE });
    this.#places.set("outside", { ...around, addresses: OUTSIDE });
    for (const [name, addresses] of places) this.#places.set(name, { ...around, addresses });
  }

  /** Starts the programs in the node's namespace and in the surrounding namespace. */
  async #startPrograms(): Promise<readonly [ProbePrograms, ProbePrograms]> {
    const folder = await mkdtemp(`${tmpdir()}/sagong-sctp-`);
    const startIn = async ({ entrance }: NetworkNamespace): Promise<ProbePrograms> => ({
      program: await this.#start([...entrance, process.execPath, PROGRAM, ...PORTS]),
      sctpProgram: await this.#start([...entrance, `${folder}/sctp`]),
    });
    try {
      await promisify(execFile)("cc", ["-o", `${folder}/sctp`, SCTP_SOURCE]);
      return await Promise.all([startIn(this.#node), startIn(this.#around)]);
    } finally {
      await removeTree(folder);
    }
  }

  async #start([program = "", ...args]: readonly string[]): Promise<ChildProcess> {
    const child = spawn(program, args, { stdio: ["pipe", "pipe", "inherit"] });
    this.#programs.push(child);
    await new Promise<void>((resolve, reject) => {
      child.once("exit", (code) => reject(new Error(`a pod's program ended with ${code}`)));
      createInterface({ input: child.stdout }).on("line", (line) => {
        // The programs in this folder write this type.
        const said = JSON.parse(line) as ReceivedMessage & {
          readonly ready?: true;
          readonly heard?: number;
        };
        if (said.ready) resolve();
        if (said.heard === undefined) return;
        this.#heard.set(said.heard, { from: said.from.replace("::ffff:", ""), text: said.text });
        this.#tell();
      });
    });
    return child;
  }
}

function nodeScript(around: number): string {
  const wires = Array.from({ length: WIRES }, (_, i) => i + 1).map(
    (i) => `
      ip link add pod${i} type veth peer name eth${i} netns ${around}
      ip link set pod${i} master cni0 up
      ip link set pod${i} type bridge_slave hairpin on`,
  );
  return `
    ip link add cni0 type bridge
    ip addr add ${NODE.IPv4}/16 dev cni0
    ip addr add ${NODE.IPv6}/32 dev cni0 nodad
    ip link set cni0 up
    ip link add out type veth peer name eth0 netns ${around}
    ip addr add ${ROUTER.IPv4}/24 dev out
    ip addr add ${ROUTER.IPv6}/64 dev out nodad
    ip link set out up
    ${wires.join("\n")}
    echo 1 >/proc/sys/net/ipv4/ip_forward
    echo 1 >/proc/sys/net/ipv6/conf/all/forwarding`;
}

/**
 * The namespace must not deliver packets between its own addresses directly. Its local routes are
 * checked last, and packets from an address leave through that address's link. Packets between two
 * pods therefore pass the node.
 */
function outerNamespaceScript(pods: readonly Addresses[]): string {
  const places = [[OUTSIDE, 0] as const, ...pods.map((pod, i) => [pod, 1 + (i % WIRES)] as const)];
  const setUp = (family: IpFamily): string => {
    const wires = Array.from({ length: WIRES + 1 }, (_, wire) => {
      const [gateway, range] = wire === 0 ? [ROUTER, OUTSIDE_RANGE] : [NODE, POD_RANGE];
      return `link set eth${wire} up
route add ${range[family]} dev eth${wire} table ${wire + 1}
route add default via ${gateway[family]} dev eth${wire} table ${wire + 1}`;
    });
    const own = places.map(
      ([
        addresses,
        wire,
      ]) => `addr add ${addresses[family]} dev eth${wire}${family === "IPv6" ? " nodad" : ""}
rule add pref 1 from ${addresses[family]} iif lo lookup ${wire + 1}`,
    );
    return `ip -${family === "IPv4" ? 4 : 6} -batch - <<END
rule add pref 1000 lookup local
rule del pref 0
${[...wires, ...own].join("\n")}
END`;
  };
  return `
for at in /proc/sys/net/ipv4/conf/*; do
  echo 0 >$at/rp_filter
  echo 1 >$at/accept_local
  echo 1 >$at/arp_ignore
done
${setUp("IPv4")}
${setUp("IPv6")}`;
}

/**
 * Records the source ports of connections before and after all filters (priorities from -1000 to
 * 1000).
 */
const WITNESS = `
  table inet witness {
    set came { type inet_service; flags dynamic; size 65535; }
    set passed { type inet_service; flags dynamic; size 65535; }
    chain before { type filter hook forward priority -1000; th sport >= ${PORT_FIRST} add @came { th sport }; }
    chain after { type filter hook forward priority 1000; th sport >= ${PORT_FIRST} add @passed { th sport }; }
  }
`;
