/**
 * Parses `--feature-gates`, which turns individual features on or off in etcd 3.6 and 3.7. Most
 * gates replace an etcd 3.5 flag. The old flag still works if the gate is not given.
 */
import { parseGoBoolean } from "@sagong/base";
import type { FlagKind } from "./flag-kinds.ts";

export type FeatureGate =
  | "CompactHashCheck"
  | "FastLeaseKeepAlive"
  | "InitialCorruptCheck"
  | "LeaseCheckpoint"
  | "LeaseCheckpointPersist"
  | "PriorityRequest"
  | "SetMemberLocalAddr"
  | "StopGRPCServiceOnDefrag"
  | "TxnModeWriteWithSharedBuffer";

export type FeatureGates = Readonly<Record<FeatureGate, boolean>>;

/** The flags needed by any flag group that has settings controlled by a gate. */
export interface FeatureGateFlags {
  readonly "feature-gates": FeatureGates;
}

interface FeatureGateSpec {
  readonly default: boolean;
  /** The name of the flag in etcd 3.5. */
  readonly formerly?: string;
  /** The reason why the gate has no effect here. */
  readonly unused?: string;
}

export const FEATURE_GATES: Readonly<Record<FeatureGate, FeatureGateSpec>> = {
  CompactHashCheck: {
    default: false,
    formerly: "experimental-compact-hash-check-enabled",
  },
  FastLeaseKeepAlive: {
    default: true,
    unused: "all renewals take the same path",
  },
  InitialCorruptCheck: {
    default: false,
    formerly: "experimental-initial-corrupt-check",
  },
  LeaseCheckpoint: {
    default: false,
    formerly: "experimental-enable-lease-checkpoint",
  },
  LeaseCheckpointPersist: {
    default: false,
    formerly: "experimental-enable-lease-checkpoint-persist",
    unused: "checkpoints are always stored, as in etcd 3.6",
  },
  PriorityRequest: {
    default: false,
    unused: "an overloaded member gives its clients fair turns instead",
  },
  SetMemberLocalAddr: {
    default: false,
    unused: "the system chooses the address from which a member calls its peers",
  },
  StopGRPCServiceOnDefrag: {
    default: false,
    formerly: "experimental-stop-grpc-service-on-defrag",
    unused: "the store frees space while it runs, and Defragment returns at once",
  },
  TxnModeWriteWithSharedBuffer: {
    default: true,
    formerly: "experimental-txn-mode-write-with-shared-buffer",
    unused: "transactions copy no read buffer",
  },
};

/** Maps etcd 3.5 flag names to gates. */
export const GATES_BY_FLAG: ReadonlyMap<string, FeatureGate> = new Map(
  Object.entries(FEATURE_GATES).flatMap(([gate, { formerly }]) =>
    formerly === undefined ? [] : [[formerly, gate as FeatureGate] as const],
  ),
);

export const GATES: FlagKind<FeatureGates> = {
  parse(text) {
    const gates = Object.fromEntries(
      Object.entries(FEATURE_GATES).map(([name, row]) => [name, row.default]),
    );
    for (const row of text.split(",")) {
      if (row === "") continue;
      const [name = "", value] = row.split("=", 2).map((part) => part.trim());
      if (value === undefined) return { ok: false, error: `missing bool value for ${name}` };
      const isOn = parseGoBoolean(value);
      if (isOn === undefined) {
        return { ok: false, error: `invalid value of ${name}=${value}, expected true or false` };
      }
      if (!(name in FEATURE_GATES)) {
        return { ok: false, error: `unrecognized feature gate: ${name}` };
      }
      gates[name] = isOn;
    }
    // The loop has set a value for each name in the table.
    return { ok: true, value: gates as FeatureGates };
  },
};
