/**
 * Unpacks a layer's archive into a folder, either on top of the lower layers or as a separate
 * folder for overlayfs. Archives are untrusted:
 *
 * I1. Nothing is written outside the folder: `RootFolder` resolves names, and files are always
 *     created, never opened through a link.
 * I2. The budget is charged before anything is written.
 * I3. Operations that only root may do (owners, devices) are skipped for other users, and counted.
 */
import {
  chmodSync,
  closeSync,
  fchmodSync,
  fchownSync,
  futimesSync,
  lchownSync,
  linkSync,
  lstatSync,
  lutimesSync,
  mkdirSync,
  openSync,
  readdirSync,
  readlinkSync,
  rmSync,
  type Stats,
  symlinkSync,
  utimesSync,
} from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { hasCode } from "@sagong/base";
import { writeAll } from "@sagong/base/real";
import { ImageError } from "../image-error.ts";
import { decodeFileName, diskPath } from "../tar/file-name.ts";
import { readTar, type TarEntry, type TarItem } from "../tar/read-tar.ts";
import type { UnpackBudget } from "./budget.ts";
import { partsOf, unpackError, RootFolder } from "./root-folder.ts";
import {
  type Attribute,
  makeSpecialFiles,
  setAttributes,
  type SpecialFile,
} from "./special-files.ts";

/** `apply`: delete the files that a layer removes. `overlay`: write markers for overlayfs instead. */
export type Whiteouts = "apply" | "overlay";

export interface UnpackOptions {
  readonly budget: UnpackBudget;
  readonly whiteouts: Whiteouts;
  /**
   * Folders of the lower layers, topmost first. Used when the layer is unpacked into its own
   * folder. If this layer has no entry for a parent folder, the lower layers supply its owner and
   * mode.
   */
  readonly lower?: readonly string[];
  /** Unpacks only this absolute path in the image, including its contents. Default: everything. */
  readonly within?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** Number of entries that differ from the layer because only root can create them correctly. */
export interface SkippedMetadata {
  readonly owners: number;
  readonly devices: number;
  readonly attributes: number;
}

const WHITEOUT = ".wh.";
const OPAQUE = ".wh..wh..opq";
const SETUID_AND_SETGID = 0o6000;
const OWNER_BITS = 0o700;

type FolderFacts = Pick<TarEntry, "uid" | "gid" | "mode" | "mtimeSeconds">;

export async function unpackLayer(
  archive: AsyncIterable<Uint8Array>,
  folder: string,
  options: UnpackOptions,
): Promise<SkippedMetadata> {
  const unpacking = new LayerUnpacker(folder, options);
  const within = partsOf(options.within ?? "");
  for await (const item of readTar(archive)) {
    options.signal?.throwIfAborted();
    if (within.length === 0 || affectsPath(item.entry.name, within)) await unpacking.add(item);
  }
  return unpacking.end();
}

/**
 * Whether an entry affects a path in the image. True if the entry is the path, is below it, is one
 * of its parent folders, or is a whiteout for any of these.
 */
function affectsPath(name: string, path: readonly string[]): boolean {
  const parts = partsOf(name);
  const last = parts.at(-1) ?? "";
  if (last.startsWith(WHITEOUT)) parts.pop();
  if (last.startsWith(WHITEOUT) && last !== OPAQUE) parts.push(last.slice(WHITEOUT.length));
  return parts.every((part, at) => at >= path.length || part === path[at]);
}

class LayerUnpacker {
  readonly #root: RootFolder;
  readonly #options: UnpackOptions;
  /**
   * Paths in this layer, including their parents. Whiteouts affect only the lower layers, never
   * these paths.
   */
  readonly #own = new Set<string>();
  /**
   * Times and modes are set at the end: adding files changes the times, and the modes may forbid
   * adding files.
   */
  readonly #folders = new Map<string, FolderFacts>();
  #special: (SpecialFile & { readonly entry: TarEntry })[] = [];
  #attributes: Attribute[] = [];
  /**
   * For overlayfs: paths removed from lower layers, and folders that hide the lower layers'
   * content.
   */
  readonly #hidden = new Set<string>();
  readonly #opaque = new Set<string>();
  readonly #left = { owners: 0, devices: 0, attributes: 0 };

  constructor(folder: string, options: UnpackOptions) {
    this.#root = new RootFolder(folder, (path) => this.#inheritFolder(path));
    this.#options = options;
    this.#inheritFolder(folder);
  }

