/** The interface that a node offers to its parts (snapshots, compaction). */
import type { TaskGroup } from "@sagong/base";
import type { RawNode } from "../core/raw-node.ts";
import type { LogDisk } from "./log-disk.ts";
import type { PendingApplies } from "./pending-applies.ts";
import type { RaftNodeDependencies, RaftNodeOptions } from "./raft-node-options.ts";

export interface MemberHost {
  readonly options: RaftNodeOptions;
  readonly dependencies: RaftNodeDependencies;
  readonly raw: RawNode;
  readonly disk: LogDisk;
  readonly applies: PendingApplies;
  readonly tasks: TaskGroup;
  readonly isStopped: boolean;
  /** Aborted when the member stops. */
  readonly closing: AbortSignal;
  /** Requests a pass in the next turn. */
  wake(): void;
  /** Runs `action`. If it throws, the member stops. */
  guard(action: () => void): void;
  fatal(error: unknown): void;
}
