import { type RunningProject, throwNotRunning, withRunningProject } from "@sagong/apps/dev";
import type { CommandContext } from "@sagong/orchestrator/parts";
import type { Command as Program } from "commander";
import { addProjectFlags, projectChoice, type ProjectFlags } from "./project-flags.ts";

/** The place where a verb finds its project: this machine, or the servers. */
export interface VerbPlace<Project = RunningProject> {
  readonly command: string;
  /** Adds the flags that select the project. `taken` are short flags that the verb needs. */
  readonly addFlags: (program: Program, ...taken: readonly string[]) => Program;
  /** Resolves with the exit code of `work`. */
  readonly open: (
    program: Program,
    context: CommandContext,
    work: (project: Project) => Promise<number>,
  ) => Promise<number>;
}

export const DEV: VerbPlace = {
  command: "sagong dev",
  addFlags: addProjectFlags,
  open: async (program, context, work) =>
    (await withRunningProject(projectChoice(program.opts<ProjectFlags>()), context, work)) ??
    throwNotRunning(context.io),
};
