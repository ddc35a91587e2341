/** Flags that limit the size of the store and check its data. */
import type { FeatureGateFlags, FeatureGates } from "../feature-gates.ts";
import { ConfigError, type FlagGroup } from "../flag-group.ts";
import { DURATION, INTEGER, SWITCH, TEXT } from "../flag-kinds.ts";
import { type AutoCompaction, parseAutoCompaction } from "../parse-auto-compaction.ts";
import { STORE_DEFAULTS } from "../store-defaults.ts";

export interface MaintenanceFlags {
  readonly "quota-backend-bytes": number;
  readonly "auto-compaction-mode": string;
  readonly "auto-compaction-retention": string;
  readonly "corrupt-check-time": number;
  readonly "compact-hash-check-time": number;
  readonly "compare-after-start": boolean;
}

export interface MaintenanceConfig {
  /** A negative value means no limit. */
  readonly quotaBackendBytes: number;
  /** Default: old revisions are kept until a client compacts them. */
  readonly autoCompaction?: AutoCompaction | undefined;
  /** Policy for the members' data comparisons. Default: no comparisons. */
  readonly corruptCheck?: HashCheckPolicy | undefined;
  /**
   * Whether a member that starts with data compares that data with its peers in the background.
   * Default: false.
   */
  readonly comparesAfterStart?: boolean | undefined;
  /** Interval at which a leader logs the remaining time of longer leases. Default: never. */
  readonly leaseCheckpointIntervalMs?: number | undefined;
}

/** The interval is fixed, as in etcd. */
const LEASE_CHECKPOINT_INTERVAL_MS = 300_000;

export const MAINTENANCE: FlagGroup<
  MaintenanceFlags,
  MaintenanceConfig,
  MaintenanceFlags & FeatureGateFlags
> = {
  title: "Maintenance",
  flags: {
    "quota-backend-bytes": {
      kind: INTEGER,
      default: "0",
      help: "Size of the store in bytes at which writes are refused. 0 is 2 GiB, a negative number no limit.",
    },
    "auto-compaction-mode": {
      kind: TEXT,
      default: "periodic",
      help: "Unit of --auto-compaction-retention: 'periodic' (time) or 'revision'.",
    },
    "auto-compaction-retention": {
      kind: TEXT,
      default: "0",
      help: "History to keep: hours or a duration (1, 10m), or a number of revisions (1000). 0 disables compaction.",
    },
    "corrupt-check-time": {
      kind: DURATION,
      default: "0s",
      formerly: "experimental-corrupt-check-time",
      help: "Interval at which members compare their data, such as 4h. 0 disables it. A member that differs is filled again.",
    },
    "compact-hash-check-time": {
      kind: DURATION,
      default: "1m",
      formerly: "experimental-compact-hash-check-time",
      help: "Interval at which members compare their data after a compaction. Needs --feature-gates=CompactHashCheck=true.",
    },
    "compare-after-start": {
      kind: SWITCH,
      default: "true",
      help: "Compare this member's data with the others' once after each start. A member that differs is filled again.",
    },
  },
  read(flags) {
    const compaction = parseAutoCompaction(
      flags["auto-compaction-mode"],
      flags["auto-compaction-retention"],
    );
    if ("error" in compaction) throw new ConfigError(compaction.error);
    return {
      quotaBackendBytes: flags["quota-backend-bytes"] || STORE_DEFAULTS.quotaBackendBytes,
      autoCompaction: compaction.policy,
      corruptCheck: corruptCheckPolicy(flags, flags["feature-gates"]),
      comparesAfterStart: flags["compare-after-start"],
      leaseCheckpointIntervalMs: flags["feature-gates"].LeaseCheckpoint
        ? LEASE_CHECKPOINT_INTERVAL_MS
        : undefined,
    };
  },
};

function corruptCheckPolicy(
  flags: MaintenanceFlags,
  gates: FeatureGates,
): HashCheckPolicy | undefined {
  const withinMs = flags["compact-hash-check-time"];
  if (withinMs === 0) {
    throw new ConfigError("--compact-hash-check-time must be >0 (set to 0s)");
  }
  const isInitial = gates.InitialCorruptCheck;
  const intervalMs = flags["corrupt-check-time"];
  const compactionMs = gates.CompactHashCheck ? withinMs : 0;
  if (!isInitial && intervalMs === 0 && compactionMs === 0) return undefined;
  return { isInitial, intervalMs, compactionMs };
}

export interface HashCheckPolicy {
  /** Whether to compare before this member serves its first client. */
  readonly isInitial: boolean;
  /** 0 disables the check. */
  readonly intervalMs: number;
  /** Maximum time between a compaction and the check. 0 disables it. */
  readonly compactionMs: number;
}
