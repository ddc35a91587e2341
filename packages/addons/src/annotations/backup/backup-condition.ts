/**
 * The state of a claim's backups, as a condition of the claim. `lastProbeTime` is the time of the
 * last complete backup. The message ends with the time of the next one, so that readers see an
 * overdue backup even if the node is gone. Pure.
 */
import type {
  PersistentVolumeClaim,
  PersistentVolumeClaimCondition,
  Pod,
} from "@sagong/api/gen/core-v1";
import { timeText } from "@sagong/api/meta";

export const BACKUP_CONDITION = "sagong.dev/BackedUp";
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

const DUE = /; next backup at (\S+)$/;

export function backupCondition(state: BackupState): PersistentVolumeClaimCondition {
  const { reason, detail, savedAtMs, dueAtMs } = state;
  return {
    type: BACKUP_CONDITION,
    status: STATUS_BY_REASON[reason],
    reason,
    message: dueAtMs === undefined ? detail : `${detail}; next backup at ${timeText(dueAtMs)}`,
    ...(savedAtMs === undefined ? {} : { lastProbeTime: timeText(savedAtMs) }),
  };
}

/** Undefined if no node has reported on the claim's backups. */
export function backupStateOf({ status }: PersistentVolumeClaim): BackupState | undefined {
  const condition = status?.conditions?.find(({ type }) => type === BACKUP_CONDITION);
  const { reason = "", message = "", lastProbeTime } = condition ?? {};
  if (!isReason(reason)) return undefined;
  const due = DUE.exec(message)?.[1];
  return {
    reason,
    detail: message.replace(DUE, ""),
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
