/**
 * A volume's folder with files that the agent writes: config maps, secrets, the downward API. A
 * change replaces the link `..data` in a single step, as in the kubelet's AtomicWriter, so that a
 * reader never sees a partial update. Unchanged volumes are not written, so that programs that
 * watch them are not woken.
 *
 *   ..data ▶ ..a1b2c3/     key ▶ ..data/key
 */
import {
  chmodSync,
  chownSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join, relative } from "node:path";
import { removeTreeSync } from "@sagong/base/real";
import { makePublicFolder } from "../../folder-access.ts";
import { applyFsGroup, groupMode } from "./fs-group.ts";

export interface FileOwner {
  readonly uid: number;
  readonly gid: number;
}

export interface DataFile {
  readonly data: Buffer;
  readonly mode: number;
  /** User that owns this file. Default: the owner of the volume's other files. */
  readonly uid?: number | undefined;
}

/** Keyed by the path inside the volume. */
export type DataFiles = ReadonlyMap<string, DataFile>;

const CURRENT = "..data";

/** Makes the folder contain exactly `files`. If `fsGroup` is set, that group can read the files. */
export function writeDataFolder(
  dir: string,
  files: DataFiles,
  fsGroup: number | undefined,
  owner?: FileOwner,
): void {
  makePublicFolder(dir);
  const current = join(dir, CURRENT);
  const old = existsSync(current) ? join(dir, readlinkSync(current)) : undefined;
  if (old !== undefined && isUpToDate(old, files, fsGroup, owner)) return;
  const next = mkdtempSync(`${dir}/..`);
  chmodSync(next, 0o755); // mkdtemp creates a folder that only its owner can use.
  for (const [path, { data, mode, uid }] of files) {
    makePublicFolder(dirname(join(next, path)));
    writeFileSync(join(next, path), data, { mode: 0o600 });
    if (owner) chownSync(join(next, path), owner.uid, owner.gid);
    if (uid !== undefined) chownSync(join(next, path), uid, -1);
    chmodSync(join(next, path), mode); // The umask would restrict the mode of a new file.
  }
  if (fsGroup !== undefined) applyFsGroup(next, { group: fsGroup, isReadOnly: true });
  rmSync(`${current}_tmp`, { force: true });
  symlinkSync(relative(dir, next), `${current}_tmp`);
  renameSync(`${current}_tmp`, current);
  linkKeys(dir, new Set([...files.keys()].map((path) => path.split("/")[0] ?? path)));
  if (old !== undefined) removeTreeSync(old);
}

function isUpToDate(
  folder: string,
  files: DataFiles,
  fsGroup: number | undefined,
  owner: FileOwner | undefined,
): boolean {
  const present = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter(
    (path) => !statSync(join(folder, path)).isDirectory(),
  );
  return (
    present.length === files.size &&
    present.every((path) => {
      const wanted = files.get(path);
      if (!wanted?.data.equals(readFileSync(join(folder, path)))) return false;
      const { mode, uid, gid } = statSync(join(folder, path));
      if (uid !== (wanted.uid ?? owner?.uid ?? uid)) return false;
      if (owner && gid !== (fsGroup ?? owner.gid)) return false;
      if (fsGroup === undefined) return (mode & 0o7777) === wanted.mode;
      const groupReadable = groupMode(wanted.mode, { isReadOnly: true });
      return gid === fsGroup && (mode & 0o7777) === groupReadable;
    })
  );
}

/** Creates a link for each key at the top of the volume, and removes outdated links. */
function linkKeys(dir: string, names: ReadonlySet<string>): void {
  const links = readdirSync(dir).filter((name) => !name.startsWith(".."));
  for (const name of links) if (!names.has(name)) rmSync(join(dir, name), { force: true });
  for (const name of names) {
    if (!links.includes(name)) symlinkSync(join(CURRENT, name), join(dir, name));
  }
}
