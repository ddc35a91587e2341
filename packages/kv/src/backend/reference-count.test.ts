import { mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { VirtualClock } from "@sagong/base";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { blockKey } from "../mvcc/revision.ts";
import { DatabaseFolder } from "./database-folder.ts";
import { LevelBackend } from "./level-backend.ts";
import { levelDatabases } from "./level-databases.ts";
import { isCorruptionError } from "./open-folder.ts";

/** More than a start counts. */
const BLOCKS = 6_000;
const BLOCK = new Uint8Array(20).fill(1);
let dir: string;

beforeEach(async () => {
  dir = await mkdtemp(`${tmpdir()}/sagong-count-`);
});
afterEach(async () => {
  vi.restoreAllMocks();
  await rm(dir, { recursive: true, force: true });
});

async function open() {
  const clock = new VirtualClock();
  const failures: unknown[] = [];
  const backend = await LevelBackend.open({
    dir: `${dir}/store`,
    clock,
    databases: levelDatabases,
    blockFiles: { blockBytesMin: BLOCK.length },
    onError: (error) => failures.push(error),
  });
  return { backend, clock, failures };
}

async function filesOf(suffix: string): Promise<string[]> {
  return (await readdir(`${dir}/store`)).filter((name) => name.endsWith(suffix));
}

async function fill(): Promise<void> {
  const { backend } = await open();
  for (let main = 0; main < BLOCKS; main++) backend.put(blockKey(main, 0), BLOCK);
  backend.indexFiles.append(1, Uint8Array.of(1));
  backend.indexFiles.seal(1);
  backend.commit();
  await backend.close();
}

describe("the count of references in the background", () => {
  it("keeps a file whose live blocks are not counted yet", async () => {
    await fill();
    const { backend } = await open();
    for (let main = 0; main < BLOCKS - 1; main++) backend.delete(blockKey(main, 0));
    backend.commit();
    await backend.close();
    expect(await filesOf(".blocks")).toHaveLength(1);
  });

  it("reads the current blocks during the count, and needs no LevelDB afterwards", async () => {
    await fill();
    const { backend, clock } = await open();
    const other = Uint8Array.from(BLOCK, (_, i) => i);
    const [replaced, deleted, small, kept] = [5_001, 5_002, 5_003, 5_004].map((main) =>
      blockKey(main, 0),
    ) as [Uint8Array, Uint8Array, Uint8Array, Uint8Array];
    backend.put(replaced, other);
    backend.delete(deleted);
    backend.put(small, other.slice(0, 5));
    backend.commit();
    await backend.flush();
    const span = { offset: 3, length: 3 };
    const expectParts = async (keys: Uint8Array[], parts: unknown[]): Promise<void> => {
      expect(keys.map((key) => backend.get(key, span))).toEqual(parts);
      expect(await Promise.all(keys.map((key) => backend.fetch(key, span)))).toEqual(parts);
    };
    const parts = [Uint8Array.of(3, 4, 5), Uint8Array.of(1, 1, 1), undefined, Uint8Array.of(3, 4)];
    await expectParts([replaced, kept, deleted, small], parts);

    const count = vi.spyOn(DatabaseFolder.prototype, "countReferences");
    await vi.waitFor(() => {
      clock.advance(1_000);
      expect(count).toHaveResolvedWith(true);
    });
    await expectParts([replaced, kept, deleted, small], parts);
    const { db } = count.mock.contexts[0] as DatabaseFolder;
    const reads = [vi.spyOn(db, "getSync"), vi.spyOn(db, "iterator")];
    backend.put(blockKey(BLOCKS, 0), BLOCK);
    backend.delete(blockKey(0, 0));
    backend.commit();
    await backend.flush();
    await expectParts([replaced, kept], parts.slice(0, 2));
    for (const read of reads) expect(read).not.toHaveBeenCalled();
    await backend.close();
  });

  it("reports damage, and discards the index, so that the next start checks all data", async () => {
    await fill();
    const { backend, clock, failures } = await open();
    vi.spyOn(DatabaseFolder.prototype, "countReferences").mockRejectedValue(
      new Error("Corruption: corrupted compressed block contents"),
    );
    await vi.waitFor(() => {
      clock.advance(1_000);
      expect(failures.map(isCorruptionError)).toEqual([true]);
    });
    expect(await filesOf(".keys")).toHaveLength(1);
    await backend.close();
    expect(await filesOf(".keys")).toEqual([]);
  });
});
