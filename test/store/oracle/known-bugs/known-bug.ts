/** The type of a known bug, and answers that several kinds of known bugs match. */
import type { AlarmHistory } from "../alarm-history.ts";
import type { RequestStep } from "../step.ts";

export interface AnsweredStep {
  /** The step that was answered; undefined for the events of watches and for whole states. */
  readonly step: RequestStep | undefined;
  readonly ours: unknown;
  readonly theirs: unknown;
  /** Added to the revisions of the step (see `PRESENT_REVISION`). Default: 0. */
  readonly shift?: number;
  /** Alarms that the program has raised so far. Default: none. */
  readonly alarms?: AlarmHistory | undefined;
}

export interface KnownBug {
  readonly name: string;
  /** The first minor release of etcd 3 with the bug. Default: the oldest. */
  readonly beginsIn?: number;
  /** The first minor release of etcd 3 without the bug. */
  readonly goneIn: number;
  /** Whether the servers may have different states afterwards. Default: only the answers differ. */
  readonly endsProgram?: true;
  readonly isMet: (answered: AnsweredStep) => boolean;
}

export const DENIED = "7 etcdserver: permission denied";
export const COMPACTED = "11 etcdserver: mvcc: required revision has been compacted";
export const NO_USER = "3 etcdserver: user name is empty";
