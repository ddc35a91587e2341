/** The parsers that `npm run fuzz` tests, with their writers. */
export * as raftMessages from "../gen/raft.js";
export { recordHead, scanRecords } from "../storage/segment-format.js";
