// Running a member
export type { RaftNode, RaftStatus } from "./node/raft-node.ts";
export type { RaftRole, RaftView } from "./node/raft-view.ts";
export { matchLogWithState } from "./node/match-log-with-state.ts";
export { startRaftNode } from "./node/start-raft-node.ts";
export {
  SnapshotRefusedError,
  type StateMachine,
  type StateMachineSnapshot,
} from "./node/state-machine.ts";
// Log storage
export { nodeLogFiles } from "./disk/node-log-files.ts";
export type { LogFile, LogFiles } from "./storage/log-files.ts";
export { WriteAheadLog, type WriteAheadLogOptions } from "./storage/write-ahead-log.ts";
export {
  EMPTY_HARD_STATE,
  type LogBatch,
  type LogStorage,
  LogStorageError,
  type StoredLog,
} from "./storage/log-storage.ts";
export { MemoryLogStorage } from "./storage/memory-log-storage.ts";
// Transport to peers
export { type PeerTraffic, RpcTransport } from "./transport/rpc-transport.ts";
export type { PeerAddress, PeerCheck, Transport } from "./transport/transport.ts";
// The content of an entry
export { encodeProposals, proposalsOf } from "./core/proposal-batch.ts";
export { encodeChange, type MemberChange, readChange } from "./core/configuration-change.ts";
// Refusals and basic types
export { ProposalRefusedError } from "./core/errors.ts";
export type {
  ConfState,
  Entry,
  HardState,
  LogIndex,
  LogPosition,
  NodeId,
  SnapshotMetadata,
  Term,
} from "./core/types.ts";
export { majorityOf } from "./core/quorum.ts";
export { furthestLogPoint } from "./core/rejoin-after-disk-loss.ts";
export type { IdleFollowerLimits } from "./core/idle-follower.ts";
export type { RaftObserver } from "./node/raft-node-options.ts";
