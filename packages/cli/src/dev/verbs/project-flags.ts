/** The flags that select a project, and the code that all verbs share. */
import { resolve } from "node:path";
import { defaultDataDir, type ProjectSelection } from "@sagong/apps/project";
import {
  CLUSTER_FOLDER,
  EXIT_FAILURE,
  EXIT_INTERRUPTED,
  type Io,
  printError,
} from "@sagong/base/terminal";
import { CommandError, errorLine, ExitCodeError } from "@sagong/client/session";
import { type CommandContext, commandContext } from "@sagong/orchestrator/parts";
import type { Command as Program } from "commander";
import { clusterFolderOption, parseArguments } from "../../command-line.ts";
import { collectUnsplit } from "../../session/kubectl-flags.ts";

export interface ProjectFlags {
  readonly dataDir: string;
  readonly file?: readonly string[];
  readonly projectName?: string;
  readonly envFile?: readonly string[];
  readonly profile?: readonly string[];
}

/** `taken` are short flags that have another meaning after this verb. */
export function addProjectFlags(program: Program, ...taken: readonly string[]): Program {
  const short = (flag: string): string => (taken.includes(flag) ? "" : `${flag}, `);
  return program
    .option(
      `${short("-f")}--file <file>`,
      "Compose file; may be repeated (default: that of this folder)",
      collectUnsplit,
    )
    .option(`${short("-p")}--project-name <name>`, "name of the project (default: as in Compose)")
    .option(
      "--env-file <file>",
      "file with variables in place of .env; may be repeated",
      collectUnsplit,
    )
    .option(
      "--profile <name>",
      "include the services of this profile; may be repeated",
      collectUnsplit,
    )
    .addOption(clusterFolderOption());
}

export function projectChoice(
  flags: ProjectFlags,
  paths: readonly string[] = [],
): ProjectSelection {
  const { file: files, projectName, envFile: envFiles, profile: profiles = [] } = flags;
  if (files && paths.length > 0)
    throw new CommandError(`expected either --file or paths, found both: ${paths.join(" ")}`);
  const isDefault = flags.dataDir === CLUSTER_FOLDER && !files && paths.length === 0;
  const dataDir = isDefault ? defaultDataDir(".") : resolve(flags.dataDir);
  return {
    paths: files ?? paths,
    isCompose: files !== undefined,
    projectName,
    envFiles,
    profiles,
    dataDir,
  };
}

/** Parses the arguments, runs `work`, and prints its error. Resolves with the exit code. */
export async function parseAndRun(
  {
    program,
    args,
    io,
  }: { readonly program: Program; readonly args: readonly string[]; readonly io: Io },
  work: (context: CommandContext) => Promise<number>,
  exitCodeAfterCtrlC: () => number = () => EXIT_INTERRUPTED,
): Promise<number> {
  const exit = parseArguments(program, args);
  if (exit !== undefined) return exit;
  try {
    return await work(commandContext(io));
  } catch (error) {
    if (io.signal.aborted) return exitCodeAfterCtrlC();
    const line = errorLine(error);
    if (line !== "") printError(io, line);
    return error instanceof ExitCodeError ? error.code : EXIT_FAILURE;
  }
}
