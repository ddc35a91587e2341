import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { HEAD_BYTES, MAX_RECORD_BYTES, recordHead, scanRecords } from "./segment-format.ts";

const encodeRecord = (one: Uint8Array): Uint8Array => Buffer.concat([recordHead([one]), one]);
const payload = (length: number, byte: number): Uint8Array => new Uint8Array(length).fill(byte);
/** Three records; the last one spans several sectors. */
const RECORDS = [payload(10, 1), payload(700, 2), payload(3_000, 3)];
const segment = (): Uint8Array => Buffer.concat(RECORDS.map(encodeRecord));
const LAST = RECORDS.slice(0, 2).reduce((sum, { length }) => sum + HEAD_BYTES + length, 0);

describe("scanRecords()", () => {
  it("returns the payloads of the records", async () => {
    await fc.assert(
      fc.property(fc.array(fc.uint8Array({ maxLength: 600 })), (payloads) => {
        const bytes = Buffer.concat(payloads.map(encodeRecord));
        const scan = scanRecords(bytes);
        expect(scan).toMatchObject({ end: bytes.length, rest: "nothing" });
        expect(scan.payloads.map((one) => [...one])).toEqual(payloads.map((one) => [...one]));
      }),
    );
  });

  it("treats the last record as torn if it is truncated at any byte", () => {
    const bytes = segment();
    for (let length = LAST + 1; length < bytes.length; length += 7) {
      const { end, rest } = scanRecords(bytes.subarray(0, length));
      expect({ end, rest }).toEqual({ end: LAST, rest: "torn" });
    }
  });

  it("treats a last record as torn if any of its sectors never reached the disk", () => {
    for (let sector = Math.floor(LAST / 512); sector * 512 < segment().length; sector++) {
      const bytes = segment();
      bytes.fill(0, Math.max(LAST, sector * 512), Math.min(bytes.length, (sector + 1) * 512));
      expect(scanRecords(bytes)).toMatchObject({ end: LAST, rest: "torn" });
    }
  });

  it("treats a changed byte as corruption, even in the last record", () => {
    const whole = segment();
    for (let at = 0; at < whole.length; at++) {
      const bytes = Uint8Array.from(whole);
      bytes[at] = (bytes[at] ?? 0) ^ 0x10;
      expect(scanRecords(bytes).rest, `at ${at}`).toBe("corrupt");
    }
  });

  it("treats a hole before another record as corruption", () => {
    const bytes = segment();
    bytes.fill(0, 100, 600);
    expect(scanRecords(bytes)).toMatchObject({ end: HEAD_BYTES + 10, rest: "corrupt" });
  });
});

