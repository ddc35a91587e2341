/**
 * The members' network. Each member has its own namespace. A bridge connects them in the namespace
 * of the run, where the clients are. nftables rules in the members' namespaces cut links and drop
 * packets.
 *
 * N1 everything is created inside the namespaces that `scripts/verify/chaos.mjs` created with `unshare`.
 * It disappears with the last process of the run, however that process ended.
 * N2 traffic between members goes through a proxy (`PeerRelay`). Therefore a member has three
 * addresses: its own, the proxy's address under which the others know it, and the address from
 * which the proxy connects on its behalf. A cut applies to all three.
 * N3 each member's cable to the bridge may be slow (surroundings/cable.c). Two members have two cables
 * between them, and the clients are in the middle.
 */
import { execFileSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import type { PeerRelay } from "@sagong/orchestrator/stores";
import { compileC } from "./surroundings/compile-c.ts";

const PREFIX = "10.77.0";
const CLIENTS_ADDRESS = `${PREFIX}.254`;
const BRIDGE = "chaos0";
const NAMESPACES = "/run/netns";
const CLIENT_PORT = 2379;
const PEER_PORT = 2380;
/** Resolution of the packet loss rules. */
const LOSS_STEPS = 1000;

/** One end of a link: the name of a member, or all clients. */
export type LinkEnd = string;
export const CLIENTS: LinkEnd = "clients";

/** The lasting quality of the way between two members. */
export interface Cables {
  readonly roundTripMs: number;
  /** Bandwidth of each member, in each direction. May be Infinity. */
  readonly megabitsPerSecond: number;
  /** Share of lost packets, from 0 to 1. */
  readonly lossShare: number;
  /** Folder for the compiled program. */
  readonly folder: string;
}

export class ChaosNetwork {
  readonly #names: readonly string[];
  readonly #cuts = new Set<string>();
  /** Share of lost packets by link, from 0 to 1. */
  readonly #losses = new Map<string, number>();

  /** Creates the network. Throws with the error output of the system's tools. */
  constructor(names: readonly string[], cables?: Cables) {
    this.#names = names;
    mkdirSync(NAMESPACES, { recursive: true });
    runProgram("mount", ["-t", "tmpfs", "chaos", NAMESPACES]);
    runProgram("ip", ["link", "set", "lo", "up"]);
    runProgram("ip", ["link", "add", BRIDGE, "type", "bridge"]);
    runProgram("ip", ["link", "set", BRIDGE, "up"]);
    // The first address is the one from which clients connect.
    const proxied = names.flatMap((name) => [this.proxyAddress(name), this.callerAddress(name)]);
    for (const address of [CLIENTS_ADDRESS, ...proxied]) {
      runProgram("ip", ["addr", "add", `${address}/24`, "dev", BRIDGE]);
    }
    const layCable = cables ? slowCableLayer(cables) : layFastCable;
    for (const name of names) this.#attachMember(name, layCable);
  }

  /** Makes the relay listen at each member's proxy address. A caller's address tells its name. */
  async attachRelay(relay: PeerRelay): Promise<void> {
    for (const to of this.#names) {
      await relay.listen({ host: this.proxyAddress(to), port: PEER_PORT }, ({ remoteAddress }) => {
        const from = this.#names.find((name) => this.address(name) === remoteAddress);
        if (from === undefined) return undefined; // The caller has already hung up.
        const localAddress = this.callerAddress(from);
        return { from, to, target: { host: this.address(to), port: PEER_PORT, localAddress } };
      });
    }
  }

  /** Command prefix that runs a program in the member's namespace. */
  launchPrefix(name: string): readonly string[] {
    return ["nsenter", `--net=${NAMESPACES}/${name}`];
  }

  address(name: string): string {
    return `${PREFIX}.${this.#number(name)}`;
  }

  clientEndpoint(name: string): string {
    return `${this.address(name)}:${CLIENT_PORT}`;
  }

  peerEndpoint(name: string): string {
    return `${this.address(name)}:${PEER_PORT}`;
  }

  /** Address at which the proxy accepts connections to this member. */
  proxyAddress(name: string): string {
    return `${PREFIX}.${100 + this.#number(name)}`;
  }

  /** Address from which the proxy connects on behalf of this member. */
  callerAddress(name: string): string {
    return `${PREFIX}.${200 + this.#number(name)}`;
  }

  proxyEndpoint(name: string): string {
    return `${this.proxyAddress(name)}:${PEER_PORT}`;
  }

  /** Drops all packets in the given directions only. */
  cut(links: readonly (readonly [from: LinkEnd, to: LinkEnd])[]): void {
    for (const [from, to] of links) this.#cuts.add(link(from, to));
    this.#apply();
  }

  /** Drops a share of the packets. TCP sends them again. */
  setPacketLoss(links: readonly (readonly [from: LinkEnd, to: LinkEnd])[], share: number): void {
    for (const [from, to] of links) this.#losses.set(link(from, to), share);
    this.#apply();
  }

  restoreLinks(links: readonly (readonly [from: LinkEnd, to: LinkEnd])[]): void {
    for (const [from, to] of links) {
      this.#cuts.delete(link(from, to));
      this.#losses.delete(link(from, to));
    }
    this.#apply();
  }

  heal(): void {
    if (this.#cuts.size === 0 && this.#losses.size === 0) return;
    this.#cuts.clear();
    this.#losses.clear();
    this.#apply();
  }

  /** Removes the network, so that another one can be created. The members must have ended. */
  remove(): void {
    for (const name of this.#names) runProgram("ip", ["link", "delete", `to-${name}`]);
    runProgram("ip", ["link", "delete", BRIDGE]);
    runProgram("umount", ["--lazy", NAMESPACES]);
  }

  #attachMember(name: string, layCable: typeof layFastCable): void {
    const port = `to-${name}`;
    runProgram("ip", ["netns", "add", name]);
    layCable(port, "eth0");
    runProgram("ip", ["link", "set", "eth0", "netns", name]);
    runProgram("ip", ["link", "set", port, "master", BRIDGE, "up"]);
    runProgram("ip", ["-n", name, "addr", "add", `${this.address(name)}/24`, "dev", "eth0"]);
    for (const device of ["lo", "eth0"])
      runProgram("ip", ["-n", name, "link", "set", device, "up"]);
  }

  #apply(): void {
    for (const name of this.#names) {
      const [prefix = "", ...words] = this.launchPrefix(name);
      runProgram(prefix, [...words, "nft", "-f", "-"], this.#rulesOf(name));
    }
  }

  /** All nftables rules of one member's namespace. They replace the previous rules atomically. */
  #rulesOf(name: string): string {
    const others = [...this.#names.filter((other) => other !== name), CLIENTS];
    const input = others.flatMap((other) => {
      const from = `ip saddr { ${this.#addressesOf(other).join(", ")} }`;
      const loss = this.#losses.get(link(other, name));
      return [
        ...(this.#cuts.has(link(other, name)) ? [`${from} drop`] : []),
        ...(loss === undefined
          ? []
          : [`${from} numgen random mod ${LOSS_STEPS} < ${Math.round(loss * LOSS_STEPS)} drop`]),
      ];
    });
    const output = others
      .filter((other) => this.#cuts.has(link(name, other)))
      .map((other) => `ip daddr { ${this.#addressesOf(other).join(", ")} } drop`);
    return [
      "table inet chaos {}",
      "delete table inet chaos",
      "table inet chaos {",
      "  chain input {",
      "    type filter hook input priority 0; policy accept;",
      ...input.map((rule) => `    ${rule}`),
      "  }",
      "  chain output {",
      "    type filter hook output priority 0; policy accept;",
      ...output.map((rule) => `    ${rule}`),
      "  }",
      "}",
      "",
    ].join("\n");
  }

  #addressesOf(place: LinkEnd): readonly string[] {
    if (place === CLIENTS) return [CLIENTS_ADDRESS];
    return [this.address(place), this.proxyAddress(place), this.callerAddress(place)];
  }

  #number(name: string): number {
    const index = this.#names.indexOf(name);
    if (index < 0) throw new Error(`no member ${name}`);
    return index + 1;
  }
}

function layFastCable(device: string, other: string): void {
  runProgram("ip", ["link", "add", device, "type", "veth", "peer", "name", other]);
}

function slowCableLayer(cables: Cables): typeof layFastCable {
  const program = compileC("test/store/chaos/surroundings/cable.c", cables.folder, ["-lm"]);
  // A round trip passes two cables twice.
  const figures = [cables.roundTripMs / 4, cables.megabitsPerSecond, cables.lossShare / 2].map(
    String,
  );
  // The priority keeps the delay exact on a busy machine.
  return (device, other) => runProgram("nice", ["-n", "-20", program, device, other, ...figures]);
}

function link(from: LinkEnd, to: LinkEnd): string {
  return `${from} > ${to}`;
}

function runProgram(program: string, args: readonly string[], input = ""): void {
  execFileSync(program, args, { input, stdio: ["pipe", "ignore", "pipe"] });
}
