/**
 * Keeps copies of a container's files in a folder of this machine, which the container mounts. A
 * file that is copied there appears immediately in all containers of the service, including those
 * that start later.
 */
import {
  accessSync,
  chmodSync,
  constants,
  closeSync,
  fchmodSync,
  fstatSync,
  openSync,
  readSync,
  writeFileSync,
  lstatSync,
  mkdirSync,
  readlinkSync,
  rmSync,
  symlinkSync,
} from "node:fs";
import { dirname, join, relative } from "node:path";
import { hasCode } from "@sagong/base";
import { removeTreeSync } from "@sagong/base/real";
import { ifPresent } from "./if-present.ts";

const PART_BYTES = 64 * 1024;

export interface StagedFiles {
  /** Path in the container that is mounted. */
  readonly target: string;
  /** Path on this machine. */
  readonly source: string;
}

/**
 * Maps a path in the container to its path on this machine. Undefined if the path is not staged.
 */
export function stagedPath(staged: readonly StagedFiles[], path: string): string | undefined {
  for (const { target, source } of staged) {
    const below = relative(target, path);
    if (below === "") return source;
    if (below !== ".." && !below.startsWith("../")) return join(source, below);
  }
  return undefined;
}

/**
 * Makes `to` equal to `from`, or removes it if `from` does not exist. An existing file keeps its
 * inode, because the mount of a file refers to the inode.
 */
export function copyPath(
  from: string,
  to: string,
  { isMounted = false }: { readonly isMounted?: boolean } = {},
): void {
  const found = ifPresent(() => lstatSync(from));
  const there = lstatSync(to, { throwIfNoEntry: false });
  const isSameKind = there && found && kindOf(there) === kindOf(found);
  if (there && !isMounted && (!isSameKind || there.isSymbolicLink())) removeTreeSync(to);
  try {
    if (found?.isDirectory()) mkdirSync(to, { recursive: true });
    else if (found?.isSymbolicLink()) symlinkSync(readlinkSync(from), createParentFolder(to));
    else if (found?.isFile()) copyFile(from, createParentFolder(to), isMounted);
  } catch (error) {
    // A source that has changed in the meantime is reported again.
    if (ifPresent(() => lstatSync(from))?.ctimeMs === found?.ctimeMs) throw error;
  }
}

function copyFile(from: string, to: string, isMounted: boolean): void {
  try {
    copyContent(from, to);
  } catch (error) {
    if (!["EACCES", "EPERM", "ETXTBSY"].some((code) => hasCode(error, code))) throw error;
    // The copy is read-only, belongs to a user of the container, or is a running program.
    accessSync(from, constants.R_OK);
    if (isMounted) chmodSync(to, 0o600);
    else rmSync(to);
    copyContent(from, to);
  }
}

/** Reads to the end of the file. `copyFileSync()` never returns if the file shrinks meanwhile. */
function copyContent(from: string, to: string): void {
  const source = openSync(from, "r");
  try {
    const { mode } = fstatSync(source);
    const copy = openSync(to, "w", mode);
    try {
      fchmodSync(copy, mode);
      const part = Buffer.allocUnsafe(PART_BYTES);
      for (let size = readSync(source, part); size > 0; size = readSync(source, part))
        writeFileSync(copy, part.subarray(0, size));
    } finally {
      closeSync(copy);
    }
  } finally {
    closeSync(source);
  }
}

function createParentFolder(path: string): string {
  mkdirSync(dirname(path), { recursive: true });
  return path;
}

function kindOf(file: { isDirectory(): boolean; isFile(): boolean }): string {
  return file.isDirectory() ? "folder" : file.isFile() ? "file" : "other";
}
