import { describe, expect, it } from "vitest";
import { AppliedMark, LeaseRecord } from "../gen/store.ts";
import { decodeWithChecksum, sealValue } from "./checksummed-value.ts";

const KEY = Uint8Array.of(1, 2, 3);

describe("decodeWithChecksum()", () => {
  it("returns the original value, and detects every flipped bit", () => {
    const mark = AppliedMark.create({ index: 300, term: 4, revision: 1_000, leasesCheck: 7 });
    const value = sealValue(KEY, AppliedMark.encode(mark));
    expect(decodeWithChecksum([KEY, value], () => "the mark", AppliedMark)).toEqual(mark);
    for (let bit = 0; bit < value.length * 8; bit++) {
      const flipped = value.slice();
      flipped[bit >> 3] = (flipped[bit >> 3] ?? 0) ^ (1 << (bit & 7));
      expect(
        () => decodeWithChecksum([KEY, flipped], () => "the mark", AppliedMark),
        `bit ${bit}`,
      ).toThrow("Cannot read the database: the mark is damaged");
    }
  });

  it("rejects another key's value and a truncated value", () => {
    const value = sealValue(
      KEY,
      LeaseRecord.encode({ id: 7n, ttl: 60, remainingTtl: 0, checkpointTerm: 0 }),
    );
    expect(() =>
      decodeWithChecksum([Uint8Array.of(1), value], () => "lease 1", LeaseRecord),
    ).toThrow("lease 1");
    for (let length = 1; length < value.length; length++) {
      const cut = value.subarray(0, length);
      expect(() => decodeWithChecksum([KEY, cut], () => "lease 7", LeaseRecord)).toThrow(
        "lease 7 is damaged",
      );
    }
  });

  it("reads legacy values without a checksum, and names a value that cannot be decoded", () => {
    const old = LeaseRecord.encode({ id: 7n, ttl: 60, remainingTtl: 0, checkpointTerm: 0 });
    expect(decodeWithChecksum([KEY, old], () => "lease 7", LeaseRecord)).toEqual({
      id: 7n,
      ttl: 60,
      remainingTtl: 0,
      checkpointTerm: 0,
    });
    const cut = old.subarray(0, old.length - 1);
    expect(() => decodeWithChecksum([KEY, cut], () => "lease 7", LeaseRecord)).toThrow(
      /lease 7: Cannot decode/,
    );
  });
});
