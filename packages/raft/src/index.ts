// Running a member
export type { RaftNode, RaftStatus } from "./node/raft-node.js";
export type { RaftRole, RaftView } from "./node/raft-view.js";
export { matchLogWithState } from "./node/match-log-with-state.js";
export { startRaftNode } from "./node/start-raft-node.js";
export {
  SnapshotRefusedError,
  type StateMachine,
  type StateMachineSnapshot,
} from "./node/state-machine.js";
// Log storage
export { nodeLogFiles } from "./disk/node-log-files.js";
export type { LogFile, LogFiles } from "./storage/log-files.js";
export { WriteAheadLog, type WriteAheadLogOptions } from "./storage/write-ahead-log.js";
export {
  EMPTY_HARD_STATE,
  type LogBatch,
  type LogStorage,
  LogStorageError,
  type StoredLog,
} from "./storage/log-storage.js";
export { MemoryLogStorage } from "./storage/memory-log-storage.js";
// Transport to peers
export { type PeerTraffic, RpcTransport } from "./transport/rpc-transport.js";
export type { PeerAddress, PeerCheck, Transport } from "./transport/transport.js";
// The content of an entry
export { encodeProposals, proposalsOf } from "./core/proposal-batch.js";
export { encodeChange, type MemberChange, readChange } from "./core/configuration-change.js";
// Refusals and basic types
export { ProposalRefusedError, ReadIndexRefusedError } from "./core/errors.js";
export type {
  ConfState,
  Entry,
  HardState,
  LogIndex,
  LogPosition,
  NodeId,
  SnapshotMetadata,
  Term,
} from "./core/types.js";
export { majorityOf } from "./core/quorum.js";
export { furthestLogPoint } from "./core/rejoin-after-disk-loss.js";
export type { IdleFollowerLimits } from "./core/idle-follower.js";
export type { RaftObserver } from "./node/raft-node-options.js";
