/**
 * Alarms that a program has raised. Before 3.6, etcd obeys only the most recently raised alarm, and
 * only until any alarm is cleared.
 */
import { AlarmAction, type AlarmRequest, type AlarmType } from "@sagong/kv/testing";

type Kind = (typeof AlarmType)[keyof typeof AlarmType];
type Change = Pick<AlarmRequest, "action" | "memberId" | "alarm">;

export class AlarmHistory {
  readonly #declared: Change[] = [];
  #heeded: number | undefined;

  /** Adds a change that both servers have accepted. */
  add(change: Change): void {
    const { action, memberId, alarm } = change;
    const wasOn = this.#isOn(alarm);
    const at = this.#declared.findIndex((one) => one.memberId === memberId && one.alarm === alarm);
    if (action === AlarmAction.ACTIVATE && at === -1) {
      this.#declared.push(change);
      if (!wasOn) this.#heeded = alarm;
    }
    if (action === AlarmAction.DEACTIVATE && at !== -1) {
      this.#declared.splice(at, 1);
      if (!this.#isOn(alarm)) this.#heeded = undefined;
    }
  }

  /** Whether etcd before 3.6 obeys an alarm. */
  get isHeeded(): boolean {
    return this.#heeded !== undefined;
  }

  /** Whether an alarm of this kind is active, but ignored by etcd before 3.6. */
  isIgnoredByOldEtcd(alarm: Kind): boolean {
    return this.#isOn(alarm) && this.#heeded !== alarm;
  }

  #isOn(alarm: number): boolean {
    return this.#declared.some((one) => one.alarm === alarm);
  }
}
