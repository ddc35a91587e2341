/**
 * Chooses the files and variables of a project like the command `docker compose`. Pure except for
 * the files that it reads.
 */
import { ImportError } from "../source/import-error.ts";
import { Remarks } from "../source/remarks.ts";
import type { SourceFiles } from "../source/source-files.ts";
import { parseDotenv } from "./dotenv.ts";
import type { Variables } from "./interpolate.ts";

/** Compose's default file names, in its order. */
export const COMPOSE_NAMES = [
  "compose.yaml",
  "compose.yml",
  "docker-compose.yml",
  "docker-compose.yaml",
] as const;

/** The first of these files is merged into the default file, whatever that file's name is. */
const OVERRIDE_NAMES = [
  "compose.override.yml",
  "compose.override.yaml",
  "docker-compose.override.yml",
  "docker-compose.override.yaml",
] as const;

export interface FileSelection {
  /** Files in the order in which they are merged. A folder stands for the files that Compose uses there. */
  readonly paths: readonly string[];
  readonly files: SourceFiles;
  /** Variables of the shell. They have priority over those in `.env`. */
  readonly environment: Variables;
  /** Files to read instead of `.env`. */
  readonly envFiles?: readonly string[] | undefined;
  readonly remarks: Remarks;
}

export interface ChosenFiles {
  readonly paths: readonly string[];
  /** Folder of the first file. */
  readonly folder: string;
  /** Variables of the shell and of the env files. */
  readonly variables: Variables;
}

/** Throws `ImportError` if a folder has no compose file. */
export function chooseFiles(choice: FileSelection): ChosenFiles {
  const { files, environment } = choice;
  const [first = "."] = choice.paths;
  const start = isFolder(first, files) ? files.resolve(first, ".") : files.folderOf(first);
  const current = isFolder(first, files) ? start : files.resolve(".", ".");
  const given = choice.envFiles?.length
    ? choice.envFiles
    : splitList(environment["COMPOSE_ENV_FILES"], ",").map((path) => files.resolve(current, path));
  const usesDefault = (variables: Variables): boolean =>
    given.length === 0 && !/^(?:1|t|true)$/i.test(variables["COMPOSE_DISABLE_ENV_FILE"] ?? "");
  const shell = { ...environment, PWD: environment["PWD"] ?? current };
  const envFilesFor = (variables: Variables): readonly string[] =>
    usesDefault(variables) ? defaultEnvFile(start, files) : given;
  // Compose first reads its own settings from the env files, and then reads the env files again.
  const read = withEnvFiles(shell, envFilesFor(shell), { files, remarks: new Remarks() });
  const settings = Object.entries(read).filter(([name]) => name.startsWith("COMPOSE_"));
  const configured = { ...Object.fromEntries(settings), ...shell };
  const known = withEnvFiles(configured, envFilesFor(configured), choice);
  const paths = choice.paths.flatMap((path) =>
    isFolder(path, files) ? filesForFolder(path, known, choice) : [path],
  );
  const folder = files.folderOf(paths[0] ?? "");
  // The `.env` that names the compose files has priority over the `.env` next to those files.
  const beside = usesDefault(known) && folder !== start ? defaultEnvFile(folder, files) : [];
  return { paths, folder, variables: withEnvFiles(known, beside, choice) };
}

/**
 * Adds the variables from env files. Later files override earlier ones, and `around` overrides all
 * files.
 */
export function withEnvFiles(
  around: Variables,
  paths: readonly string[],
  { files, remarks }: Pick<FileSelection, "files" | "remarks">,
): Variables {
  const onWarning = remarks.addWarning.bind(remarks);
  let earlier: Variables = {};
  for (const source of paths) {
    const found = parseDotenv(files.text(source), { source, around, earlier, onWarning });
    earlier = { ...earlier, ...found };
  }
  return { ...earlier, ...around };
}

/** The folder's `.env`, if it has one. */
export function defaultEnvFile(folder: string, files: SourceFiles): readonly string[] {
  const path = files.resolve(folder, ".env");
  return files.kindOf(path) === "file" ? [path] : [];
}

function filesForFolder(
  given: string,
  variables: Variables,
  { files, remarks }: FileSelection,
): readonly string[] {
  const start = files.resolve(given, ".");
  const separator = variables["COMPOSE_PATH_SEPARATOR"] || (start.startsWith("/") ? ":" : ";");
  const named = splitList(variables["COMPOSE_FILE"], separator).map((one) =>
    files.resolve(start, one),
  );
  const missing = named.find((path) => files.kindOf(path) === undefined);
  if (missing !== undefined)
    throw new ImportError(`COMPOSE_FILE names ${missing}, expected a file that exists`);
  if (named.length > 0) return named;
  for (let folder = start; ; folder = files.folderOf(folder)) {
    const firstOf = (names: readonly string[]): readonly string[] => {
      const [path, other] = names
        .map((name) => files.resolve(folder, name))
        .filter((one) => files.kindOf(one) !== undefined);
      if (other !== undefined) remarks.addNote(other, `is not read, because there is ${path}`);
      return path === undefined ? [] : [path];
    };
    const [main] = firstOf(COMPOSE_NAMES);
    if (main !== undefined && folder !== start)
      remarks.addNote(main, `is read, because ${start} has no compose file`);
    if (main !== undefined) return [main, ...firstOf(OVERRIDE_NAMES)];
    if (files.folderOf(folder) === folder) throw new NoComposeFileError(given);
  }
}

/** Neither a folder nor its parents have a compose file. */
export class NoComposeFileError extends ImportError {
  constructor(folder: string) {
    super(`${folder} has no compose file: expected one of ${COMPOSE_NAMES.join(", ")}`);
  }
}

function isFolder(path: string, files: SourceFiles): boolean {
  return files.kindOf(path) === "folder";
}

function splitList(text: string | undefined, separator: string): readonly string[] {
  return (text ?? "").split(separator).filter((one) => one !== "");
}
