/** Snapshot files in bbolt's format, without their hash. Long runs compare with `etcdctl snapshot status`. */
import { crc32c } from "@sagong/base";
import { DamagedFileError, SnapshotContents } from "@sagong/kv/backup";
import {
  BoltDatabase,
  kvMessages,
  type Pair,
  planDatabase,
  revisionBytes,
  writeDatabase,
} from "@sagong/kv/parsers";
import type { Dice } from "../dice.ts";
import { mutate, overwrite } from "../mutate.ts";
import { compareWith } from "../programs.ts";
import { expectSame, CheckFailure, type Target, tryParse } from "../target.ts";

type Buckets = readonly (readonly [name: string, pairs: readonly Pair[]])[];

const PAGE_BYTES = 4_096;
const FIRST_PAGE = 3;
/**
 * bbolt trusts the keys of branch pages, the list of free pages and nested buckets, and reads past
 * the end of the file. We read none of them.
 */
const KNOWN_CRASH = /\(\*Cursor\)\.searchPage|\(\*DB\)\.loadFreelist|\(\*Tx\)\.checkBucket\.func2/;
/** bbolt also trusts the number of further pages of that list, and may count them for minutes. */
const FREE_LIST_OVERFLOW_AT = 2 * PAGE_BYTES + 12;

export const target: Target = {
  async makeCase(dice) {
    const buckets: Buckets = [
      ["key", dice.list(0, dice.pick([3, 60]), (index) => versionPair(dice, index + 2))],
      ["lease", dice.list(0, 2, (id): Pair => [Buffer.of(id), Buffer.of(8, id + 1, 16, 60)])],
      ["meta", [[Buffer.from("consistent_index"), dice.bytes(8)]]],
    ];
    const sources = buckets.map(([name, pairs]) => ({ name, pairs: () => [pairs] }));
    const pages: Uint8Array[] = [];
    for await (const page of writeDatabase(sources, await planDatabase(sources))) pages.push(page);
    const valid = Buffer.concat(pages);
    const input = dice.oneIn(5) ? mutate(dice, valid) : damagePages(dice, Buffer.from(valid));
    return {
      input,
      check(bytes) {
        const read = tryParse(DamagedFileError, () => readBuckets(bytes));
        if (bytes.equals(valid)) expectSame("does not read what it wrote", read, buckets);
        return (
          read !== undefined && tryParse(DamagedFileError, () => readContents(bytes)) !== undefined
        );
      },
    };
  },
  comparedEvery: 100,
  // Values have no checksums, so damage may change them. etcd must then read the same changed
  // values.
  compare: compareWith("etcdctl", (input, run) => {
    const buckets = tryParse(DamagedFileError, () => readBuckets(input));
    if (!buckets || input.readUInt32LE(FREE_LIST_OVERFLOW_AT) > 0) return;
    const args = ["snapshot", "status", "db", "--write-out=json"];
    const { isOk, output } = run(args, { db: input }, KNOWN_CRASH);
    if (!isOk) return; // etcd also checks the list of free pages, which we do not read.
    const parts = buckets.flatMap(([name, pairs]) => [Buffer.from(name), ...pairs.flat()]);
    const { hash } = JSON.parse(output) as { readonly hash: number }; // etcdctl's format.
    if (buckets.some(([name]) => name.includes("\ufffd"))) return; // The name's bytes are lost.
    expectSame("reads other pairs than etcdctl", crc32c(Buffer.concat(parts)), hash);
  }),
};

function open(bytes: Buffer): BoltDatabase {
  return new BoltDatabase({
    sizeBytes: bytes.length,
    read(offset, length) {
      if (offset + length > bytes.length)
        throw new CheckFailure("reads after the end", { offset, length });
      return bytes.subarray(offset, offset + length);
    },
  });
}

function readBuckets(bytes: Buffer): Buckets {
  const database = open(bytes);
  const pairsOf = (name: string): Pair[] =>
    Array.from(database.pairs(name), ([key, value]) => [key, value]);
  return database.bucketNames.map((name) => [name, pairsOf(name)]);
}

function readContents(bytes: Buffer): unknown {
  const contents = new SnapshotContents(open(bytes));
  return [[...contents.versions()], contents.leases(), contents.users(), contents.authState()];
}

function versionPair(dice: Dice, main: number): Pair {
  const { KeyValue } = kvMessages;
  const fields = { key: dice.bytes(1 + dice.below(9)), value: dice.bytes(dice.size(6_000)) };
  const value = KeyValue.encode(KeyValue.create({ ...fields, modRevision: main, version: 1 }));
  return [Buffer.from(revisionBytes({ main, sub: 0 })), Buffer.from(value)];
}

/** Damages the heads and the elements of pages, where the structure is. */
function damagePages(dice: Dice, bytes: Buffer): Buffer {
  const count = bytes.length / PAGE_BYTES;
  for (let left = dice.below(4); left > 0; left--) {
    const start = PAGE_BYTES * dice.below(count);
    if (dice.oneIn(50)) linkPages(dice, bytes);
    else if (dice.oneIn(4)) bytes[start + 16 * dice.below(6) + 8] = dice.below(count);
    else overwrite(dice, bytes, start + dice.below(dice.pick([16, 64, 256, PAGE_BYTES])));
  }
  return bytes;
}

/** Turns pages into branch pages in which every child points to the previous page. */
function linkPages(dice: Dice, bytes: Buffer): void {
  const children = 1 + dice.below(200);
  for (let id = FIRST_PAGE; id < bytes.length / PAGE_BYTES - 1; id++) {
    const page = bytes.subarray(id * PAGE_BYTES, (id + 1) * PAGE_BYTES).fill(0);
    page.writeUInt32LE(id, 0);
    page.writeUInt16LE(id === FIRST_PAGE ? 2 : 1, 8);
    page.writeUInt16LE(id === FIRST_PAGE ? 0 : children, 10);
    for (let child = 0; child < children; child++) page.writeUInt32LE(id - 1, 16 * child + 24);
  }
}
