/**
 * Cluster-wide state: the alarms, any downgrade in progress, whether the store follows an etcd, and
 * how far its backup has got. This state is the same on every member. It is stored in the applied
 * mark, so it is always consistent with the data.
 *
 * Alarms refuse requests as in etcd: CORRUPT refuses changes of keys and leases, NOSPACE refuses
 * requests that need space. Reads continue to work.
 */
import { StoreError } from "../errors/store-error.ts";
import {
  AlarmAction,
  type AlarmMember,
  type AlarmRequest,
  AlarmType,
  DowngradeAction,
  type DowngradeRequest,
} from "../gen/rpc.ts";
import type { FollowState } from "../gen/follow.ts";
import type { AppliedMark, BackupMark, DamageReport } from "../gen/store.ts";
import type { RequestType } from "./request-types.ts";

export class AlarmsAndDowngrade {
  #alarms: readonly AlarmMember[] = [];
  #downgradeTarget = "";
  #damaged: readonly bigint[] = [];
  #backup: BackupMark | undefined;
  /** Undefined if the store has never followed an etcd. */
  follow: FollowState | undefined;

  /** Whether the store is a read-only copy of an etcd. */
  get isFollowing(): boolean {
    return this.follow !== undefined && this.follow.promotedAt === 0;
  }

  get alarms(): readonly AlarmMember[] {
    return this.#alarms;
  }

  /** The version that members may be downgraded to. Empty if no downgrade is in progress. */
  get downgradeTarget(): string {
    return this.#downgradeTarget;
  }

  /**
   * Members whose data is being restored from their peers. They cannot serve clients, but the rest
   * of the cluster keeps working.
   */
  get damaged(): readonly bigint[] {
    return this.#damaged;
  }

  /** Undefined if no backup has reported. */
  get backup(): BackupMark | undefined {
    return this.#backup;
  }

  load({
    alarms,
    downgradeTarget,
    damaged,
    follow,
    backup,
  }: Pick<AppliedMark, "alarms" | "downgradeTarget" | "damaged" | "follow" | "backup">): void {
    this.follow = follow;
    this.#backup = backup;
    this.#damaged = damaged;
    this.#alarms = alarms;
    this.#downgradeTarget = downgradeTarget;
  }

  /** Throws `StoreError` if an alarm refuses the request. */
  check<Request>(
    { changesData, costBytes }: Pick<RequestType<Request, unknown>, "changesData" | "costBytes">,
    request: Request,
  ): void {
    const isOn = (type: number): boolean => this.#alarms.some(({ alarm }) => alarm === type);
    if (changesData && isOn(AlarmType.CORRUPT)) throw new StoreError("corrupt");
    if (isOn(AlarmType.NOSPACE) && costBytes(request) > 0) throw new StoreError("noSpace");
  }

  /** Returns the alarm that was raised or disarmed. Returns an empty list if nothing changed. */
  changeAlarm({ action, memberId, alarm }: AlarmRequest): readonly AlarmMember[] {
    const isSameAlarm = (one: AlarmMember): boolean =>
      one.memberId === memberId && one.alarm === alarm;
    const known = this.#alarms.filter(isSameAlarm);
    if (action === AlarmAction.DEACTIVATE) {
      if (alarm === AlarmType.CORRUPT && this.#damaged.includes(memberId)) {
        this.#damaged = this.#damaged.filter((id) => id !== memberId);
        known.push({ memberId, alarm });
      }
      this.#alarms = this.#alarms.filter((one) => !isSameAlarm(one));
      return known;
    }
    if (action !== AlarmAction.ACTIVATE || alarm === AlarmType.NONE) return [];
    if (known.length > 0) return known;
    const raised = { memberId, alarm };
    this.#alarms = [...this.#alarms, raised];
    return [raised];
  }

  updateDamagedMembers({ damaged, repaired }: DamageReport): void {
    const all = new Set([...this.#damaged, ...damaged]);
    for (const id of repaired) all.delete(id);
    this.#damaged = [...all];
  }

  /** A report that arrives late does not replace a newer one. */
  recordBackup(mark: BackupMark): void {
    if (mark.revision === 0) this.#backup = undefined;
    else if (mark.revision >= (this.#backup?.revision ?? 0)) this.#backup = mark;
  }

  changeDowngrade({ action, version }: DowngradeRequest): void {
    this.#downgradeTarget = action === DowngradeAction.ENABLE ? version : "";
  }
}
