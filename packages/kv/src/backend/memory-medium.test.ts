import { decodeUtf8, encodeUtf8 } from "@sagong/base";
import { SnapshotRefusedError } from "@sagong/raft";
import { describe, expect, it } from "vitest";
import { backendSuite } from "../testing/backend-suite.ts";
import { MemoryMedium } from "./memory-medium.ts";
import type { Pair } from "./state-medium.ts";

async function readAllPairs(medium: MemoryMedium): Promise<Pair[]> {
  const found: Pair[] = [];
  for await (const pairs of medium.scan()) found.push(...pairs);
  return found;
}

const put = (medium: MemoryMedium, key: string, value: string): void =>
  medium.put(encodeUtf8(key), encodeUtf8(value));

backendSuite("MemoryMedium", async () => {
  const backend = new MemoryMedium();
  return { backend, reopened: () => readAllPairs(backend), remove: async () => {} };
});

describe("MemoryMedium", () => {
  it("installSnapshot() replaces all its data with another medium's snapshot", async () => {
    const [from, to] = [new MemoryMedium(), new MemoryMedium()];
    put(from, "a", "1");
    put(to, "b", "2");
    const snapshot = await from.openSnapshot();
    put(from, "late", "3");
    const steps: string[] = [];
    await to.installSnapshot(snapshot.chunks, {
      inspect: async (medium) => {
        for await (const some of medium.scan()) steps.push(...some.map(([key]) => decodeUtf8(key)));
      },
      beforeSwap: () => steps.push("swap"),
    });
    expect(steps).toEqual(["a", "swap"]);
    expect((await readAllPairs(to)).map(([key]) => decodeUtf8(key))).toEqual(["a"]);
    expect(await to.sizeBytes()).toBe(2);
  });

  it("installSnapshot() changes nothing if the snapshot is rejected", async () => {
    const [from, to] = [new MemoryMedium(), new MemoryMedium()];
    put(to, "b", "2");
    const { chunks } = await from.openSnapshot();
    const refused = to.installSnapshot(chunks, {
      inspect: () => Promise.reject(new RangeError("no mark")),
      beforeSwap: () => expect.unreachable(),
    });
    await expect(refused).rejects.toThrow(SnapshotRefusedError);
    expect(to.get(encodeUtf8("b"))).toEqual(encodeUtf8("2"));
  });
});
