/**
 * Reads and parses the files given with `-f`, in kubectl's order. Arguments keep their order, and a
 * folder's files are sorted by name.
 */
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { extname, join } from "node:path";
import { errorText } from "@sagong/base";
import { readStream } from "@sagong/base/real";
import { SERVERS_FOLDER, type Io } from "@sagong/base/terminal";
import { decodeText } from "@sagong/base/text-file";
import { type ManifestTarget, manifestTarget } from "../objects/manifest-target.ts";
import { ObjectError } from "../objects/object-error.ts";
import { type Manifest, parseManifests } from "../objects/parse-manifests.ts";
import { CommandError, throwAll, unexpectedArgumentsError } from "./errors.ts";
import type { Session } from "./open-session.ts";

export interface FileFlags {
  /** Files, folders, patterns for either (`apps/*.yaml`), or `-` for standard input. */
  readonly filename?: readonly string[];
  /** Whether to include subfolders. */
  readonly recursive?: boolean;
}

export interface ManifestReadResult {
  readonly manifests: readonly Manifest[];
  /** Errors of files that could not be read or parsed. The other manifests can still be used. */
  readonly errors: readonly ObjectError[];
}

const EXTENSIONS = [".yaml", ".yml", ".json"];
/** Maximum size of a file. A server accepts only objects of a few megabytes. */
const MAX_FILE_BYTES = 64 * 1024 * 1024;

/** Checks the command line of a command that takes only files. Throws `CommandError`. */
export function requireFiles(words: readonly string[], { filename }: FileFlags): void {
  if (words.length > 0) throw unexpectedArgumentsError(words);
  if (!filename) throw new CommandError("must specify -f with a file, a folder or -");
}

/** The objects that the files name. Rejects if a file is invalid. */
export async function readTargets(
  session: Session,
  flags: FileFlags,
): Promise<readonly ManifestTarget[]> {
  const { manifests, errors } = await readManifests(flags, session.io);
  throwAll(errors);
  return manifests.map((manifest) => manifestTarget(manifest, session));
}

export async function readManifests(
  flags: FileFlags,
  io: Pick<Io, "stdin">,
): Promise<ManifestReadResult> {
  const manifests: Manifest[] = [];
  const errors: ObjectError[] = [];
  for (const { source, path, fault } of await filesOf(flags)) {
    if (fault) {
      errors.push(fault);
      continue;
    }
    try {
      const bytes =
        path === undefined
          ? await readStream(io.stdin, MAX_FILE_BYTES, () => tooLargeError("STDIN"))
          : readFile(path);
      const text = decodeText(bytes, source, { ErrorType: ObjectError });
      for (const parsed of parseManifests(text, source)) {
        if (parsed instanceof ObjectError) errors.push(parsed);
        else manifests.push(parsed);
      }
    } catch (error) {
      errors.push(
        error instanceof ObjectError
          ? error
          : new CommandError(`cannot read ${source}: ${errorText(error)}`),
      );
    }
  }
  return { manifests, errors };
}

interface SourceFile {
  readonly source: string;
  /** Undefined for standard input. */
  readonly path?: string;
  readonly fault?: CommandError;
}

async function filesOf({
  filename: files = [],
  recursive = false,
}: FileFlags): Promise<readonly SourceFile[]> {
  const found: SourceFile[] = [];
  for (const path of files) {
    if (path === "-") found.push({ source: "STDIN" });
    else if (/^https?:\/\//.test(path)) {
      const fault = new CommandError(
        `cannot read ${path}: files are not fetched over HTTP yet, download it and pipe it to -f -`,
      );
      found.push({ source: path, fault });
    } else if (existsSync(path)) found.push(...filesAt(path, recursive));
    else {
      // The shell does not expand patterns in quotes.
      const matches = await matchesOf(path);
      const fault = new CommandError(`the path "${path}" does not exist`);
      if (matches.length === 0) found.push({ source: path, fault });
      found.push(...matches.flatMap((match) => filesAt(match, recursive)));
    }
  }
  return found;
}

async function matchesOf(pattern: string): Promise<readonly string[]> {
  const { glob } = await import("tinyglobby");
  const matches = await glob(pattern, { dot: true, expandDirectories: false, onlyFiles: false });
  return matches.map((match) => match.replace(/\/$/, "")).toSorted();
}

/** The file itself, or the files in the folder. */
function filesAt(path: string, recursive: boolean): readonly SourceFile[] {
  if (!statSync(path).isDirectory()) return [{ source: path, path }];
  const found = filesIn(path, recursive);
  if (found.length > 0) return found;
  const fault = new CommandError(
    `error reading [${path}]: recognized file extensions are [.json .yaml .yml]`,
  );
  return [{ source: path, fault }];
}

function filesIn(folder: string, recursive: boolean): readonly SourceFile[] {
  const entries = readdirSync(folder, { withFileTypes: true }).toSorted((a, b) =>
    a.name < b.name ? -1 : 1,
  );
  return entries.flatMap((entry): readonly SourceFile[] => {
    const path = join(folder, entry.name);
    if (statSync(path, { throwIfNoEntry: false })?.isDirectory()) {
      return recursive && entry.name !== SERVERS_FOLDER ? filesIn(path, recursive) : [];
    }
    return EXTENSIONS.includes(extname(path)) ? [{ source: path, path }] : [];
  });
}

function readFile(path: string): Uint8Array {
  const { size } = statSync(path);
  if (size > MAX_FILE_BYTES) throw tooLargeError(path);
  return readFileSync(path);
}

function tooLargeError(source: string): CommandError {
  return new CommandError(`cannot read ${source}: it is over ${MAX_FILE_BYTES} bytes`);
}
