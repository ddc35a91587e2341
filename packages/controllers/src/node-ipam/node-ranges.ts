/**
 * Allocates pod address ranges for nodes by splitting the cluster's range into equal parts
 * (kube-controller-manager's range allocator). Pure: the Node objects tell which ranges are taken.
 */
import {
  type IpFamily,
  type IpRange,
  ipText,
  parseRange,
  rangeHolds,
  rangeText,
} from "@sagong/api/meta";

export interface NodeRangeSettings {
  /**
   * Ranges like `10.244.0.0/16`, one per address family (kube-controller-manager's --cluster-cidr).
   */
  readonly clusterCidrs: readonly string[];
  /** Prefix length of a node's range (--node-cidr-mask-size-ipv4 and -ipv6). */
  readonly maskSizes: Readonly<Record<IpFamily, number>>;
  /** Ranges of service addresses. No node gets a range that overlaps with them. */
  readonly serviceCidrs?: readonly string[] | undefined;
}

export const NODE_MASK_SIZES: NodeRangeSettings["maskSizes"] = { IPv4: 24, IPv6: 64 };

const BITS: Readonly<Record<IpFamily, number>> = { IPv4: 32, IPv6: 128 };
/** Maximum difference between the prefix lengths: 65,536 nodes per range, as in Kubernetes. */
const PART_BITS_MAX = 16;

export class NodeRanges {
  readonly #pools: readonly RangePool[];

  /** Throws `RangeError` if the settings are invalid. */
  constructor({ clusterCidrs, maskSizes, serviceCidrs = [] }: NodeRangeSettings) {
    this.#pools = clusterCidrs.map((text) => new RangePool(text, maskSizes));
    const families = new Set(this.#pools.map(({ family }) => family));
    if (this.#pools.length === 0 || families.size < this.#pools.length) {
      throw new RangeError(
        `cluster CIDR "${clusterCidrs.join(",")}": expected one range, or one for each IP family`,
      );
    }
    this.occupy(serviceCidrs);
  }

  occupy(cidrs: readonly string[]): void {
    for (const pool of this.#pools) for (const cidr of cidrs) pool.occupy(cidr);
  }

  release(cidrs: readonly string[]): void {
    for (const pool of this.#pools) for (const cidr of cidrs) pool.release(cidr);
  }

  /** Allocates one range per address family. Undefined if a family has no free range. */
  allocate(): readonly string[] | undefined {
    const cidrs = this.#pools.flatMap((pool) => pool.allocate() ?? []);
    if (cidrs.length === this.#pools.length) return cidrs;
    this.release(cidrs);
    return undefined;
  }
}

/** The parts of one cluster range, identified by their index. */
class RangePool {
  readonly #range: IpRange;
  readonly #prefix: number;
  readonly #count: number;
  readonly #used = new Set<number>();
  #next = 0;

  constructor(text: string, maskSizes: NodeRangeSettings["maskSizes"]) {
    const range = parseRange(text);
    if (!range) {
      throw new RangeError(`cluster CIDR "${text}": expected a range such as 10.244.0.0/16`);
    }
    const { family } = range.address;
    this.#range = parseRange(rangeText(range)) ?? range; // Clears the address bits beyond the prefix.
    this.#prefix = maskSizes[family];
    const partBits = this.#prefix - range.prefix;
    if (partBits < 0 || partBits > PART_BITS_MAX || this.#prefix > BITS[family]) {
      throw new RangeError(
        `node CIDR mask size ${this.#prefix}: expected ${range.prefix} to ${Math.min(range.prefix + PART_BITS_MAX, BITS[family])} for cluster CIDR ${text}`,
      );
    }
    this.#count = 2 ** partBits;
  }

  get family(): IpFamily {
    return this.#range.address.family;
  }

  occupy(cidr: string): void {
    for (const part of this.#overlappingIndexes(cidr)) this.#used.add(part);
  }

  release(cidr: string): void {
    for (const part of this.#overlappingIndexes(cidr)) this.#used.delete(part);
  }

  /** Allocates the parts in turn, so that a released range is not reused immediately. */
  allocate(): string | undefined {
    for (let tries = 0; tries < this.#count; tries++) {
      const part = this.#next;
      this.#next = (this.#next + 1) % this.#count;
      if (this.#used.has(part)) continue;
      this.#used.add(part);
      const { family, value } = this.#range.address;
      const start = value + (BigInt(part) << this.#hostBits);
      return `${ipText({ family, value: start })}/${this.#prefix}`;
    }
    return undefined;
  }

  get #hostBits(): bigint {
    return BigInt(BITS[this.family] - this.#prefix);
  }

  /**
   * Indexes of the parts that overlap with the given range. Empty for another address family or a
   * range outside this one.
   */
  *#overlappingIndexes(cidr: string): Iterable<number> {
    const range = parseRange(cidr);
    if (range?.address.family !== this.family) return;
    const isWider = range.prefix <= this.#range.prefix;
    if (isWider && rangeHolds(range, this.#range.address)) return yield* Array(this.#count).keys();
    if (!rangeHolds(this.#range, range.address)) return;
    const first = Number((range.address.value - this.#range.address.value) >> this.#hostBits);
    const count = 2 ** Math.max(0, this.#prefix - range.prefix);
    for (let part = first; part < first + count; part++) yield part;
  }
}
