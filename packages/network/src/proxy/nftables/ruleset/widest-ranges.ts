/**
 * Removes ranges that are contained in others, because nftables sets refuse overlapping entries.
 */
import { type IpFamily, parseRange, rangeHolds, rangeText } from "@sagong/api/meta";

/**
 * Returns the ranges of one address family in canonical form. Throws if an entry is not a valid
 * range.
 */
export function widestRanges(texts: readonly string[], family: IpFamily): readonly string[] {
  const ranges = texts
    .map((text) => {
      const range = parseRange(text);
      if (range) return range;
      throw new Error(`Cannot write a rule for range "${text}": expected such as 10.0.0.0/8`);
    })
    .filter(({ address }) => address.family === family)
    .toSorted((a, b) => a.prefix - b.prefix);
  return ranges
    .filter((range, i) => !ranges.slice(0, i).some((wider) => rangeHolds(wider, range.address)))
    .map(rangeText);
}
