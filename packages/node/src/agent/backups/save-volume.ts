/** Makes one backup of a volume: the dump hook first, then restic. */
import { rmSync, statSync } from "node:fs";
import { basename } from "node:path";
import type { SavedClaim } from "@sagong/api/extensions";
import type { Pod } from "@sagong/api/gen/core-v1";
import { folderIdentity } from "../storage/volume-files.js";
import { type ClaimRepository, DUMP_SUFFIX } from "./claim-repository.js";
import { type HookDependencies, runHook } from "./run-hook.js";

/** A claim that is backed up, and the pod that asks for it. */
export interface ClaimUser extends SavedClaim {
  readonly pod: Pod;
}

export interface SavedVolume {
  readonly user: ClaimUser;
  readonly claimUid: string;
  readonly folder: string;
  readonly isScheduled: boolean;
}

/** Returns the id of the new snapshot. */
export async function saveVolume(
  repository: Pick<ClaimRepository, "save">,
  { user: { pod, dump, restore }, claimUid, folder, isScheduled }: SavedVolume,
  dependencies: HookDependencies,
): Promise<string> {
  const file = folder + DUMP_SUFFIX;
  try {
    if (dump !== undefined) await runHook({ pod, kind: "dump", hook: dump, file }, dependencies);
    const hasDump = dump !== undefined && statSync(file).size > 0;
    if (restore !== undefined && !hasDump)
      throw new Error(
        `pod ${pod.metadata.name} has a restore hook but no dump: expected a dump hook that writes to its standard output`,
      );
    const snapshot = { claimUid, folderId: folderIdentity(folder), hasDump, isScheduled };
    return await repository.save(basename(folder), snapshot);
  } finally {
    rmSync(file, { force: true });
  }
}
