import { existsSync, renameSync } from "node:fs";
import { cp, mkdtemp, readdir, rename, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { encodeUtf8, VirtualClock } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { SnapshotRefusedError } from "@sagong/raft";
import { ClassicLevel } from "classic-level";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { APPLIED_MARK_KEY } from "../mvcc/backend.ts";
import { backendSuite } from "../testing/backend-suite.ts";
import { encodeSnapshot } from "./snapshot-format.ts";
import { LevelBackend } from "./level-backend.ts";
import { levelDatabases } from "./level-databases.ts";

type Pair = readonly [Uint8Array, Uint8Array];

let dir: string;
let failures: unknown[];
const open = (at = `${dir}/store`): Promise<LevelBackend> =>
  LevelBackend.open({
    dir: at,
    clock: realClock(),
    databases: levelDatabases,
    onError: (error) => failures.push(error),
  });

async function pairsOf(backend: LevelBackend): Promise<Pair[]> {
  const all: Pair[] = [];
  for await (const pairs of backend.scan()) all.push(...pairs);
  return all.filter(([key]) => key.length > 1 || key[0] !== 0);
}

/** All values as text, by key. */
async function readContents(backend: LevelBackend): Promise<Record<string, string>> {
  const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString();
  return Object.fromEntries((await pairsOf(backend)).map(([k, v]) => [text(k), text(v)]));
}

async function* batches(pairs: readonly Pair[]): AsyncGenerator<readonly Pair[]> {
  yield pairs;
}

const pair = (key: string, value: string): Pair => [encodeUtf8(key), encodeUtf8(value)];
const SNAPSHOT = [pair("new", "1"), pair("newer", "2")];
const VALUE_BYTES = 16 * 1024;
const NO_STEPS = { inspect: async () => {}, beforeSwap: () => {} };

beforeEach(async () => {
  dir = await mkdtemp(`${tmpdir()}/sagong-level-`);
  failures = [];
});
afterEach(async () => {
  await rm(dir, { recursive: true, force: true });
});

backendSuite("LevelBackend", async () => {
  const at = await mkdtemp(`${tmpdir()}/sagong-level-`);
  let backend = await open(at);
  return {
    get backend() {
      return backend;
    },
    reopened: async () => {
      await backend.close();
      backend = await open(at);
      return await pairsOf(backend);
    },
    remove: async () => {
      await backend.close();
      await rm(at, { recursive: true, force: true });
    },
  };
});

describe("LevelBackend", () => {
  it("flush() includes commits made while another write was in progress", async () => {
    const backend = await open();
    for (let i = 0; i < 50; i++) {
      backend.put(encodeUtf8(`key ${i}`), encodeUtf8("x".repeat(10_000)));
      backend.commit();
      if (i % 10 === 0) void backend.flush();
    }
    await backend.flush();
    await cp(`${dir}/store`, `${dir}/copy`, { recursive: true });
    const copy = await open(`${dir}/copy`);
    expect(Object.keys(await readContents(copy))).toHaveLength(50);
    await copy.close();
    await backend.close();
  });

  it("commit() is flushed soon, even if a snapshot has replaced the previous commit", async () => {
    const clock = new VirtualClock();
    const onError = (error: unknown): number => failures.push(error);
    const backend = await LevelBackend.open({
      dir: `${dir}/store`,
      clock,
      databases: levelDatabases,
      onError,
    });
    const commit = (): void => {
      backend.put(...pair("a", "1"));
      backend.commit();
      clock.advance(100);
    };
    commit();
    await vi.waitFor(() => expect(backend.backlogBytes).toBe(0));
    await backend.installSnapshot(encodeSnapshot(batches(SNAPSHOT)), {
      ...NO_STEPS,
      beforeSwap: commit,
    });
    commit();
    await vi.waitFor(() => expect(backend.backlogBytes).toBe(0));
    await backend.close();
    expect(failures).toEqual([]);
  });

  it("close() writes committed changes, and drops uncommitted changes", async () => {
    const backend = await open();
    backend.put(...pair("kept", "1"));
    backend.commit();
    backend.put(...pair("dropped", "1"));
    await backend.close();
    const again = await open();
    expect(await readContents(again)).toEqual({ kept: "1" });
    await again.close();
  });

  it("a snapshot holds the state committed when it was opened, despite later writes", async () => {
    const backend = await open();
    backend.put(...pair("a", "1"));
    backend.put(APPLIED_MARK_KEY, encodeUtf8("mark 1"));
    backend.commit();
    const snapshot = await backend.openSnapshot();
    backend.put(...pair("a", "2"));
    backend.put(APPLIED_MARK_KEY, encodeUtf8("mark 2"));
    backend.commit();
    await backend.flush();
    expect(Buffer.from(snapshot.mark ?? []).toString()).toBe("mark 1");
    const other = await open(`${dir}/other`);
    await other.installSnapshot(snapshot.chunks, NO_STEPS);
    await snapshot.close();
    expect(await readContents(other)).toEqual({ a: "1", ma: "mark 1" });
    await other.close();
    await backend.close();
  });

  it("installSnapshot() replaces everything, including writes in progress", async () => {
    const backend = await open();
    backend.put(...pair("old", "1"));
    backend.commit();
    await backend.installSnapshot(encodeSnapshot(batches(SNAPSHOT)), {
      ...NO_STEPS,
      beforeSwap: () => {
        backend.put(...pair("clean-up", "1"));
        backend.commit();
      },
    });
    expect(await readContents(backend)).toEqual({ new: "1", newer: "2" });
    backend.put(...pair("later", "3"));
    backend.commit();
    await backend.close();
    const again = await open();
    expect(await readContents(again)).toEqual({ new: "1", newer: "2", later: "3" });
    await again.close();
    expect(failures).toEqual([]);
  });

  /** A long timeout, because writing 45 MB at once is slow on a busy machine. */
  const WRITTEN_LIMIT_MS = 25_000;
  it("LevelDB starts a new log file only after a sync, even during a large write", async () => {
    const events: { readonly bytes: number; readonly sync: boolean }[] = [];
    let unsafe = 0;
    let logBytes = 0;
    let compactions = 0;
    let compacted = 0;
    // The original methods, with their declared types. They are called with their own `this` below.
    const batch = Reflect.get(ClassicLevel.prototype, "batch") as (this: void) => unknown;
    const compactRange = Reflect.get(ClassicLevel.prototype, "compactRange") as (
      this: void,
    ) => Promise<void>;
    vi.spyOn(ClassicLevel.prototype, "batch").mockImplementation(function (
      this: ClassicLevel<Uint8Array, Uint8Array>,
    ) {
      const made = Reflect.apply(batch, this, []) as ReturnType<typeof this.batch>;
      const write = made.write.bind(made);
      made.write = async (options?: { readonly sync?: boolean | undefined }) => {
        const { length } = made;
        const sync = options?.sync === true;
        await write(options ?? {});
        events.push({ bytes: length, sync });
        logBytes += length * VALUE_BYTES;
        // An unsynced write is unsafe if LevelDB then begins a new log, because of its size or a
        // compaction.
        if (!sync && (logBytes > 4 * 1024 * 1024 || compactions > 0)) unsafe++;
      };
      return made;
    } as () => never); // The overload that is called here, with no argument.
    vi.spyOn(ClassicLevel.prototype, "compactRange").mockImplementation(async function (
      this: ClassicLevel<Uint8Array, Uint8Array>,
      ...range: unknown[]
    ) {
      // All earlier writes must be on disk before a compaction.
      if (events.at(-1)?.sync !== true) unsafe++;
      compactions++;
      compacted++;
      logBytes = 0;
      await Reflect.apply(compactRange, this, range);
      compactions--;
    });
    try {
      const backend = await open();
      const value = new Uint8Array(VALUE_BYTES);
      for (const pairs of [10, 100, 10, 700, 50, 20, 30, 300, 5, 400, 20]) {
        for (let i = 0; i < pairs; i++) backend.put(encodeUtf8(`${pairs} ${i}`), value);
        backend.commit();
        await vi.waitFor(() => expect(backend.backlogBytes).toBe(0), {
          timeout: WRITTEN_LIMIT_MS,
          interval: 1,
        });
      }
      await backend.reclaim();
      await backend.close();
      expect({ unsafe, failures }).toEqual({ unsafe: 0, failures: [] });
      // Some writes needed no sync, so the test does not pass just because everything is synced.
      expect(events.filter(({ sync }) => !sync).length).toBeGreaterThan(2);
      expect(compacted).toBeGreaterThan(2);
    } finally {
      vi.restoreAllMocks();
    }
  });

  const broken: [string, () => AsyncIterable<Uint8Array>][] = [
    ["is truncated", () => withoutLastBytes(encodeSnapshot(batches(SNAPSHOT)))],
    ["cannot be received", () => breakAfterChunks(encodeSnapshot(batches(SNAPSHOT)))],
  ];
  it.each(broken)("keeps the old state if the snapshot %s", async (_why, chunks) => {
    const backend = await open();
    backend.put(...pair("old", "1"));
    backend.commit();
    const installed = backend.installSnapshot(chunks(), NO_STEPS);
    await expect(installed).rejects.toBeInstanceOf(SnapshotRefusedError);
    backend.put(...pair("old 2", "1"));
    backend.commit();
    await backend.close();
    const again = await open();
    expect(await readContents(again)).toEqual({ old: "1", "old 2": "1" });
    await again.close();
    expect(failures).toEqual([]);
  });

  it("open() explains the fix if database files are missing", async () => {
    for (const kind of [/^MANIFEST/, /\.ldb$/]) {
      const at = `${dir}/${kind.source}`;
      const backend = await open(at);
      backend.put(encodeUtf8("key"), encodeUtf8("value"));
      backend.commit();
      await backend.close();
      await (await open(at)).close(); // Opening turns LevelDB's log into a table.
      const files = (await readdir(at)).filter((name) => kind.test(name));
      expect(files).not.toEqual([]);
      for (const name of files) await rm(`${at}/${name}`);
      await expect(open(at)).rejects.toThrow(
        /Cannot open the database in .*; restore this member from its peers or a backup$/,
      );
    }
  });

  it("keeps the old state if the snapshot fails inspection", async () => {
    const backend = await open();
    backend.put(...pair("old", "1"));
    backend.commit();
    const inspect = (): Promise<void> => Promise.reject(new RangeError("not what was said"));
    await expect(
      backend.installSnapshot(encodeSnapshot(batches(SNAPSHOT)), { ...NO_STEPS, inspect }),
    ).rejects.toThrow("Cannot take the image: not what was said");
    await backend.flush();
    expect(await readContents(backend)).toEqual({ old: "1" });
    await backend.close();
  });

  it("fails permanently if the snapshot cannot replace the database", async () => {
    const backend = await open();
    const installed = backend.installSnapshot(encodeSnapshot(batches(SNAPSHOT)), {
      ...NO_STEPS,
      // The snapshot's folder disappears, so it cannot be moved into place.
      beforeSwap: () => renameSync(`${dir}/store.new`, `${dir}/elsewhere`),
    });
    await expect(installed).rejects.not.toBeInstanceOf(SnapshotRefusedError);
    expect(failures).toHaveLength(1);
    await expect(backend.flush()).rejects.toThrow("Cannot write the database");
  });
});

describe("LevelBackend.open() after a crash during snapshot installation", () => {
  /** Puts the old database in `store`, and the snapshot's database in `store.new`. */
  beforeEach(async () => {
    const old = await open();
    old.put(...pair("old", "1"));
    old.commit();
    await old.close();
    const snapshot = await open(`${dir}/store.new`);
    for (const [key, value] of SNAPSHOT) snapshot.put(key, value);
    snapshot.commit();
    await snapshot.close();
  });

  const steps: [string, () => Promise<unknown>, "old" | "new"][] = [
    ["before the snapshot was complete", async () => rm(`${dir}/store.new/CURRENT`), "old"],
    ["when the snapshot was complete", async () => {}, "old"],
    ["when the snapshot was ready", () => rename(`${dir}/store.new`, `${dir}/store.ready`), "new"],
    [
      "when the old database was half removed",
      async () => {
        await rename(`${dir}/store.new`, `${dir}/store.ready`);
        await rm(`${dir}/store/CURRENT`);
      },
      "new",
    ],
    [
      "when the old database was removed",
      async () => {
        await rename(`${dir}/store.new`, `${dir}/store.ready`);
        await rm(`${dir}/store`, { recursive: true });
      },
      "new",
    ],
  ];
  it.each(steps)("%s", async (_title, crash, expected) => {
    await crash();
    const backend = await open();
    expect(await readContents(backend)).toEqual(
      expected === "old" ? { old: "1" } : { new: "1", newer: "2" },
    );
    await backend.close();
    expect(existsSync(`${dir}/store.new`)).toBe(false);
    expect(await readdir(dir)).toEqual(["store"]);
  });
});

async function* withoutLastBytes(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  for await (const chunk of chunks) yield chunk.subarray(0, chunk.length - 1);
}

async function* breakAfterChunks(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  yield* withoutLastBytes(chunks);
  throw new Error("the stream broke");
}
