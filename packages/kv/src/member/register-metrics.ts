/** Registers the metrics that are read from a member's parts. */
import { registerStateMetrics } from "../http/state-metrics.ts";
import { registerReadings } from "../http/store-metrics.ts";
import type { Quota } from "../upkeep/space-quota.ts";
import type { Consensus } from "./open-consensus.ts";
import type { MemberContext } from "./surroundings.ts";

export function registerMetrics(
  { registry, raft, config, state, identity, clientUse, certificates }: MemberContext,
  { consensus, quota }: { readonly consensus: Consensus; readonly quota: Quota },
): void {
  const { machine, membership } = state;
  const { memberId } = identity;
  const { watchSessions } = clientUse;
  registerStateMetrics(registry, {
    ...state,
    dbSizeBytes: () => quota.sizeBytes,
    heap: quota.heap,
  });
  registry.read(
    {
      name: "sagong_store_disk_stalled_seconds",
      help: "Time for which the disk has worked on a write that keeps the member from working. 0 if there is none.",
      kind: "gauge",
    },
    () => raft.diskStalledMs() / 1_000,
  );
  registry.read(
    {
      name: "sagong_store_disk_full",
      help: "1 if the member refuses writes because its disk is full, 0 otherwise.",
      kind: "gauge",
    },
    () => Number(quota.isAlarmedByDisk),
  );
  // A value that the member does not have is left out.
  const optional = (name: string, help: string, read: () => number | undefined): void =>
    registry.registerMultiCallback({ name: `sagong_store_${name}`, help, kind: "gauge" }, () => {
      const value = read();
      return value === undefined ? [] : [[{}, value]];
    });
  const { declarations } = state.applier;
  optional(
    "backup_timestamp_seconds",
    "The continuous backup holds all changes up to this Unix time.",
    () => declarations.backup && declarations.backup.timeMs / 1_000,
  );
  optional(
    "disk_available_bytes",
    "Space on the disk that writes can still take before the member refuses them.",
    () => quota.disk?.availableBytes,
  );
  optional("disk_size_bytes", "Size of the member's disk.", () => quota.disk?.totalBytes);
  registry.registerMultiCallback(
    {
      name: "sagong_store_certificate_expiration_timestamp_seconds",
      help: "Unix time at which the first certificate in the file of this flag expires.",
      kind: "gauge",
    },
    () => (certificates?.() ?? []).map(({ flag, expiresMs }) => [{ flag }, expiresMs / 1_000]),
  );
  registerReadings(registry, {
    memberId,
    memberIds: () => membership.list().map(({ id }) => id),
    features: {
      CompactHashCheck: (config.corruptCheck?.compactionMs ?? 0) > 0,
      InitialCorruptCheck: config.corruptCheck?.isInitial === true,
    },
    hasLeader: () => raft.status().leaderId !== undefined,
    isLeader: () => raft.status().role === "leader",
    isLearner: () => membership.isLearner(memberId),
    pendingProposals: () => consensus.proposals.pendingCount,
    committedIndex: () => raft.status().commitIndex,
    appliedIndex: () => raft.status().appliedIndex,
    slowApplies: () => machine.slowApplies,
    isInstallingSnapshot: () => !state.store.phase.canRead,
    readIndexes: consensus.reads.counts,
    quotaBytes: () => config.quotaBackendBytes,
    watcherCount: () => sum(watchSessions, (session) => session.watchCount),
    slowWatcherCount: () => sum(watchSessions, (session) => session.slowCount),
    watchStreamCount: () => watchSessions.size,
  });
}

function sum<T>(items: Iterable<T>, count: (item: T) => number): number {
  let total = 0;
  for (const item of items) total += count(item);
  return total;
}
