/** The parsers that `npm run fuzz` tests, with their writers. */
export { BackendError } from "../backend/backend-error.ts";
export { BlockFiles } from "../backend/block-files.ts";
export { encodeReference, referenceIn } from "../backend/block-reference.ts";
export type { DatabaseFile, DatabaseFiles } from "../backend/databases.ts";
export { BoltDatabase } from "../backup/bolt/read-database.ts";
export { type Pair, planDatabase, writeDatabase } from "../backup/bolt/write-database.ts";
export * as authMessages from "../gen/auth.ts";
export * as kvMessages from "../gen/kv.ts";
export * as rpcMessages from "../gen/rpc.ts";
export * as storeMessages from "../gen/store.ts";
export { DamagedDatabaseError } from "../mvcc/damaged-database-error.ts";
export { revisionBytes } from "../mvcc/etcd-key-bucket.ts";
export { blockKey } from "../mvcc/revision.ts";
export { BlockArena, openBlockFor } from "../mvcc/unfinished-block.ts";
export { VersionBlock } from "../mvcc/version-block.ts";
export { type Version, versionBytesMax } from "../mvcc/version-bytes.ts";
