import { accessSync, constants } from "node:fs";
import { dirname, join } from "node:path";
import { hasCode } from "@sagong/base";
import { homeFolder, readIdMaps } from "@sagong/base/real";

type Environment = Readonly<Record<string, string | undefined>>;

/**
 * The default store. Root uses one folder for the whole machine, as Docker does. Other users,
 * including root in a user namespace, have their own folder (XDG base directories).
 */
export function defaultStoreFolder(env: Environment): string {
  if (process.getuid?.() === 0 && !readIdMaps()) return "/var/lib/sagong/images";
  return join(env["XDG_DATA_HOME"] || join(homeFolder(env), ".local/share"), "sagong/images");
}

/** The default store, or a folder in the node's `dataDir` if this user cannot write there. */
export function nodeStoreFolder(env: Environment, dataDir: string): string {
  const shared = defaultStoreFolder(env);
  return canWriteOrCreate(shared) ? shared : join(dataDir, "images");
}

function canWriteOrCreate(folder: string): boolean {
  try {
    accessSync(folder, constants.W_OK);
    return true;
  } catch (error) {
    const parent = dirname(folder);
    return hasCode(error, "ENOENT") && parent !== folder && canWriteOrCreate(parent);
  }
}
