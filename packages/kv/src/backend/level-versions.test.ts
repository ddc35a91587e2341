import { randomBytes } from "node:crypto";
import { readdirSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { realClock } from "@sagong/base/real";
import { ClassicLevel } from "classic-level";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { Database } from "./databases.ts";
import { LevelBackend } from "./level-backend.ts";
import { levelDatabases } from "./level-databases.ts";

type Writer = Pick<Database, "batch" | "compactRange">;

const KEYS = Array.from({ length: 8 }, (_, i) => Uint8Array.of(1, i));
const ROUNDS = 4;
/** Three of these fill one of LevelDB's tables. Random bytes cannot be compressed. */
const FILLING = randomBytes(800 * 1024);
const [FIRST, LAST] = [Uint8Array.of(0), Uint8Array.of(0xff)];

let root: string;
let dir: string;

beforeEach(async () => {
  root = await mkdtemp(`${tmpdir()}/sagong-level-versions-`);
  dir = `${root}/store`;
});
afterEach(() => rm(root, { recursive: true, force: true }));

const open = () => levelDatabases.open(dir, { writeBufferBytes: 64 * 1024 * 1024 });

/** Opens the database as earlier releases did. */
async function openPlainly() {
  const db = new ClassicLevel<Uint8Array, Uint8Array>(dir, {
    keyEncoding: "view",
    valueEncoding: "view",
    writeBufferSize: 64 * 1024 * 1024,
  });
  await db.open();
  return db;
}

async function writeRound(db: Writer, round: number, keys = KEYS) {
  const batch = db.batch();
  for (const key of keys) batch.put(key, Buffer.concat([Uint8Array.of(round), FILLING]));
  await batch.write();
}

/** Writes a small table to level 2, or to the level above an earlier one. */
async function prepareLevels(db: Writer, keys = KEYS) {
  const batch = db.batch();
  for (const key of keys) batch.put(key, Uint8Array.of(0));
  await batch.write();
  await db.compactRange(LAST, LAST);
}

/** Overwrites all keys several times, and merges the tables. */
async function overwriteAndMerge(db: Writer) {
  for (let round = 1; round <= ROUNDS; round++) await writeRound(db, round);
  await db.compactRange(FIRST, LAST);
}

const roundsOf = (get: (key: Uint8Array) => Uint8Array | undefined, keys = KEYS) =>
  keys.map((key) => get(key)?.[0]);
const LATEST = KEYS.map(() => ROUNDS);

/** Returns the number of keys that end one table and begin the next of the same level, from level 1 on. */
function countSplitKeys(db: ClassicLevel<Uint8Array, Uint8Array>) {
  const levels = db.getProperty("leveldb.sstables").split(/--- level \d ---/);
  return levels.slice(2).flatMap((level) => {
    const tables = [...level.matchAll(/\['(.*?)' @.*\.\. '(.*?)' @/g)];
    return tables.filter((table, i) => table[1] === tables[i - 1]?.[2]);
  }).length;
}

async function inspect() {
  const db = await openPlainly();
  const found = { splitKeys: countSplitKeys(db), rounds: roundsOf((key) => db.getSync(key)) };
  await db.close();
  return found;
}

describe("keys that are overwritten during a scan", () => {
  it("are split over tables by classic-level alone", async () => {
    const db = await openPlainly();
    await prepareLevels(db);
    const iterator = db.iterator();
    await overwriteAndMerge(db);
    await iterator.close();
    await db.close();
    expect((await inspect()).splitKeys).toBeGreaterThan(0);
  });

  it("stay in one table, and the scan sees the old values", async () => {
    const db = await open();
    await prepareLevels(db);
    const iterator = db.iterator();
    await overwriteAndMerge(db);
    const pairs = await iterator.nextv(100);
    expect(pairs.map(([, value]) => [...value])).toEqual(KEYS.map(() => [0]));
    await iterator.close();
    await db.close();
    expect(await inspect()).toEqual({ splitKeys: 0, rounds: LATEST });
  });

  it("stay in one table while a snapshot is sent", async () => {
    const errors: unknown[] = [];
    const backend = await LevelBackend.open({
      dir,
      databases: levelDatabases,
      clock: realClock(),
      onError: (error) => errors.push(error),
    });
    for (const key of KEYS) backend.put(key, Uint8Array.of(0));
    backend.commit();
    await backend.reclaim();
    const snapshot = await backend.openSnapshot();
    for (let round = 1; round <= ROUNDS; round++) {
      for (const key of KEYS) backend.put(key, Buffer.concat([Uint8Array.of(round), FILLING]));
      backend.commit();
      await backend.flush();
    }
    await backend.reclaim();
    await snapshot.close();
    await backend.close();
    expect(errors).toEqual([]);
    expect(await inspect()).toEqual({ splitKeys: 0, rounds: LATEST });
  });
});

describe("a database of an earlier release", () => {
  it("has no split keys after its first opening", async () => {
    const db = await openPlainly();
    await prepareLevels(db);
    const iterator = db.iterator();
    await overwriteAndMerge(db);
    await iterator.close();
    await db.close();
    await (await open()).close();
    expect(await inspect()).toEqual({ splitKeys: 0, rounds: LATEST });
  });

  it("returns the latest values, although newer tables lie below older ones", async () => {
    // Level 1 must stay below 10 MiB. Above that, LevelDB moves more tables in the background.
    const keys = KEYS.slice(0, 3);
    const db = await openPlainly();
    await prepareLevels(db, KEYS.slice(0, 1));
    await prepareLevels(db, KEYS.slice(0, 1));
    const iterator = db.iterator();
    for (let round = 1; round <= ROUNDS; round++) await writeRound(db, round, keys);
    // This moves two tables to level 2. Rounds 1 and 2 of the second key stay in level 1.
    await db.compactRange(KEYS[0]!, KEYS[0]!);
    await iterator.close();
    await db.close();
    expect((await inspect()).rounds.slice(0, keys.length)).toEqual([ROUNDS, 2, ROUNDS]);

    const repaired = await open();
    expect(roundsOf((key) => repaired.getSync(key), keys)).toEqual([ROUNDS, ROUNDS, ROUNDS]);
    await repaired.close();
  });

  it("is merged by a later opening if the disk has no room", async () => {
    const tables = () => readdirSync(dir).filter((name) => name.endsWith(".ldb"));
    const db = await openPlainly();
    await prepareLevels(db);
    await db.close();
    const before = tables();
    await (await levelDatabases.open(dir, { writeBufferBytes: 1e6, mergeBytesMax: 1 })).close();
    expect(tables()).toEqual(before);
    await (await open()).close();
    expect(tables()).not.toEqual(expect.arrayContaining(before));
  });

  it("is merged once, and again only after an earlier release has opened it", async () => {
    const tables = () => readdirSync(dir).filter((name) => name.endsWith(".ldb"));
    const db = await openPlainly();
    await prepareLevels(db);
    await db.close();
    await (await open()).close();
    await (await open()).close();
    const merged = tables();
    expect(merged.length).toBeLessThan(KEYS.length);
    await (await open()).close();
    expect(tables()).toEqual(merged);
    await (await openPlainly()).close();
    await (await open()).close();
    expect(tables()).not.toEqual(expect.arrayContaining(merged));
  });
});
