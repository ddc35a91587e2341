/**
 * Annotations that make a node save the claims of a pod. They belong to the pod, because a hook runs
 * in its container, and because the claim templates of a StatefulSet cannot change. Pure.
 */
import { limitJsonDepth } from "@sagong/base";
import type { Node, Pod } from "../../gen/core-v1.js";

/** Names the Secret with the repository, the schedule and the credentials. */
export const BACKUP = "sagong.dev/backup";
/** A value of `BACKUP` that no Secret can have as its name. The node only loads a restored dump. */
export const RESTORE_ONLY = "-";
/** A command that runs in the first container before a backup. Its output is saved as the dump. */
export const BACKUP_DUMP = "sagong.dev/backup-dump";
/** A command that reads the dump from its input, in a container with an empty volume. */
export const BACKUP_RESTORE = "sagong.dev/backup-restore";
/** A Node annotation: the folders that may be repositories, separated by commas. */
export const BACKUP_FOLDERS = "sagong.dev/backup-folders";
/** A label of a scratch Namespace: the namespace whose backups it holds. */
export const REHEARSAL_OF = "sagong.dev/rehearsal-of";

export interface SavedClaim {
  readonly claimName: string;
  /** Name of the volume in the pod. */
  readonly volumeName: string;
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

export function allowedBackupFolders(node: Node | undefined): readonly string[] {
  return (node?.metadata.annotations?.[BACKUP_FOLDERS] ?? "")
    .split(",")
    .map((folder) => folder.trim().replace(/(?<=.)\/$/, ""))
    .filter((folder) => folder !== "");
}
