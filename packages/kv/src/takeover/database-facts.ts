/** Reads what etcd's database records about the member itself. */
import { decodeUtf8 } from "@sagong/base";
import { viewOf } from "../backup/bolt/page-format.ts";
import type { BoltDatabase } from "../backup/bolt/read-database.ts";
import { BUCKET, META } from "../backup/schema.ts";
import { AlarmMember } from "../gen/rpc.ts";

export interface DatabaseFacts {
  /** The last log entry that the database holds: etcd's "consistent index". */
  readonly index: number;
  /** The term of that entry. etcd 3.4 does not write it. */
  readonly term: number;
  /** For example "3.6.0". Empty before the cluster has agreed on one. */
  readonly version: string;
  readonly alarms: readonly AlarmMember[];
  /** The ids of current and former members. */
  readonly everAdded: ReadonlySet<bigint>;
}

export function readDatabaseFacts(database: BoltDatabase): DatabaseFacts {
  const pairsOf = (bucket: string): ReadonlyMap<string, Uint8Array> =>
    new Map(Array.from(database.pairs(bucket), ([key, value]) => [decodeUtf8(key), value]));
  const meta = pairsOf(BUCKET.meta);
  const numberOf = (name: string): number => {
    const bytes = meta.get(name);
    return bytes?.length === 8 ? Number(viewOf(bytes).getBigUint64(0)) : 0;
  };
  const ids = [...pairsOf(BUCKET.members).keys(), ...pairsOf(BUCKET.removedMembers).keys()];
  return {
    index: numberOf(META.index),
    term: numberOf(META.term),
    version: decodeUtf8(pairsOf(BUCKET.cluster).get("clusterVersion") ?? new Uint8Array()),
    alarms: Array.from(database.pairs(BUCKET.alarm), ([key]) => AlarmMember.decode(key)),
    everAdded: new Set(ids.map((id) => BigInt(`0x${id}`))),
  };
}
