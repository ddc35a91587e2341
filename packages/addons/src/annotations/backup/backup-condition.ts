/**
 * The state of a claim's backups, as two conditions of the claim. Their `lastProbeTime` is the time
 * of the last complete backup, and of the next one. Readers thus see an overdue backup even if the
 * node is gone. Pure.
 */
import type {
  PersistentVolumeClaim,
  PersistentVolumeClaimCondition,
  Pod,
} from "@sagong/api/gen/core-v1";
import { timeText } from "@sagong/api/meta";

export const BACKUP_CONDITION = "sagong.dev/BackedUp";
const DUE_CONDITION = "sagong.dev/BackupScheduled";
/** A backup is overdue if it is not complete this long after its scheduled time. */
export const BACKUP_GRACE_MS = 7_200_000;
/** The reason of a pod's condition `Ready`, until its restore hook has read the dump. */
export const LOADING_DUMP = "LoadingDump";

const STATUS_BY_REASON = {
  Scheduled: "Unknown",
  Saved: "True",
  BackupFailed: "False",
  FilesMissing: "False",
  LoadingDump: "Unknown",
  LoadFailed: "False",
} as const;

export interface BackupState {
  readonly reason: keyof typeof STATUS_BY_REASON;
  readonly detail: string;
  readonly savedAtMs?: number | undefined;
  readonly dueAtMs?: number | undefined;
}

/** Returns the conditions with those of the state, and without those of an earlier state. */
export function withBackupConditions(
  { reason, detail, savedAtMs, dueAtMs }: BackupState,
  conditions: readonly PersistentVolumeClaimCondition[] = [],
): readonly PersistentVolumeClaimCondition[] {
  const all = conditions.filter(({ type }) => type !== BACKUP_CONDITION && type !== DUE_CONDITION);
  all.push({
    type: BACKUP_CONDITION,
    status: STATUS_BY_REASON[reason],
    reason,
    message: detail,
    ...(savedAtMs === undefined ? {} : { lastProbeTime: timeText(savedAtMs) }),
  });
  if (dueAtMs === undefined) return all;
  const lastProbeTime = timeText(dueAtMs);
  const message = `next backup at ${lastProbeTime}`;
  return [...all, { type: DUE_CONDITION, status: "True", message, lastProbeTime }];
}

/** Undefined if no node has reported on the claim's backups. */
export function backupStateOf({ status }: PersistentVolumeClaim): BackupState | undefined {
  const condition = status?.conditions?.find(({ type }) => type === BACKUP_CONDITION);
  const { reason = "", message = "", lastProbeTime } = condition ?? {};
  if (!isReason(reason)) return undefined;
  const due = status?.conditions?.find(({ type }) => type === DUE_CONDITION)?.lastProbeTime;
  return {
    reason,
    detail: message,
    savedAtMs: lastProbeTime ? Date.parse(lastProbeTime) : undefined,
    dueAtMs: due ? Date.parse(due) : undefined,
  };
}

export function isLoadingDump({ status }: Pod): boolean {
  return status?.conditions?.some(({ reason }) => reason === LOADING_DUMP) ?? false;
}

function isReason(text: string): text is BackupState["reason"] {
  return Object.hasOwn(STATUS_BY_REASON, text);
}
