/** Lets the existing backups accept a release's RESTIC_PASSWORD, before the release changes anything. */
import { BACKUP, backupEntriesOf } from "@sagong/addons/annotations";
import { ifFound, type KubeObject, PERSISTENT_VOLUME_CLAIMS, SECRETS } from "@sagong/api";
import { CommandError, type Session } from "@sagong/client/session";
import { listPlannedClaims } from "./restore-first.ts";
import { homeOf, isLive } from "../backups/app-volumes.ts";
import { askNode, readAppState } from "../backups/node-requests.ts";

/** `earlier` has the objects of the kept releases. Rejects with `CommandError` if the repository of a volume would not accept the password. */
export async function addBackupKeys(
  session: Session,
  {
    objects,
    earlier,
  }: {
    readonly objects: readonly KubeObject[];
    readonly earlier: readonly (readonly KubeObject[])[];
  },
  say: (sentence: string) => void,
): Promise<void> {
  const { calls, namespace } = session;
  const bySecret = Map.groupBy(listPlannedClaims(objects), ({ secretName }) => secretName);
  for (const [name, planned] of bySecret) {
    const entries = planned[0]?.entries ?? {};
    const live = await ifFound(calls.get(SECRETS, { namespace, name }));
    const inUse = live ? backupEntriesOf(live) : {};
    // A new repository must not get a password that may have leaked.
    if (addressOf(inUse) !== addressOf(entries)) continue;
    const known = [inUse, ...earlier.flatMap(listPlannedClaims).map((one) => one.entries)];
    const oldPasswords = [
      ...new Set(known.filter((one) => addressOf(one) === addressOf(entries)).map(passwordOf)),
    ];
    if (oldPasswords.every((one) => one === passwordOf(entries))) continue;
    const isChanged = passwordOf(inUse) !== passwordOf(entries);
    const { items } = await calls.list(PERSISTENT_VOLUME_CLAIMS, { namespace });
    const saved = items
      .filter(({ metadata }) => metadata.annotations?.[BACKUP] === name)
      .map(({ metadata }) => metadata.name);
    // A new volume may find the backups of a deleted one, from before a change.
    const added = planned.map(({ claimName }) => claimName).filter((one) => !saved.includes(one));
    const claims = isChanged ? [...saved, ...added] : added;
    if (claims.length === 0) continue;
    const app = await readAppState(session);
    for (const claim of claims) {
      const home = homeOf(app, claim);
      const node = isLive(app, home) ? home : app.liveNodes[0]?.metadata.name;
      say(`Adding RESTIC_PASSWORD to the backups of ${claim}`);
      try {
        if (node === undefined) throw new CommandError("no node answers");
        await askNode(session, node, {
          action: "add-key",
          namespace,
          claim,
          entries,
          oldPasswords,
        });
      } catch (error) {
        if (!(error instanceof CommandError)) throw error;
        throw new CommandError(
          `the backups do not accept this RESTIC_PASSWORD: ${error.message}. Nothing was released. Remove the cause, keep the old password, or choose a new repository`,
        );
      }
    }
  }
}

function addressOf(entries: Readonly<Record<string, string>>): string | undefined {
  return entries["repository"]?.replace(/\/$/, "");
}

function passwordOf(entries: Readonly<Record<string, string>>): string {
  return entries["RESTIC_PASSWORD"] ?? "";
}
