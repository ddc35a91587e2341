/**
 * Publishes this member's NOSPACE alarm to all members through the log, according to its quota. So
 * `etcdctl alarm list` shows the alarm on every member, and no member accepts writes that a full
 * member would have to store. Alarms of other members remain until those members or an operator
 * disarm them. A member that was removed or stays down cannot do that, so the leader does it.
 *
 * A full disk affects only one machine. Its alarm is not published as long as the other members
 * with space form a majority, so that they keep accepting writes.
 */
import { type Clock, errorText, type Logger } from "@sagong/base";
import type { AlarmsAndDowngrade } from "../apply/alarms-and-downgrade.ts";
import type { Membership } from "../cluster/membership.ts";
import { AlarmAction, type AlarmRequest, AlarmType } from "../gen/rpc.ts";
import type { Quota } from "./space-quota.ts";

interface SpaceAlarmOptions {
  readonly memberId: bigint;
  readonly quota: Pick<Quota, "isAlarmed" | "isAlarmedByDisk" | "disarm" | "setAlarmOfAll">;
  /** Never rejects. */
  readonly othersHaveSpace: () => Promise<boolean>;
  readonly declarations: Pick<AlarmsAndDowngrade, "alarms">;
  readonly membership: Pick<Membership, "isRemoved">;
  /** Whether `id` is a peer that cannot be reached. */
  readonly isDown: (id: bigint) => boolean;
  readonly isLeader: () => boolean;
  /** Proposes the alarm change to the log. */
  readonly change: (request: AlarmRequest) => Promise<unknown>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * The alarm of a member is disarmed after it has been down for this time. An ordinary restart is
 * shorter.
 */
const DOWN_MS = 20_000;

export class SpaceAlarmPublisher {
  readonly #options: SpaceAlarmOptions;
  #seen: AlarmsAndDowngrade["alarms"] = [];
  /** The time when each member with an active alarm went down. Only the leader tracks this. */
  #downSinceMs = new Map<bigint, number>();
  #isDeclared = false;
  #isPublishing = false;
  #isAsking = false;
  #othersHaveSpace = false;
  #isClosed = false;

  constructor(options: SpaceAlarmOptions) {
    this.#options = options;
  }

  /** Whether this member rejects writes that its peers still accept. */
  get isFullAlone(): boolean {
    return this.#options.quota.isAlarmedByDisk && this.#othersHaveSpace;
  }

  /** Called after each applied batch. If no alarm has changed, this costs only one comparison. */
  onApplied(): void {
    const { alarms } = this.#options.declarations;
    if (alarms === this.#seen) return;
    this.#seen = alarms;
    const { memberId, quota } = this.#options;
    const full = alarms.filter(({ alarm }) => alarm === AlarmType.NOSPACE);
    const isDeclared = full.some((one) => one.memberId === memberId);
    // An operator has disarmed the alarm, so writes are accepted again.
    if (this.#isDeclared && !isDeclared && quota.isAlarmed) quota.disarm();
    this.#isDeclared = isDeclared;
    // The applier refuses requests during either alarm, and reports CORRUPT first, as etcd 3.6
    // does.
    const isDamaged = alarms.some(({ alarm }) => alarm === AlarmType.CORRUPT);
    quota.setAlarmOfAll(full.length > 0 && !isDamaged);
  }

  /**
   * Called after each measurement. Updates the published alarm to match the quota's state. The
   * leader also disarms the alarm of a member that is gone.
   */
  onMeasured(): void {
    if (this.#isClosed || this.#isAsking) return;
    if (this.#options.quota.isAlarmedByDisk) void this.#queryPeers();
    else this.#update();
  }

  async #queryPeers(): Promise<void> {
    this.#isAsking = true;
    this.#othersHaveSpace = await this.#options.othersHaveSpace();
    this.#isAsking = false;
    this.#update();
  }

  #update(): void {
    if (this.#isClosed || this.#isPublishing) return;
    const { memberId, quota } = this.#options;
    const isOn = quota.isAlarmed && !this.isFullAlone;
    if (isOn !== this.#isDeclared) {
      return this.#publish(isOn ? AlarmAction.ACTIVATE : AlarmAction.DEACTIVATE, memberId);
    }
    const gone = this.#findStaleAlarmMember();
    if (gone !== undefined) this.#publish(AlarmAction.DEACTIVATE, gone);
  }

  /**
   * Finds a member that has an alarm but was removed or stays down. If that member returns and is
   * still full, it raises the alarm again. An alarm whose id never belonged to a member was raised
   * by an operator, and stays until it is disarmed, as in etcd.
   */
  #findStaleAlarmMember(): bigint | undefined {
    const { declarations, membership, isLeader, isDown, clock } = this.#options;
    const full = declarations.alarms
      .filter(({ alarm }) => alarm === AlarmType.NOSPACE && isLeader())
      .map(({ memberId }) => memberId);
    const nowMs = clock.monotonicMs();
    this.#downSinceMs = new Map(
      full.filter(isDown).map((id) => [id, this.#downSinceMs.get(id) ?? nowMs]),
    );
    return full.find(
      (id) => membership.isRemoved(id) || nowMs - (this.#downSinceMs.get(id) ?? nowMs) >= DOWN_MS,
    );
  }

  #publish(action: number, memberId: bigint): void {
    const { change, logger } = this.#options;
    this.#isPublishing = true;
    change({ action, memberId, alarm: AlarmType.NOSPACE })
      .catch((error: unknown) => {
        if (this.#isClosed) return;
        // The next measurement repeats the request. Until then, this member refuses writes by
        // itself.
        logger.debug("failed to publish the alarm NOSPACE", { error: errorText(error) });
      })
      .finally(() => {
        this.#isPublishing = false;
      });
  }

  close(): void {
    this.#isClosed = true;
  }
}
