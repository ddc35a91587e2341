import { describe, expect, it } from "vitest";
import { EtcdWal } from "../testing/etcd-folder.ts";
import { WalReader } from "./wal-reader.ts";

const SECTOR_BYTES = 512;
/** The checksum, the owner and the empty snapshot. */
const FIRST_RECORDS = 3;

/** Returns a log with entries of many sizes, and the offset at which each entry ends. */
function createLog(sizes: readonly number[]): { wal: EtcdWal; ends: readonly number[] } {
  const wal = new EtcdWal();
  return {
    wal,
    ends: sizes.map((size, i) => wal.entry(i + 1, 1, Buffer.alloc(size, 0x61)).length),
  };
}

function countEntries(bytes: Uint8Array, isLast = true): number {
  return [...new WalReader().records({ path: "0.wal", bytes, isLast })].length - FIRST_RECORDS;
}

describe("WalReader.records()", () => {
  const { wal, ends } = createLog(Array.from({ length: 40 }, (_, i) => 1 + ((i * 97) % 1_500)));

  it("reads all whole records of a log that a kill has torn at any sector", () => {
    for (let tear = SECTOR_BYTES; tear < wal.length; tear += SECTOR_BYTES) {
      const whole = ends.filter((end) => end <= tear).length;
      expect(countEntries(wal.bytes().fill(0, tear))).toBe(whole);
      expect(countEntries(wal.bytes().subarray(0, tear))).toBe(whole);
    }
  });

  it("refuses a torn segment that is not the last one", () => {
    expect(() => countEntries(wal.bytes().fill(0, 8 * SECTOR_BYTES), false)).toThrow(
      "0.wal is damaged at offset",
    );
  });

  it("refuses a sector of zeros with records behind it", () => {
    for (let at = 0; at + SECTOR_BYTES < wal.length; at += 7 * SECTOR_BYTES) {
      expect(() => countEntries(wal.bytes().fill(0, at, at + SECTOR_BYTES))).toThrow("is damaged");
    }
  });

  it("refuses a file that is empty, or ends within a sector", () => {
    expect(() => countEntries(new Uint8Array())).toThrow("is damaged at offset 0");
    expect(() => countEntries(wal.bytes().subarray(0, wal.length - 20))).toThrow("is damaged");
  });

  it("drops no entry in silence when one bit is wrong", () => {
    const small = createLog([30, 100, 30]).wal;
    const outcomes = new Set<number | string>();
    for (let bit = 0; bit < 8 * small.length; bit++) {
      const bytes = small.bytes();
      bytes.writeUInt8(bytes.readUInt8(bit >> 3) ^ (1 << (bit & 7)), bit >> 3);
      try {
        outcomes.add(countEntries(bytes));
      } catch (error) {
        outcomes.add((error as Error).name);
      }
    }
    // The padding has no checksum.
    expect(outcomes).toEqual(new Set([3, "TakeoverRefusal"]));
  });

  it("refuses a segment that does not continue the one before", () => {
    const reader = new WalReader();
    const second = new EtcdWal(wal).entry(41, 1, new Uint8Array());
    expect([...reader.records({ path: "0.wal", bytes: wal.bytes(), isLast: false })]).toHaveLength(
      43,
    );
    const third = { path: "2.wal", bytes: new EtcdWal(second).bytes(), isLast: true };
    expect(() => [...reader.records(third)]).toThrow("2.wal is damaged at offset 0");
  });
});
