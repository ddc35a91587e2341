/**
 * Keeps copies of a container's files in a folder of this machine, which the container mounts. A
 * file that is copied there appears immediately in all containers of the service, including those
 * that start later.
 */
import {
  accessSync,
  chmodSync,
  constants,
  copyFileSync,
  lstatSync,
  mkdirSync,
  readlinkSync,
  rmSync,
  symlinkSync,
} from "node:fs";
import { dirname, join, relative } from "node:path";
import { hasCode } from "@sagong/base";
import { ifPresent } from "./if-present.js";

export interface StagedFiles {
  /** Path in the container that is mounted. */
  readonly target: string;
  /** Path on this machine. */
  readonly source: string;
}

/** The path on this machine of a path in the container; undefined if it is not staged. */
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
  if (there && !isMounted && (!isSameKind || there.isSymbolicLink()))
    rmSync(to, { recursive: true });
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
    copyFileSync(from, to);
  } catch (error) {
    if (!["EACCES", "EPERM", "ETXTBSY"].some((code) => hasCode(error, code))) throw error;
    // The copy is read-only, belongs to a user of the container, or is a running program.
    accessSync(from, constants.R_OK);
    if (isMounted) chmodSync(to, 0o600);
    else rmSync(to);
    copyFileSync(from, to);
  }
}

function createParentFolder(path: string): string {
  mkdirSync(dirname(path), { recursive: true });
  return path;
}

function kindOf(file: { isDirectory(): boolean; isFile(): boolean }): string {
  return file.isDirectory() ? "folder" : file.isFile() ? "file" : "other";
}
