/** The parsers that `npm run fuzz` tests, with their writers. */
export * as raftMessages from "../gen/raft.ts";
export { recordHead, scanRecords } from "../storage/segment-format.ts";
