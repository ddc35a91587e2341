/** Explains the state of a bound claim's backups. Pure. */
import {
  BACKUP_CONDITION,
  BACKUP_GRACE_MS,
  backupStateOf,
  savedClaimsOf,
  savedIdleClaim,
} from "@sagong/addons/annotations";
import { PODS, type Stored } from "@sagong/api";
import type { PersistentVolumeClaim } from "@sagong/api/gen/core-v1";
import { type Answer, healthyAnswer, nameOf, problemAnswer, withNamespace } from "../answer.ts";
import type { Facts } from "../facts.ts";
import { agoText } from "../moment-text.ts";

/** `text` describes the claim without its backups. */
export function withBackupState(
  facts: Facts,
  claim: Stored<PersistentVolumeClaim>,
  text: string,
): Answer {
  const about = nameOf("persistentvolumeclaim", claim);
  const { name, namespace } = claim.metadata;
  const state = backupStateOf(claim);
  // The condition stays when the last pod no longer asks for backups.
  const isWanted = (): boolean =>
    savedIdleClaim(claim) !== undefined ||
    (facts.list(PODS, namespace) ?? [])
      .flatMap(savedClaimsOf)
      .some(({ claimName }) => claimName === name);
  if (!state || !isWanted()) return healthyAnswer(about, text);
  const { reason, detail, savedAtMs, dueAtMs = Number.POSITIVE_INFINITY } = state;
  const last =
    savedAtMs === undefined
      ? "it has no backup yet"
      : `its last backup was made ${agoText(facts.nowMs - savedAtMs)}`;
  const field = `status.conditions[type=${BACKUP_CONDITION}]`;
  const now = `sagong backup now ${withNamespace(name, claim)}`;
  const restore = `sagong backup restore ${withNamespace(name, claim)}`;
  if (reason === "FilesMissing") {
    const empty = `sagong backup start-empty ${withNamespace(name, claim)}`;
    const help = [`restore the last backup: ${restore}`, `if the files are lost: ${empty}`];
    const more = { field, evidence: [detail], help };
    return problemAnswer(
      about,
      `gets no pod and no backup until its files are back; ${last}`,
      more,
    );
  }
  if (reason === "LoadingDump")
    return problemAnswer(about, "waits until its pod has loaded the restored dump", { field });
  if (reason === "LoadFailed") {
    const help = [`repair the restore hook, or take the backup's files: ${restore} --files`];
    const more = { field, evidence: [detail], help };
    return problemAnswer(about, "has a restored dump that its pod cannot load", more);
  }
  if (reason === "BackupFailed") {
    const more = { field, evidence: [detail], help: [`remove the cause, then: ${now}`] };
    return problemAnswer(about, `has a failed backup; ${last}`, more);
  }
  if (facts.nowMs - dueAtMs <= BACKUP_GRACE_MS) return healthyAnswer(about, `${text}; ${last}`);
  return problemAnswer(
    about,
    `has a backup that was due ${agoText(facts.nowMs - dueAtMs)}; ${last}`,
    {
      field,
      help: [
        `check that its pod and its node are ready, then: ${now}`,
        `if the server is lost: ${restore}`,
      ],
    },
  );
}
