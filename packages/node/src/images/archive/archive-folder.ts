/**
 * Writes a folder as the tar archive of a layer. Entries are sorted by name and owned by root, so
 * that the same files give the same digest.
 */
import { createReadStream } from "node:fs";
import { lstat, readdir, readlink } from "node:fs/promises";
import { join } from "node:path";
import { compareText } from "@sagong/base";
import { ImageError } from "../image-error.ts";
import { decodeFileName, diskPath } from "../tar/file-name.ts";
import { TAR_END, tarHeader, tarPadding } from "../tar/write-tar.ts";

export interface ArchivedFolder {
  /** Modification time of the file that was changed last. */
  newestSeconds: number;
}

interface Walk {
  readonly root: string;
  /** Files with several hard links. Maps each inode to its first name in the archive. */
  readonly linked: Map<string, string>;
  readonly seen: ArchivedFolder;
}

const ALL_BITS = 0o7777;
const READ_BYTES = 1024 * 1024;

/**
 * Yields the archive. The files are placed below `at` in the image (`""` is its root). `seen` is
 * filled in while the archive is read.
 */
export async function* archiveFolder(
  root: string,
  at: string,
  seen: ArchivedFolder,
): AsyncGenerator<Uint8Array, void, undefined> {
  const parts = at.split("/").filter((part) => part !== "");
  for (const [depth] of parts.entries()) {
    yield tarHeader({
      name: `${parts.slice(0, depth + 1).join("/")}/`,
      type: "directory",
      mode: 0o755,
    });
  }
  yield* archiveEntries(
    { root, linked: new Map(), seen },
    "",
    parts.map((part) => `${part}/`).join(""),
  );
  yield TAR_END;
}

async function* archiveEntries(
  walk: Walk,
  below: string,
  prefix: string,
): AsyncGenerator<Uint8Array, void, undefined> {
  const names = await readdir(diskPath(join(walk.root, below)), { encoding: "buffer" });
  for (const file of names.map(decodeFileName).toSorted(compareText)) {
    const own = below === "" ? file : `${below}/${file}`;
    const path = join(walk.root, own);
    const stats = await lstat(diskPath(path));
    const mtimeSeconds = Math.floor(stats.mtimeMs / 1000);
    walk.seen.newestSeconds = Math.max(walk.seen.newestSeconds, mtimeSeconds);
    const entry = { name: prefix + own, mode: stats.mode & ALL_BITS, mtimeSeconds };
    if (stats.isDirectory()) {
      yield tarHeader({ ...entry, name: `${entry.name}/`, type: "directory" });
      yield* archiveEntries(walk, own, prefix);
    } else if (stats.isSymbolicLink()) {
      const target = await readlink(diskPath(path), { encoding: "buffer" });
      yield tarHeader({ ...entry, type: "symlink", linkName: decodeFileName(target) });
    } else if (stats.isFile()) {
      const inode = `${stats.dev}/${stats.ino}`;
      const first = stats.nlink > 1 ? walk.linked.get(inode) : undefined;
      if (first !== undefined) {
        yield tarHeader({ ...entry, type: "link", linkName: first });
        continue;
      }
      walk.linked.set(inode, entry.name);
      yield tarHeader({ ...entry, type: "file", size: stats.size });
      yield* readFileChunks(path, stats.size);
      yield tarPadding(stats.size);
    }
    // Sockets, pipes and devices belong to the machine, not to an image.
  }
}

async function* readFileChunks(
  path: string,
  size: number,
): AsyncGenerator<Uint8Array, void, undefined> {
  let left = size;
  for await (const chunk of createReadStream(diskPath(path), { highWaterMark: READ_BYTES })) {
    left -= (chunk as Uint8Array).length;
    yield chunk as Uint8Array;
  }
  if (left !== 0) throw new ImageError("invalid", `${path} has changed while it was read`);
}
