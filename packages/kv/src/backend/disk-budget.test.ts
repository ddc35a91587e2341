import { existsSync, readdirSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { VirtualClock } from "@sagong/base";
import { describe, expect, it, onTestFinished } from "vitest";
import { INDEX_RECORD_KEY } from "../mvcc/backend.ts";
import { DiskBudget } from "./disk-budget.ts";
import { LevelBackend } from "./level-backend.ts";
import { levelDatabases } from "./level-databases.ts";

const RESERVE = 64 * 1024;
const RUN = new Uint8Array(RESERVE).fill(7);

async function setUp(freeBytes: number) {
  const root = await mkdtemp(`${tmpdir()}/sagong-budget-`);
  onTestFinished(() => rm(root, { recursive: true }));
  const dir = `${root}/store`;
  const disk = { freeBytes, totalBytes: 8 * RESERVE };
  const space = new DiskBudget(async () => ({ ...disk }), levelDatabases.files(root));
  await space.measure();
  const options = { dir, space, databases: levelDatabases, clock: new VirtualClock() };
  // Each flush reports the errors.
  return {
    root,
    dir,
    disk,
    space,
    open: () => LevelBackend.open({ ...options, onError: () => {} }),
  };
}

async function addRun(backend: LevelBackend): Promise<void> {
  backend.indexFiles.append(1, RUN);
  backend.indexFiles.seal(1);
  backend.put(INDEX_RECORD_KEY, Uint8Array.of(1));
  backend.commit();
  await backend.flush();
}

const countRuns = (dir: string): number =>
  readdirSync(dir).filter((name) => name.endsWith(".keys")).length;

describe("DiskBudget", () => {
  it("releases one ballast file while the member runs, and the other at a start", async () => {
    const { root, disk, space } = await setUp(8 * RESERVE);
    await space.prepareStart();
    expect(readdirSync(root)).toHaveLength(2);
    disk.freeBytes = 0;
    await space.measure();
    expect(readdirSync(root)).toEqual(["ballast-start"]);
    await space.prepareStart();
    expect(readdirSync(root)).toEqual([]);
  });

  it("lets a repair save the old state only if three times its size is free", async () => {
    const { space } = await setUp(3 * RESERVE);
    await space.checkRepair(RESERVE);
    await expect(space.checkRepair(RESERVE + 1)).rejects.toThrow("expected at least");
  });

  it("writes no ballast for a new member on a roomy disk", async () => {
    const { root, space } = await setUp(1e10);
    await space.restoreBallast();
    expect(readdirSync(root)).toEqual([]);
  });

  it("does not promise the same space to two deletions", async () => {
    const { space } = await setUp(4 * RESERVE);
    const before = space.cureBytesMax;
    expect(await space.keepFor(RESERVE, async () => space.cureBytesMax)).toBe(before - RESERVE);
    expect(space.cureBytesMax).toBe(before);
  });
});

describe("LevelBackend on a full disk", () => {
  it("reads each span of an index file whose end has found no room", async () => {
    const { disk, open } = await setUp(8 * RESERVE);
    const backend = await open();
    const files = backend.indexFiles;
    const bytes = Uint8Array.of(1, 2, 3, 4, 5, 6, 7, 8, 9);
    for (const at of [0, 3, 6]) {
      files.append(1, bytes.subarray(at, at + 3));
      await backend.flush();
      disk.freeBytes = 0;
    }
    files.seal(1);
    for (let i = 0; i < 100; i++) {
      const span = { offset: Math.floor(i / 10), length: i % 10 };
      const expected = bytes.slice(span.offset, span.offset + span.length);
      expect([files.read(1, span), await files.fetch(1, span)]).toEqual([expected, expected]);
    }
    await backend.close();
  });

  it("keeps a run in memory and withholds its record until there is room", async () => {
    const { dir, disk, open } = await setUp(RESERVE);
    const backend = await open();
    await addRun(backend);
    expect([countRuns(dir), backend.backlogBytes]).toEqual([0, 0]);
    expect(backend.get(INDEX_RECORD_KEY)).toBeUndefined();
    expect([...backend.indexFiles.read(1, { offset: 9, length: 1 })]).toEqual([7]);
    disk.freeBytes = 2 * RESERVE;
    await backend.flush();
    expect([countRuns(dir), backend.backlogBytes]).toEqual([1, 0]);
    expect(backend.get(INDEX_RECORD_KEY)).toHaveLength(1);
    expect(await backend.sizeBytes()).toBeLessThan(RUN.length);
    await backend.close();
  });

  it("leaves room for a put if the index holds only tombstones", async () => {
    const { space, open } = await setUp(2 * RESERVE);
    const backend = await open();
    const noKeys = { keys: 0, keyBytes: 0 };
    space.update(noKeys, 1);
    await addRun(backend);
    expect(space.update(noKeys, 1).freeBytes).toBeGreaterThan(1.5 * RESERVE);
    expect(backend.get(INDEX_RECORD_KEY)).toBeUndefined();
    await backend.close();
  });

  it("open() removes the index if LevelDB has no room to copy its log", async () => {
    const { dir, disk, open } = await setUp(8 * RESERVE);
    const backend = await open();
    backend.put(Uint8Array.of(1), RUN);
    await addRun(backend);
    await backend.close();
    disk.freeBytes = RUN.length;
    await (await open()).close();
    expect(countRuns(dir)).toBe(0);
  });

  it("installSnapshot() refuses a snapshot without room, and removes its files", async () => {
    const { dir, open } = await setUp(RESERVE / 8);
    const backend = await open();
    const snapshot = await backend.openSnapshot();
    const steps = { inspect: async () => {}, beforeSwap: () => {} };
    await expect(backend.installSnapshot(snapshot.chunks, steps)).rejects.toThrow(
      "the disk is full",
    );
    expect(existsSync(`${dir}.new`)).toBe(false);
    await snapshot.close();
    await backend.close();
  });
});
