import * as fc from "fast-check";
import { encodeUtf8 } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { PermissionType } from "../gen/auth.ts";
import { type KeyRange, keyRange } from "../mvcc/key-range.ts";
import { KeyRights, KeySpans } from "./key-rights.ts";

const KEYS = ["a", "a\0", "aa", "b", "b\0", "c", "cc", "d"];
/**
 * All keys at which a test range can start or end. All keys between two adjacent edges have the
 * same rights.
 */
const EDGES = [...new Set(KEYS.flatMap((key) => [key, `${key}\0`]))];
const edgesIn = ({ start, end }: KeyRange): string[] =>
  EDGES.filter((key) => key >= start && (end === undefined || key < end));

describe("KeySpans", () => {
  it("covers() is true if the spans contain every possible key of the range", async () => {
    const range = fc
      .tuple(fc.constantFrom(...KEYS), fc.constantFrom("", "\0", ...KEYS))
      .map(([key, end]) => keyRange(key, end))
      .filter(({ start, end }) => end === undefined || start < end);
    await fc.assert(
      fc.property(fc.array(range, { maxLength: 6 }), range, (ranges, asked) => {
        const open = new Set(ranges.flatMap(edgesIn));
        const isOpen = edgesIn(asked).every((key) => open.has(key));
        expect(new KeySpans(ranges).covers(asked)).toBe(isOpen);
      }),
    );
  });

  it("covers() checks only the start of an empty or inverted range, as etcd does", () => {
    const spans = new KeySpans([{ start: "b", end: "d" }]);
    expect(spans.covers({ start: "c", end: "c" })).toBe(true);
    expect(spans.covers({ start: "c", end: "a" })).toBe(true);
    expect(spans.covers({ start: "d", end: "c" })).toBe(false);
    expect(spans.covers({ start: "a", end: "a" })).toBe(false);
  });
});

describe("KeyRights", () => {
  it("grants read, write or both, and nothing for an unknown permission type", () => {
    const permission = (permType: number, key: string) => ({
      permType,
      key: encodeUtf8(key),
      rangeEnd: new Uint8Array(0),
    });
    const { readable, writable } = new KeyRights([
      permission(PermissionType.READ, "r"),
      permission(PermissionType.WRITE, "w"),
      permission(PermissionType.READWRITE, "b"),
      permission(7, "x"),
    ]);
    const of = (spans: KeySpans) =>
      ["r", "w", "b", "x"].filter((k) => spans.covers(keyRange(k, "")));
    expect(of(readable)).toEqual(["r", "b"]);
    expect(of(writable)).toEqual(["w", "b"]);
  });
});