  async add({ entry, content }: TarItem): Promise<void> {
    const { name, size } = entry;
    this.#options.budget.take(size, name);
    const path = this.#root.preparePath(name);
    const file = basename(path);
    if (path !== this.#root.path && file.startsWith(WHITEOUT))
      return this.#whiteOut(path, file, name);
    if (path === this.#root.path && entry.type !== "directory")
      throw unpackError(name, "it is the image's root");
    if (entry.type === "directory") this.#addFolder(path, entry);
    else await this.#addFile(path, entry, content);
    for (let at = path; at !== this.#root.path && !this.#own.has(at); at = dirname(at))
      this.#own.add(at);
    for (const [attribute, value] of entry.xattrs) {
      if (isPreservedAttribute(attribute)) this.#attributes.push({ path, name: attribute, value });
    }
  }

  async end(): Promise<SkippedMetadata> {
    await this.#makeSpecialFiles();
    await this.#writeWhiteouts();
    const marks = (space: string): readonly Attribute[] =>
      [...this.#opaque].map((path) => ({
        path,
        name: `${space}.overlay.opaque`,
        value: Buffer.from("y"),
      }));
    // In a user namespace, the kernel only accepts `user.` attributes. Overlayfs reads them with
    // `userxattr`.
    await setAttributes(marks("trusted")).catch(() => setAttributes(marks("user")));
    try {
      await setAttributes(this.#attributes);
    } catch (error) {
      if (!(error instanceof ImageError)) throw error;
      this.#left.attributes = this.#attributes.length;
    }
    const isRoot = process.geteuid?.() === 0;
    // Innermost folders first: changes inside a folder change its time.
    for (const [name, entry] of [...this.#folders].toReversed()) {
      const path = diskPath(name);
      const isOwned = this.#tryChangeOwner(() => lchownSync(path, entry.uid, entry.gid));
      // Unless root unpacks, the owner gets full access, so that the next layer can be written and
      // the folder can be removed. Root ignores such modes.
      const mode = isOwned && isRoot ? entry.mode : (entry.mode & ~SETUID_AND_SETGID) | OWNER_BITS;
      chmodSync(path, mode);
      utimesSync(path, entry.mtimeSeconds, entry.mtimeSeconds);
    }
    return this.#left;
  }

  /**
   * Copies the owner and mode of a parent folder from the lower layers, if this layer has no entry
   * for it.
   */
  #inheritFolder(path: string): void {
    const above = [...this.#hidden, ...this.#opaque];
    if (above.some((one) => path === one || path.startsWith(`${one}/`))) return;
    const parts = partsOf(relative(this.#root.path, path));
    for (const layer of this.#options.lower ?? []) {
      const found = findFolderInLayer(layer, parts);
      if (!found) continue;
      if (found === "hidden") return;
      const { uid, gid, mode, mtimeMs } = found;
      this.#folders.set(path, { uid, gid, mode: mode & 0o7777, mtimeSeconds: mtimeMs / 1000 });
      return;
    }
  }

  #addFolder(path: string, entry: TarEntry): void {
    if (!lstatSync(diskPath(path), { throwIfNoEntry: false })?.isDirectory()) {
      this.#remove(path);
      mkdirSync(diskPath(path), 0o700);
    }
    // If a name has several entries, the last one wins. That entry must come after its parent
    // folders.
    this.#folders.delete(path);
    this.#folders.set(path, entry);
  }

  async #addFile(path: string, entry: TarEntry, content: AsyncIterable<Uint8Array>): Promise<void> {
    const { type, linkName, name, uid, gid, mtimeSeconds } = entry;
    switch (type) {
      case "link": {
        await this.#makeSpecialFiles();
        const target = this.#root.find(linkName);
        if (target === path) return;
        const found = lstatSync(diskPath(target), { throwIfNoEntry: false });
        if (!found || found.isDirectory())
          throw unpackError(
            name,
            `it is a link to ${JSON.stringify(linkName)}, which is no file of the image`,
          );
        this.#remove(path);
        // Not every system supports hard links to symbolic links.
        if (found.isSymbolicLink())
          symlinkSync(readlinkSync(diskPath(target), { encoding: "buffer" }), diskPath(path));
        else linkSync(diskPath(target), diskPath(path));
        return;
      }
      case "symlink":
        // A link's target may point above the root. In the container the kernel stops at the root,
        // and `RootFolder` does the same.
        if (linkName === "") throw unpackError(name, "it is a link to nothing");
        this.#remove(path);
        symlinkSync(diskPath(linkName), diskPath(path));
        this.#tryChangeOwner(() => lchownSync(diskPath(path), uid, gid));
        lutimesSync(diskPath(path), mtimeSeconds, mtimeSeconds);
        return;
      case "file":
        this.#remove(path);
        return this.#writeFile(path, entry, content);
      case "character-device":
      case "block-device":
      case "fifo": {
        this.#remove(path);
        const kind = ({ "character-device": "c", "block-device": "b", fifo: "p" } as const)[type];
        this.#special.push({ path, kind, major: entry.major, minor: entry.minor, entry });
        return;
      }
      case "directory": // Already created.
    }
  }

  /** Writes a new file. The flag `wx` fails if the path exists. */
  async #writeFile(
    path: string,
    entry: TarEntry,
    content: AsyncIterable<Uint8Array>,
  ): Promise<void> {
    const file = openSync(diskPath(path), "wx", 0o600);
    try {
      let at = 0;
      for await (const chunk of content) {
        await writeAll(file, [chunk], at);
        at += chunk.length;
      }
      const { mode, uid, gid, mtimeSeconds } = entry;
      // A setuid program must not run as a different user than intended.
      const isOwned = this.#tryChangeOwner(() => fchownSync(file, uid, gid));
      fchmodSync(file, isOwned ? mode : mode & ~SETUID_AND_SETGID);
      futimesSync(file, mtimeSeconds, mtimeSeconds);
    } finally {
      closeSync(file);
    }
  }

  #whiteOut(path: string, file: string, name: string): void {
    const parent = dirname(path);
    const isOverlay = this.#options.whiteouts === "overlay";
    if (file === OPAQUE) {
      if (isOverlay) this.#opaque.add(parent);
      else this.#removeLowerEntries(parent);
      return;
    }
    const hidden = file.slice(WHITEOUT.length);
    // Only aufs uses these internal markers.
    if (hidden.startsWith(WHITEOUT)) return;
    if (hidden === "" || hidden === "." || hidden === "..")
      throw unpackError(name, "it removes no file");
    const target = join(parent, hidden);
    if (isOverlay) this.#hidden.add(target);
    else if (!this.#own.has(target)) this.#remove(target);
    else if (lstatSync(diskPath(target), { throwIfNoEntry: false })?.isDirectory())
      this.#removeLowerEntries(target);
  }

  /** Removes everything that lower layers have put into the folder. */
  #removeLowerEntries(folder: string): void {
    for (const file of readdirSync(diskPath(folder), { encoding: "buffer" })) {
      const path = join(folder, decodeFileName(file));
      if (!this.#own.has(path)) this.#remove(path);
      else if (lstatSync(diskPath(path)).isDirectory()) this.#removeLowerEntries(path);
    }
  }

  /** Removes a file or folder, and cancels the pending operations on it. */
  #remove(path: string): void {
    const isElsewhere = (other: string): boolean => other !== path && !other.startsWith(`${path}/`);
    this.#special = this.#special.filter((one) => isElsewhere(one.path));
    const found = lstatSync(diskPath(path), { throwIfNoEntry: false });
    if (!found) return;
    rmSync(diskPath(path), { recursive: true });
    this.#root.clearCache();
    this.#attributes = this.#attributes.filter((one) => isElsewhere(one.path));
    if (!found.isDirectory()) return;
    for (const all of [this.#folders, this.#hidden, this.#opaque]) {
      for (const one of all.keys()) if (!isElsewhere(one)) all.delete(one);
    }
  }

  async #makeSpecialFiles(): Promise<void> {
    if (this.#special.length === 0) return;
    const files = this.#special;
    this.#special = [];
    try {
      await makeSpecialFiles(this.#root.path, files);
    } catch (error) {
      if (!(error instanceof ImageError)) throw error;
      this.#left.devices += files.length;
    }
    for (const { path: name, entry } of files) {
      const path = diskPath(name);
      if (!lstatSync(path, { throwIfNoEntry: false })) continue;
      if (this.#tryChangeOwner(() => lchownSync(path, entry.uid, entry.gid)))
        chmodSync(path, entry.mode);
    }
  }

  /**
   * Marks removed paths for overlayfs. A missing path gets a whiteout, and a folder of this layer
   * becomes opaque. A file of this layer already hides the lower one.
   */
  async #writeWhiteouts(): Promise<void> {
    const removed: SpecialFile[] = [];
    for (const path of this.#hidden) {
      const own = lstatSync(diskPath(path), { throwIfNoEntry: false });
      if (!own) removed.push({ path, kind: "c", major: 0, minor: 0 });
      else if (own.isDirectory()) this.#opaque.add(path);
    }
    // A failure must fail the whole layer. Otherwise overlayfs would show files that the image has
    // removed.
    await makeSpecialFiles(this.#root.path, removed);
  }

  /**
   * Tries to change an owner, and returns whether the change was permitted. Only root may change
   * owners, and only to users that exist in its namespace.
   */
  #tryChangeOwner(change: () => void): boolean {
    try {
      change();
      return true;
    } catch (error) {
      if (!hasCode(error, "EPERM") && !hasCode(error, "EINVAL")) throw error;
      this.#left.owners += 1;
      return false;
    }
  }
}

/**
 * Attributes that are kept: capabilities of programs and `user.` attributes, except for those that
 * control overlayfs.
 */
function isPreservedAttribute(attribute: string): boolean {
  return attribute === "security.capability" || /^user\.(?!overlay\.)/.test(attribute);
}

/**
 * Looks up an image folder in one unpacked layer. Returns undefined if the layer does not have the
 * folder. Returns `hidden` if the layer removes the folder or replaces it with another file.
 */
function findFolderInLayer(layer: string, parts: readonly string[]): Stats | "hidden" | undefined {
  let at = layer;
  let found = lstatSync(layer);
  for (const part of parts) {
    at = join(at, part);
    const next = lstatSync(diskPath(at), { throwIfNoEntry: false });
    if (!next) return undefined;
    if (!next.isDirectory()) return "hidden";
    found = next;
  }
  return found;
}
