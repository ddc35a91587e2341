/**
 * Writes the scripts to the user's cache folder. Their folder is named after their content, so
 * shells with other options or other installations of Sagong do not disturb each other.
 */
import { createHash, randomUUID } from "node:crypto";
import { mkdirSync, realpathSync, renameSync, statSync, writeFileSync } from "node:fs";
import { dirname, isAbsolute, join } from "node:path";
import { homeFolder } from "@sagong/base/real";
import type { Io } from "@sagong/base/terminal";
import type { EnvtestSettings } from "./envtest-settings.ts";
import { scriptTexts } from "./script-texts.ts";

const OWNER_ONLY = 0o700;
const [GROUP_WRITES, OTHERS_WRITE, STICKY] = [0o020, 0o002, 0o1000];

/** Returns the folder of the scripts. Throws if another user could replace them. */
export function installScripts(
  settings: EnvtestSettings,
  { env, program }: Pick<Io, "env" | "program">,
): string {
  const scripts = scriptTexts(settings, program);
  const id = createHash("sha256").update(JSON.stringify(scripts)).digest("hex").slice(0, 16);
  const { XDG_CACHE_HOME: cache = "" } = env;
  const base = isAbsolute(cache) ? cache : join(homeFolder(env), ".cache");
  const wanted = join(base, "sagong", "envtest", id);
  mkdirSync(wanted, { recursive: true, mode: OWNER_ONLY });
  const folder = realpathSync(wanted);
  const open = findOpenFolder(folder);
  if (open !== undefined) {
    throw new Error(
      `Cannot keep programs in ${folder}: other users can write to ${open}. Set XDG_CACHE_HOME to a folder of your own`,
    );
  }
  for (const [name, text] of Object.entries(scripts)) {
    // A test in another shell may start the script at this moment.
    const part = join(folder, `${name}.${randomUUID()}`);
    writeFileSync(part, text, { mode: OWNER_ONLY, flag: "wx" });
    renameSync(part, join(folder, name));
  }
  return folder;
}

/** Finds a folder at or above `path` in which another user than root can replace our files. */
function findOpenFolder(path: string): string | undefined {
  const { uid, gid, mode } = statSync(path);
  // Many systems give each user a group with the same number, and let that group write.
  const writers = gid === process.getuid?.() ? OTHERS_WRITE : OTHERS_WRITE | GROUP_WRITES;
  const isShared = (mode & writers) !== 0 && (mode & STICKY) === 0;
  if (isShared || (uid !== 0 && uid !== process.getuid?.())) return path;
  return dirname(path) === path ? undefined : findOpenFolder(dirname(path));
}
