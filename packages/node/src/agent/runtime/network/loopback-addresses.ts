/**
 * Pod addresses on loopback. Each pod gets one from a range that belongs to the node, so that pods
 * of several agents on one machine never share an address.
 *
 * Linux answers on all of 127.0.0.0/8 without any configuration. On other systems (macOS) all pods
 * share 127.0.0.1 and its ports. Kubernetes' own API server accepts no loopback address in an
 * EndpointSlice. If services need it, the node can use a range of private addresses, which root
 * must route to this machine:
 *
 *   ip route add local 10.64.0.0/16 dev lo
 */
import { once } from "node:events";
import { createServer, isIPv4 } from "node:net";
import { hasCode } from "@sagong/base";

/** Private ranges of RFC 1918 and RFC 6598. Nobody on the internet uses them. */
const PRIVATE =
  /^(10\.\d+|172\.(1[6-9]|2\d|3[01])|192\.168|100\.(6[4-9]|[7-9]\d|1[01]\d|12[0-7]))$/;
const LOOPBACK = /^127\.\d+$/;
/** This address exists on every machine. */
const LOCALHOST = "127.0.0.1";

/** Prefix lengths of the largest and the smallest range: 65,536 and 4 addresses. */
const PREFIXES = { least: 16, most: 30 } as const;
/**
 * Maximum number of pod addresses: the first quarter of the largest range. This is about a hundred
 * times more than a node has pods. The other addresses are for services, which also use loopback in
 * a local cluster.
 */
const MAX_PODS = 2 ** 14 - 2;

export class LoopbackAddresses {
  readonly #range: string;
  /** First address of the range. Pods never get the first or the last address. */
  readonly #base: number;
  readonly #hosts: number;
  readonly #used = new Set<string>();
  #next = 0;
  #haveLocalhostOnly = false;

  /** `range` has the form `127.64.0.0/16` or `10.64.2.128/25`. Throws `RangeError`. */
  constructor(range: string) {
    const [, text = "", prefix = ""] = /^(.+)\/(\d+)$/.exec(range) ?? [];
    const size = 2 ** (32 - Number(prefix));
    const base = isIPv4(text) ? ipToNumber(text) : Number.NaN;
    const place = text.split(".", 2).join(".");
    const isOurs = LOOPBACK.test(place) || PRIVATE.test(place);
    const { least, most } = PREFIXES;
    if (!isOurs || base % size !== 0 || Number(prefix) < least || Number(prefix) > most) {
      throw new RangeError(
        `Cannot use pod CIDR "${range}": expected a /${least} to /${most} of loopback or private addresses, such as 127.64.0.0/16 or 10.64.0.0/16`,
      );
    }
    this.#range = range;
    this.#base = base;
    this.#hosts = Math.min(size - 2, MAX_PODS);
  }

  /**
   * Must be awaited before the first pod starts. Rejects if the machine does not answer on the
   * range. The message explains how to correct this.
   */
  async check(): Promise<void> {
    const server = createServer().listen({ host: numberToIp(this.#base + 1), port: 0 });
    try {
      await once(server, "listening");
    } catch (error) {
      const range = this.#range;
      if (range.startsWith("127.") && hasCode(error, "EADDRNOTAVAIL")) {
        this.#haveLocalhostOnly = true;
        return;
      }
      throw new Error(
        `Cannot use pod CIDR "${range}": these addresses do not lead to this machine; add a route, such as "ip route add local ${range} dev lo"`,
        { cause: error },
      );
    }
    server.close();
  }

  /**
   * Returns the next free address. Addresses are assigned round-robin, so that a released address
   * is not reused at once.
   */
  allocate(): string {
    if (this.#haveLocalhostOnly) return LOCALHOST;
    for (let tries = 0; tries < this.#hosts; tries++) {
      const address = numberToIp(this.#base + 1 + (this.#next++ % this.#hosts));
      if (this.#used.has(address)) continue;
      this.#used.add(address);
      return address;
    }
    throw new RangeError(
      `Cannot allocate a pod address: all ${this.#hosts} of the range are in use`,
    );
  }

  /** Marks the address of a recovered pod as used. */
  reserve(address: string): void {
    this.#used.add(address);
  }

  release(address: string): void {
    this.#used.delete(address);
  }
}

function ipToNumber(address: string): number {
  return address.split(".").reduce((sum, part) => sum * 256 + Number(part), 0);
}

function numberToIp(address: number): string {
  return [24, 16, 8, 0].map((shift) => (address >>> shift) & 255).join(".");
}
