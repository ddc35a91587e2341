/**
 * Maps names in an image to paths in the folder that becomes its root. Links are followed as the
 * container will see them: an absolute link starts at this root, and `..` stops there. Nothing in
 * an image can therefore lead out of the folder. No other process may change the folder during
 * unpacking.
 */
import { lstatSync, mkdirSync, readlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { ImageError } from "../image-error.ts";
import { decodeFileName, diskPath } from "../tar/file-name.ts";

/** Maximum number of links in a path, as in the kernel. */
const LINKS_MAX = 40;
const FOLDER_MODE = 0o755;

export class RootFolder {
  readonly path: string;
  /** Caches the existing folder that the parts of a name resolve to. */
  readonly #known = new Map<string, string>();

  readonly #onCreate: (path: string) => void;

  /** `path` must be absolute. `onCreate` is called for each parent folder that `preparePath()` creates. */
  constructor(path: string, onCreate: (path: string) => void = () => {}) {
    this.path = path;
    this.#onCreate = onCreate;
  }

  /** Returns the path for an entry and creates its parent folders. Returns the root itself for `./`. */
  preparePath(name: string): string {
    const parts = partsOf(name);
    const last = parts.pop();
    return last === undefined ? this.path : join(this.#resolveFolder(parts, name, true), last);
  }

  /** Returns the path of an existing entry, for a hard link. Throws if a parent folder is missing. */
  find(name: string): string {
    const parts = partsOf(name);
    const last = parts.pop();
    return last === undefined ? this.path : join(this.#resolveFolder(parts, name, false), last);
  }

  /** Clears the cache. Must be called whenever something is removed. */
  clearCache(): void {
    this.#known.clear();
  }

  #resolveFolder(parts: readonly string[], name: string, isMade: boolean): string {
    const key = parts.join("/");
    const known = this.#known.get(key);
    if (known !== undefined) return known;
    let at = this.path;
    let links = 0;
    const rest = [...parts];
    for (let part = rest.shift(); part !== undefined; part = rest.shift()) {
      if (part === "..") {
        if (at !== this.path) at = dirname(at);
        continue;
      }
      const next = join(at, part);
      const found = lstatSync(diskPath(next), { throwIfNoEntry: false });
      if (found?.isSymbolicLink()) {
        if (++links > LINKS_MAX) throw unpackError(name, "links on the way lead in a circle");
        const target = decodeFileName(readlinkSync(diskPath(next), { encoding: "buffer" }));
        if (target.startsWith("/")) at = this.path;
        rest.unshift(...target.split("/").filter((one) => one !== "" && one !== "."));
        continue;
      }
      if (found && !found.isDirectory())
        throw unpackError(name, `${JSON.stringify(part)} is no folder`);
      if (!found) {
        if (!isMade) throw unpackError(name, "it is not there");
        mkdirSync(diskPath(next), FOLDER_MODE);
        this.#onCreate(next);
      }
      at = next;
    }
    this.#known.set(key, at);
    return at;
  }
}

/**
 * Splits a name into its parts. Throws if it leads out of the image. A leading slash means the
 * image's root.
 */
export function partsOf(name: string): string[] {
  const parts: string[] = [];
  for (const part of name.split("/")) {
    if (part === "" || part === ".") continue;
    if (part !== "..") parts.push(part);
    else if (parts.pop() === undefined) throw unpackError(name, "it leads out of the image");
  }
  return parts;
}

export function unpackError(name: string, why: string): ImageError {
  return new ImageError("refused", `Cannot unpack ${JSON.stringify(name)}: ${why}`);
}
