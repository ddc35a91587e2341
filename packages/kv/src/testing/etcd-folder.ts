/** Writes the data directory of an etcd member, with any log and any database. */
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { compareBytes, compareText, crc32c, encodeUtf8 } from "@sagong/base";
import { type Pair, planDatabase, writeDatabase } from "../backup/bolt/write-database.ts";
import { BUCKET, META, numberBytes } from "../backup/schema.ts";
import { KeyValue } from "../gen/kv.ts";
import {
  AnyRequest,
  ConfChange,
  V3Request,
  WalEntry,
  WalOwner,
  WalRecord,
  WalSnapshot,
  WalState,
} from "../gen/takeover.ts";
import { revisionBytes } from "../mvcc/etcd-key-bucket.ts";
import { CHANGE } from "../takeover/etcd-members.ts";
import { RECORD } from "../takeover/wal-reader.ts";

/** etcd fills a segment with zeros in advance. */
const ZERO_BYTES = 4_096;

/** The log of the member with the id 1. */
export class EtcdWal {
  readonly #frames: Buffer[] = [];
  #crc: number;

  /** `previous` is the segment before this one. */
  constructor(previous?: EtcdWal) {
    this.#crc = previous ? previous.#crc : 0;
    this.#add(RECORD.crc, new Uint8Array());
    this.#add(RECORD.owner, WalOwner.encode({ memberId: 1n, clusterId: 0xc1n }));
    if (!previous) this.snapshot(0, 0);
  }

  /** The size without the zeros at the end. */
  get length(): number {
    return this.#frames.reduce((sum, { length }) => sum + length, 0);
  }

  bytes(): Buffer {
    return Buffer.concat([
      ...this.#frames,
      Buffer.alloc(2 * ZERO_BYTES - (this.length % ZERO_BYTES)),
    ]);
  }

  entry(index: number, term: number, data: Uint8Array, type = 0): this {
    return this.#add(RECORD.entry, WalEntry.encode({ type, index, term, data }));
  }

  request(index: number, term: number, request: V3Request["request"], user = ""): this {
    const header = AnyRequest.encode({ header: { user, authRevision: 1 } });
    return this.entry(index, term, Buffer.concat([V3Request.encode({ request }), header]));
  }

  /** Changes a member in term 1. By default, it adds the voter `mID`. */
  member(index: number, id: bigint, type: number = CHANGE.add, json: object = {}): this {
    const context = JSON.stringify({
      name: `m${id}`,
      peerURLs: [`http://127.0.0.1:${id}`],
      ...json,
    });
    return this.entry(index, 1, ConfChange.encode({ type, memberId: id, context }), 1);
  }

  state(state: WalState): this {
    return this.#add(RECORD.state, WalState.encode(state));
  }

  snapshot(index: number, term: number): this {
    return this.#add(RECORD.snapshot, WalSnapshot.encode({ index, term }));
  }

  #add(type: number, data: Uint8Array): this {
    this.#crc = crc32c(data, this.#crc);
    const record = WalRecord.encode({ type, crc: this.#crc, data });
    const padding = -record.length & 7;
    const head = Buffer.alloc(8);
    head.writeUInt32LE(record.length);
    head[7] = padding === 0 ? 0 : 0x80 + padding;
    this.#frames.push(Buffer.concat([head, record, Buffer.alloc(padding)]));
    return this;
  }
}

export interface EtcdDatabase {
  readonly index: number;
  readonly term: number;
  readonly version: string;
  /** One key for each revision. */
  readonly keys: readonly string[];
  readonly buckets?: Readonly<Record<string, readonly Pair[]>>;
}

export async function writeEtcdDatabase(dataDir: string, database: EtcdDatabase): Promise<void> {
  const versions = database.keys.map((key, i): Pair => {
    const main = i + 2;
    const pair = { key: encodeUtf8(key), createRevision: main, modRevision: main, version: 1 };
    return [revisionBytes({ main, sub: 0 }), KeyValue.encode(KeyValue.create(pair))];
  });
  const all: Readonly<Record<string, readonly Pair[]>> = {
    [BUCKET.key]: versions,
    [BUCKET.cluster]: [[encodeUtf8("clusterVersion"), encodeUtf8(database.version)]],
    [BUCKET.meta]: [
      [encodeUtf8(META.index), numberBytes(database.index)],
      [encodeUtf8(META.term), numberBytes(database.term)],
    ],
    ...database.buckets,
  };
  const buckets = Object.entries(all)
    .toSorted(([a], [b]) => compareText(a, b))
    .map(([name, pairs]) => ({
      name,
      pairs: () => [pairs.toSorted(([a], [b]) => compareBytes(a, b))],
    }));
  await mkdir(join(dataDir, "member/snap"), { recursive: true });
  await writeFile(
    join(dataDir, "member/snap/db"),
    writeDatabase(buckets, await planDatabase(buckets)),
  );
}
