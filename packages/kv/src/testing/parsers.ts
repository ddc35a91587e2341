/** The parsers that `npm run fuzz` tests, with their writers. */
export { BackendError } from "../backend/backend-error.js";
export { BlockFiles } from "../backend/block-files.js";
export { encodeReference, referenceIn } from "../backend/block-reference.js";
export type { DatabaseFile, DatabaseFiles } from "../backend/databases.js";
export { BoltDatabase } from "../backup/bolt/read-database.js";
export { type Pair, planDatabase, writeDatabase } from "../backup/bolt/write-database.js";
export * as authMessages from "../gen/auth.js";
export * as kvMessages from "../gen/kv.js";
export * as rpcMessages from "../gen/rpc.js";
export * as storeMessages from "../gen/store.js";
export { DamagedDatabaseError } from "../mvcc/damaged-database-error.js";
export { revisionBytes } from "../mvcc/etcd-key-bucket.js";
export { blockKey } from "../mvcc/revision.js";
export { BlockArena, openBlockFor } from "../mvcc/unfinished-block.js";
export { VersionBlock } from "../mvcc/version-block.js";
export { type Version, versionBytesMax } from "../mvcc/version-bytes.js";
