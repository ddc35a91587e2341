import { realClock } from "@sagong/base/real";
import { describe, expect, it } from "vitest";
import { HashKVResponse } from "../gen/rpc.js";
import { compareWithSource } from "./compare-with-source.js";
import type { Copy } from "./copy.js";

const THEIRS = { hash: 1, revision: 9, compactRevision: 0 };
const { signal } = new AbortController();

describe("compareWithSource()", () => {
  it("accepts a difference that does not last", async () => {
    expect(await compareWithSource(copyWithHashes([2, 1]), signal)).toEqual(THEIRS);
  });

  it("gives the copy up when the hashes keep differing", async () => {
    await expect(compareWithSource(copyWithHashes([2, 2, 2]), signal)).rejects.toMatchObject({
      name: "LostSourceError",
      message: expect.stringContaining("hash at revision 9 is 2, and etcd's is 1"),
    });
  });
});

function copyWithHashes(hashes: number[]): Copy {
  const copy = {
    clock: realClock(),
    store: THEIRS,
    source: { hash: async () => THEIRS },
    sourceRevision: async () => THEIRS.revision,
    waitForRevision: async () => {},
    hashKv: async () => HashKVResponse.create({ hash: hashes.shift() ?? 0, compactRevision: -1 }),
  };
  // The comparison uses only these parts.
  return copy as unknown as Copy;
}
