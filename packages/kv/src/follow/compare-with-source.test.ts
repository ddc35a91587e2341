import { realClock } from "@sagong/base/real";
import { describe, expect, it } from "vitest";
import { KeyValue } from "../gen/kv.ts";
import { HashKVResponse } from "../gen/rpc.ts";
import { StateFixture } from "../testing/state-fixture.ts";
import { compareWithSource } from "./compare-with-source.ts";
import type { Copy } from "./copy.ts";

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

describe.concurrent("compareWithSource() with different hashes after a compaction", () => {
  function compare(keys: readonly string[], change = (own: KeyValue[]) => own) {
    const fixture = new StateFixture();
    fixture.put("old", "1");
    fixture.compact(2);
    fixture.delete("old");
    for (const key of keys) fixture.put(key, "1");
    const { store } = fixture;
    const theirs = { hash: 1, revision: store.revision, compactRevision: 2 };
    const pairs = change(keys.flatMap((key) => store.get(key) ?? []));
    const source = {
      hash: async () => theirs,
      countKeys: async () => pairs.length,
      pairs: async () => pairs,
    };
    const hashKv = async () => ({ ...theirs, hash: 2 });
    return compareWithSource(
      { ...copyWithHashes([]), store, source, hashKv } as unknown as Copy,
      signal,
    );
  }

  it.each([[[]], [["a"]]])(
    "accepts equal keys if none is older than the revision: %j",
    async (keys) => {
      expect(await compare(keys)).toMatchObject({ hash: 1 });
    },
  );

  it.each([
    ["a key is older", ["a", "b"], undefined],
    ["etcd has another key", [], () => [KeyValue.create()]],
    ["a pair differs", ["a"], (own: KeyValue[]) => own.map((kv) => ({ ...kv, lease: 1n }))],
  ])("gives the copy up if %s", async (_why, keys, change) => {
    await expect(compare(keys, change)).rejects.toMatchObject({ name: "LostSourceError" });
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
