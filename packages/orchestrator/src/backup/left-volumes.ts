/** Tells the user about the files of volumes that a restored cluster lacks. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { type FilledFolder, listFilledFolders } from "@sagong/node/left-folders";

/** The volume folders with files, of all nodes in a cluster's folder. */
export function listClusterFolders(dataDir: string): readonly FilledFolder[] {
  return readdirSync(dataDir)
    .filter((name) => /^node(?:-\d+)?$/.test(name))
    .flatMap((name) => listFilledFolders(join(dataDir, name)));
}

/** The text has no full stop at its end. */
export function describeLeftFolder({ path, claim }: FilledFolder): string {
  return claim === undefined
    ? `${path} has files of an unknown claim, and the cluster has no volume for them. Copy what you need into a claim, and delete the folder`
    : `${path} has files of the claim ${claim}, but the cluster has no volume for them. If the claim and its pod are missing, create them again. If the pod waits, sagong why shows how to give it the files. If you do not need them, delete the folder`;
}
