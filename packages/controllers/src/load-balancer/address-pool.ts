/** Allocates load balancer addresses from one range per address family. Pure. */
import { lastHostOffset, serviceIpAt } from "@sagong/api";
import { type IpFamily, type IpRange, parseIp, parseRange, rangeHolds } from "@sagong/api/meta";

/**
 * Maximum number of addresses to check when searching for a free one. No cluster has this many load
 * balancers.
 */
const MAX_HOSTS = 65_536;

export class AddressPool {
  readonly #ranges: readonly IpRange[];

  /** `ranges`: CIDRs like `127.64.64.0/18`, at most one per address family. Throws `RangeError`. */
  constructor(ranges: readonly string[]) {
    this.#ranges = ranges.map((text) => {
      const range = parseRange(text.trim());
      if (range && lastHostOffset(range) >= 1n) return range;
      throw new RangeError(
        `load balancer pool ${JSON.stringify(text)}: expected an address range such as 127.64.64.0/18`,
      );
    });
    const families = new Set(this.#ranges.map(({ address }) => address.family));
    if (this.#ranges.length === 0 || families.size < this.#ranges.length)
      throw new RangeError(
        `load balancer pool ${JSON.stringify(ranges.join(","))}: expected one range, or one of each IP family`,
      );
  }

  has(ip: string): boolean {
    const address = parseIp(ip);
    return address !== undefined && this.#ranges.some((range) => rangeHolds(range, address));
  }

  /** The lowest free address. Undefined if all are taken or the family has no range. */
  findFreeAddress(family: IpFamily, isTaken: (ip: string) => boolean): string | undefined {
    const range = this.#ranges.find(({ address }) => address.family === family);
    if (!range) return undefined;
    const last = lastHostOffset(range);
    for (let host = 1; host <= MAX_HOSTS && host <= last; host++) {
      const ip = serviceIpAt(range, host);
      if (!isTaken(ip)) return ip;
    }
    return undefined;
  }
}