describe("scanRecords() on a preallocated file", () => {
  const padWithZeros = (bytes: Uint8Array, zeros = 5_000): Uint8Array =>
    Buffer.concat([bytes, Buffer.alloc(zeros)]);

  it("ignores any number of zeros after the last record", () => {
    for (const zeros of [1, 11, 12, 511, 512, 513, 5_000]) {
      const bytes = segment();
      const scan = scanRecords(padWithZeros(bytes, zeros));
      expect(scan).toMatchObject({ end: bytes.length, rest: "nothing" });
      expect(scan.payloads).toHaveLength(RECORDS.length);
    }
    expect(scanRecords(new Uint8Array(2_000))).toEqual({ payloads: [], end: 0, rest: "nothing" });
  });

  it("treats a last record as torn if it is truncated at a sector boundary", () => {
    for (let at = (Math.floor(LAST / 512) + 1) * 512; at < segment().length; at += 512) {
      const scan = scanRecords(padWithZeros(segment().subarray(0, at), 6_000));
      expect(scan).toMatchObject({ end: LAST, rest: "torn" });
    }
  });

  it("treats a last record as torn if only one sector of its header was written", () => {
    for (const inFirst of [1, 4, 8, 11]) {
      const before = payload(512 - inFirst - HEAD_BYTES, 1);
      const whole = Buffer.concat([before, payload(40, 2)].map(encodeRecord));
      const scan = scanRecords(padWithZeros(whole.subarray(0, 512)));
      expect(scan).toMatchObject({ end: 512 - inFirst, rest: "torn" });
      whole.fill(0, 512 - inFirst, 512); // Or the other half.
      expect(scanRecords(padWithZeros(whole))).toMatchObject({ end: 512 - inFirst, rest: "torn" });
    }
  });

  it("treats a last record as torn if it is truncated anywhere and followed by zeros", () => {
    for (let length = 1; length < segment().length - LAST; length += 7) {
      const scan = scanRecords(padWithZeros(segment().subarray(0, LAST + length)));
      expect(scan).toMatchObject({ end: LAST, rest: "torn" });
    }
  });

  it("treats a partial header with nothing after it as torn", () => {
    for (let length = 1; length <= HEAD_BYTES; length++) {
      const bytes = padWithZeros(segment().subarray(0, LAST + length));
      expect(scanRecords(bytes)).toMatchObject({ end: LAST, rest: "torn" });
    }
  });

  it("treats a changed byte as corruption, even in the last record's header", () => {
    const whole = padWithZeros(segment(), 700);
    for (let at = 0; at < segment().length; at++) {
      const bytes = Uint8Array.from(whole);
      bytes[at] = (bytes[at] ?? 0) ^ 0x10;
      expect(scanRecords(bytes).rest, `at ${at}`).toBe("corrupt");
    }
  });

  it("treats a changed header as corruption, even if a later sector has only zeros", () => {
    const records = [
      payload(10, 1),
      Buffer.concat([payload(600, 2), payload(1_500, 0), payload(1, 3)]),
    ];
    for (let at = 0; at < HEAD_BYTES; at++) {
      const bytes = padWithZeros(Buffer.concat(records.map(encodeRecord)));
      const end = HEAD_BYTES + 10;
      bytes[end + at] = (bytes[end + at] ?? 0) ^ 0x10;
      expect(scanRecords(bytes)).toMatchObject({ end, rest: "corrupt" });
    }
  });

  it("treats a lost record before an intact one as corruption", () => {
    const whole = padWithZeros(segment());
    whole.fill(0, HEAD_BYTES + 10, LAST); // Zeroes a part of the second of three records.
    expect(scanRecords(whole)).toMatchObject({ end: HEAD_BYTES + 10, rest: "corrupt" });
  });

  it("treats a record with an empty sector as corrupt if data of a later write follows it", () => {
    for (let length = 1; length < 40; length++) {
      const later = encodeRecord(payload(40, 4)).subarray(0, length);
      const whole = padWithZeros(Buffer.concat([segment(), later]));
      whole.fill(0, 1_024, 1_536);
      expect(scanRecords(whole)).toMatchObject({ end: LAST, rest: "corrupt" });
    }
  });

  it("reads payloads with any trailing bytes, and drops a torn last record", async () => {
    const anyPayload = fc.uint8Array({ maxLength: 1_500 }).map((bytes) => bytes.map((b) => b % 3));
    await fc.assert(
      fc.property(
        fc.array(anyPayload, { minLength: 1, maxLength: 5 }),
        fc.nat(9),
        (payloads, which) => {
          const whole = padWithZeros(Buffer.concat(payloads.map(encodeRecord)), 700);
          expect(scanRecords(whole).payloads.map((one) => [...one])).toEqual(
            payloads.map((one) => [...one]),
          );
          const last = encodeRecord(payloads.at(-1) ?? new Uint8Array(0));
          const start = whole.length - 700 - last.length;
          const sectors: [number, number][] = [];
          for (let at = start; at < start + last.length; at = (Math.floor(at / 512) + 1) * 512) {
            sectors.push([at, Math.min(start + last.length, (Math.floor(at / 512) + 1) * 512)]);
          }
          // Some of the record's sectors reached the disk, and at least one did not.
          const lost = sectors.filter(
            (_, i) => i === which % sectors.length || (which >> (i % 4)) & 1,
          );
          for (const [from, to] of lost) whole.fill(0, from, to);
          const scan = scanRecords(whole);
          // If only zeros were lost, the record is complete.
          expect(["nothing", "torn"]).toContain(scan.rest);
          expect(scan.payloads.length).toBeGreaterThanOrEqual(payloads.length - 1);
        },
      ),
    );
  });

  it.each([
    ["nothing", () => {}],
    ["torn", (bytes: Uint8Array) => bytes.fill(0, LAST + 1_500)],
    ["corrupt", (bytes: Uint8Array) => bytes.fill(9, LAST + 1_500, LAST + 1_501)],
  ] as const)(
    "does not search the preallocated zeros for records (damage at the end: %s)",
    (rest, damage) => {
      /**
       * Counts the search's steps. The search reads the file's length at each position that it
       * tries.
       */
      const lengthReads = (zeros: number): number => {
        const bytes = padWithZeros(segment(), zeros);
        damage(bytes);
        const { length } = bytes;
        let reads = 0;
        const get = (): number => {
          reads++;
          return length;
        };
        expect(scanRecords(Object.defineProperty(bytes, "length", { get })).rest).toBe(rest);
        return reads;
      };
      expect(lengthReads(1024 * 1024)).toBe(lengthReads(8 * 1024));
    },
  );
});

describe("recordHead()", () => {
  it("rejects a record that could not be read after a restart", () => {
    // Only the length is checked, so the test fakes it instead of allocating that much memory.
    const huge = Object.defineProperty(new Uint8Array(0), "length", {
      value: MAX_RECORD_BYTES + 1,
    });
    expect(() => recordHead([huge])).toThrow(
      `Cannot write a record of ${MAX_RECORD_BYTES + 1} bytes: expected at most ${MAX_RECORD_BYTES}`,
    );
  });
});
