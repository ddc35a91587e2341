/**
 * Annotations that make a node save the claims of a pod. They belong to the pod, because a hook runs
 * in its container, and because the claim templates of a StatefulSet cannot change. A controller
 * copies `BACKUP` and `BACKUP_RESTORE` to the claim, for the times when it has no pod. Pure.
 */
import type { PersistentVolumeClaim, Pod } from "@sagong/api/gen/core-v1";
import { limitJsonDepth, parseDurationMs } from "@sagong/base";

/** Names the Secret with the repository, the schedule and the credentials. */
export const BACKUP = "sagong.dev/backup";
/** A value of `BACKUP` that no Secret can have as its name. The node only loads a restored dump. */
export const RESTORE_ONLY = "-";
/** A command that runs in the first container before a backup. Its output is saved as the dump. */
export const BACKUP_DUMP = "sagong.dev/backup-dump";
/** A command that reads the dump from its input, in a container with an empty volume. */
export const BACKUP_RESTORE = "sagong.dev/backup-restore";
/** The longest pause of a volume's writers, or `false` for backups that are not from one moment. */
export const BACKUP_PAUSE = "sagong.dev/backup-pause";
/** A label of a scratch Namespace: the namespace whose backups it holds. */
export const REHEARSAL_OF = "sagong.dev/rehearsal-of";

const PAUSE_MS_MAX = 3_600_000;

export interface SavedClaim {
  readonly claimName: string;
  /** Name of the volume in the pod. Undefined without a pod. */
  readonly volumeName?: string;
  readonly secretName: string;
  /** The hooks as written. Only the first claim that the first container mounts has hooks. */
  readonly dump?: string | undefined;
  readonly restore?: string | undefined;
}

/** The claims of the pod that are backed up. */
export function savedClaimsOf({ metadata: { annotations }, spec }: Pod): readonly SavedClaim[] {
  const secretName = annotations?.[BACKUP];
  if (!secretName) return [];
  const claims = (spec?.volumes ?? []).flatMap(({ name, persistentVolumeClaim: source }) =>
    source ? { claimName: source.claimName, volumeName: name, secretName } : [],
  );
  const first = spec?.containers[0]?.volumeMounts?.find(({ name }) =>
    claims.some(({ volumeName }) => volumeName === name),
  );
  const hooks = { dump: annotations[BACKUP_DUMP], restore: annotations[BACKUP_RESTORE] };
  return claims.map((claim) => (claim.volumeName === first?.name ? { ...claim, ...hooks } : claim));
}

/** The backups of a claim that no pod uses, such as that of a stopped service or a scheduled job. */
export function savedIdleClaim({
  metadata,
  status,
}: PersistentVolumeClaim): SavedClaim | undefined {
  const { name: claimName = "", annotations = {} } = metadata;
  const secretName = annotations[BACKUP];
  const isIdle = status?.conditions?.some((one) => one.type === "Unused" && one.status === "True");
  if (!secretName || !isIdle || metadata.deletionTimestamp) return undefined;
  return { claimName, secretName, restore: annotations[BACKUP_RESTORE] };
}

/** Returns milliseconds, or false. Throws for an invalid value of `BACKUP_PAUSE`. */
export function parseBackupPause(text: string): number | false {
  if (text === "false") return false;
  const ms = parseDurationMs(text) ?? 0;
  if (ms > 0 && ms <= PAUSE_MS_MAX) return ms;
  throw new Error(`${JSON.stringify(text)} is invalid, expected false, or a pause of up to 1h`);
}

/** Returns the words of a hook: a JSON list, or a line for `sh`. Throws for an invalid list. */
export function parseBackupHook(text: string): readonly string[] {
  if (!/^\[\s*["\]]/.test(text)) return ["sh", "-c", text];
  const invalid = `${JSON.stringify(text)} is invalid, expected a shell command or a JSON list of words`;
  let words: readonly unknown[];
  try {
    words = JSON.parse(limitJsonDepth(text)) as readonly unknown[]; // JSON that begins with a bracket is a list.
  } catch (cause) {
    throw new Error(invalid, { cause });
  }
  if (words.length > 0 && words.every((word) => typeof word === "string")) return words;
  throw new Error(invalid);
}
