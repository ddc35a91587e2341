/** A following store and its source, as the modules of this folder use them. */
import type { Clock } from "@sagong/base";
import type { AlarmsAndDowngrade } from "../apply/alarms-and-downgrade.ts";
import type { FollowOutcome } from "../apply/follow-operations.ts";
import type { AuthStore } from "../auth/auth-store.ts";
import type { HashKVResponse } from "../gen/rpc.ts";
import type { FollowStep } from "../gen/store.ts";
import type { Lessor } from "../lease/lessor.ts";
import type { MvccStore } from "../mvcc/mvcc-store.ts";
import type { Quota } from "../upkeep/space-quota.ts";
import type { EtcdSource } from "./etcd-source.ts";

export interface LocalState {
  readonly store: Pick<
    MvccStore,
    "revision" | "compactRevision" | "get" | "isCurrentRevision" | "forEachAt" | "pairOf" | "index"
  >;
  readonly lessor: Pick<Lessor, "get" | "all">;
  readonly auth: Pick<AuthStore, "isEnabled" | "revision" | "users" | "roles">;
  readonly declarations: Pick<AlarmsAndDowngrade, "follow" | "isFollowing">;
  readonly quota: Pick<Quota, "admit">;
  readonly clock: Clock;
  readonly hashKv: (revision: number) => Promise<HashKVResponse>;
}

export interface Copy extends LocalState {
  readonly source: EtcdSource;
  /** Sends the step through the log. Resolves when this member has applied it. */
  propose(step: NonNullable<FollowStep["step"]>): Promise<FollowOutcome>;
  /**
   * Returns the source's current revision. Rejects with `LostSourceError` if the source is not the
   * etcd that was copied.
   */
  sourceRevision(signal: AbortSignal): Promise<number>;
  /** Resolves when this member has the revision. Rejects if that takes longer than a request may. */
  waitForRevision(revision: number): Promise<void>;
}
