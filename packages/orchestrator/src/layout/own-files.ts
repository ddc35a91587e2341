/**
 * Distinguishes Sagong's files in a data folder from the user's files. The user may have chosen an
 * existing folder, such as a project folder. All code that deletes a data folder uses this module.
 */
import {
  chmodSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmdirSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { ClusterError } from "./options.ts";
import { removeFolder } from "./remove-folder.ts";

/**
 * `cluster`: created by `sagong start`. `machine`: belongs to a control plane
 * machine. `node`: created by `sagong join`.
 */
export type FolderKind = "cluster" | "machine" | "node";

const RECORDS = /^(?:cluster|container|membership)\.json$/;
const OF_CLUSTER = String.raw`cluster\.json|lock(?:\.\d+|\.record|\.start|\.takeover)*|env|kubeconfig|pki|log|store-\d+(?:\.restored|\.before-restore(?:-\d+)?)?(?:\.restoring)?`;
const OF_PROTECTION = String.raw`(?:protection|peers)\.json(?:\.part)?`;
const OWN_NAMES: Readonly<Record<FolderKind, RegExp>> = {
  cluster: fileNamePattern(
    String.raw`${OF_CLUSTER}|${OF_PROTECTION}|container\.json|node-\d+|dev-projects`,
  ),
  machine: fileNamePattern(
    String.raw`${OF_CLUSTER}|${OF_PROTECTION}|node|backups|metrics\.prom|servers\.json|snapshot\.db`,
  ),
  node: fileNamePattern(
    String.raw`${OF_PROTECTION}|(?:membership|servers|stopped-containers|routes|devices|csi-volumes)\.json|lock(?:\.\d+|\.takeover)*|kubeconfig|serving\.(?:crt|key)|` +
      "cni|runtime|pods|logs|images|volumes|plugins|plugins_registry|device-plugins|pod-check",
  ),
};
/**
 * Common file names that a user's files may also have, mapped to the content that Sagong writes.
 */
const OWN_TEXTS: ReadonlyMap<string, string> = new Map([
  [".gitignore", "*\n"],
  ["package.json", "{}\n"],
]);
/**
 * Folders that tools add. Projects often have folders with these names, so Sagong marks
 * its own with `MARK`.
 */
const MARKED: readonly string[] = ["dev", "volumes"];
const MARK = ".made-by-sagong";
/**
 * File that lists the user's entries, one per line. A listed entry is the user's, whatever its
 * name.
 */
const FOREIGN_LIST = ".sagong-keeps";
/** macOS creates this file in every folder that is opened in Finder. */
const FINDER = ".DS_Store";

function fileNamePattern(pattern: string): RegExp {
  return new RegExp(String.raw`^(?:${pattern})(?:(?:\.\d+)?\.tmp)?$`);
}

/** Returns the names in a data folder that Sagong made. */
export function listOwnEntries(dataDir: string, kind: FolderKind): readonly string[] {
  const listed = readUserFileList(dataDir);
  const all = readdirSync(dataDir);
  const isOwn = (name: string): boolean =>
    name === FOREIGN_LIST ||
    (!listed.includes(name) && (OWN_NAMES[kind].test(name) || hasExpectedContent(dataDir, name)));
  const others = all.filter((name) => !isOwn(name));
  // Earlier versions wrote no mark. An unmarked folder counts as Sagong's if there is no sign of
  // user files.
  const isAlone = others.every(
    (name) => name === FINDER || (MARKED.includes(name) && !listed.includes(name)),
  );
  const isMarked = (name: string): boolean =>
    MARKED.includes(name) && existsSync(join(dataDir, name, MARK));
  return all.filter((name) => isOwn(name) || (kind === "cluster" && (isAlone || isMarked(name))));
}

/**
 * Deletes Sagong's files, and then the folder if it is empty. Returns the names of the remaining
 * entries.
 */
export function removeOwnFiles(dataDir: string, kind: FolderKind): readonly string[] {
  const own = listOwnEntries(dataDir, kind);
  const kept = readdirSync(dataDir).filter((name) => !own.includes(name));
  // The record is deleted last, so that an interrupted deletion can be repeated.
  const isLast = (name: string): boolean => RECORDS.test(name) || name === FOREIGN_LIST;
  for (const name of own.toSorted((a, b) => Number(isLast(a)) - Number(isLast(b))))
    removeFolder(join(dataDir, name));
  const stats = lstatSync(dataDir);
  const isFixed =
    stats.isSymbolicLink() ||
    stats.dev !== lstatSync(join(dataDir, "..")).dev || // A mount point.
    realpathSync(dataDir) === realpathSync(".");
  if (kept.length === 0 && !isFixed) rmdirSync(dataDir);
  return kept;
}

/**
 * Records all current entries of the folder as the user's. A new cluster can then be created next
 * to them.
 */
export function recordUserFiles(dataDir: string): void {
  const present = existsSync(dataDir) ? readdirSync(dataDir) : [];
  if (present.length === 0 || present.includes(FOREIGN_LIST)) return;
  const foreign = present.filter((name) => !hasExpectedContent(dataDir, name));
  if (foreign.length > 0) writeFileSync(join(dataDir, FOREIGN_LIST), `${foreign.join("\n")}\n`);
}

/** Returns the entries that prevent a new cluster from using the folder. */
export function listUnexpectedEntries(dataDir: string): readonly string[] {
  const expected = new Set([".gitignore", FOREIGN_LIST, ...readUserFileList(dataDir)]);
  return existsSync(dataDir) ? readdirSync(dataDir).filter((name) => !expected.has(name)) : [];
}

/**
 * Creates a tool's folder if it is missing. Returns false if the folder belongs to the user.
 */
export function claimToolFolder(dataDir: string, name: string): boolean {
  const folder = join(dataDir, name);
  if (existsSync(folder) && !listOwnEntries(dataDir, "cluster").includes(name)) return false;
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, MARK), "");
  closeToolFolders(dataDir);
  return true;
}

/** Keeps other accounts out of volumes and staged files, whose modes the containers choose. */
export function closeToolFolders(dataDir: string): void {
  for (const name of MARKED)
    if (existsSync(join(dataDir, name, MARK))) chmodSync(join(dataDir, name), 0o700);
}

/**
 * Empties one project's part of a tool's folder, except for the entries in `kept`. Throws
 * `ClusterError` if the folder belongs to the user.
 */
export function emptyToolFolder(
  dataDir: string,
  name: string,
  project: string,
  kept: readonly string[] = [],
): void {
  const folder = join(dataDir, name);
  if (!claimToolFolder(dataDir, name)) {
    throw new ClusterError(
      `Cannot use ${folder}: Sagong needs this name for its own files; move the folder away, or choose another --data-dir`,
    );
  }
  const part = join(folder, project);
  for (const entry of existsSync(part) ? readdirSync(part) : [])
    if (!kept.includes(entry)) removeFolder(join(part, entry));
}

function hasExpectedContent(dataDir: string, name: string): boolean {
  const [path, text] = [join(dataDir, name), OWN_TEXTS.get(name)];
  return text !== undefined && lstatSync(path).isFile() && readFileSync(path, "utf8") === text;
}

function readUserFileList(dataDir: string): readonly string[] {
  const path = join(dataDir, FOREIGN_LIST);
  return existsSync(path) ? readFileSync(path, "utf8").split("\n") : [];
}
