/** Finds the project that a verb is about, and its containers. */
import { resolve } from "node:path";
import { type Io, rewriteCommandHints } from "@sagong/base/terminal";
import { CommandError } from "@sagong/client/session";
import type { CommandContext } from "@sagong/orchestrator/parts";
import { loadProject, type ProjectSelection, projectFolder } from "../../project/load-project.ts";
import { listApps } from "../../project/project-apps.ts";
import {
  findProject,
  isStarted,
  listProjects,
  type ProjectRecord,
} from "../../project/project-records.ts";
import { withProjectSession } from "../projects/project-session.ts";
import { isClusterRunning } from "../projects/shared-cluster.ts";
import type { RunningProject } from "./project-pods.ts";

/** Undefined if the project has never run in the cluster. */
export async function findRecord(
  choice: ProjectSelection,
  io: Io,
): Promise<ProjectRecord | undefined> {
  const { dataDir, projectName } = choice;
  const all = listProjects(dataDir);
  const folder = projectFolder(choice);
  const isHere = (one: ProjectRecord): boolean => resolve(dataDir, one.folder) === folder;
  if (projectName !== undefined) {
    // The name is enough in any folder, as in Compose.
    const named = all.filter(({ name }) => name === projectName);
    return named.find(isHere) ?? requireSingleProject(named);
  }
  try {
    return findProject(dataDir, await loadProject(choice, io));
  } catch (error) {
    // Users must be able to stop a project even if its files have an error.
    const here = all.filter(isHere);
    if (here.length !== 1) throw error;
    return here[0];
  }
}

/** Runs `work` with a session that Ctrl-C ends. Resolves with undefined if the project does not run. */
export async function withRunningProject<T>(
  choice: ProjectSelection,
  context: CommandContext,
  work: (project: RunningProject) => Promise<T>,
): Promise<T | undefined> {
  const { dataDir } = choice;
  const { io } = context;
  const record = await findRecord(choice, io);
  if (!isStarted(record) || !(await isClusterRunning(dataDir, context))) return undefined;
  return withProjectSession({ dataDir, namespace: record.namespace }, io, async (whole) => {
    const signal = AbortSignal.any([whole.signal, io.signal]);
    const session = { ...whole, signal, calls: whole.calls.withSignal(signal) };
    const { label, services } = record;
    // The other services have stopped with an earlier command, and only `up` publishes their ports.
    const apps = (await listApps(session, label)).filter(
      ({ isCompose, service }) => !isCompose || services.includes(service),
    );
    return work({ session, label, apps, isDeployed: false });
  });
}

export function throwNotRunning({ env }: Io): never {
  throw new CommandError(
    rewriteCommandHints("the app does not run: start it with sagong dev -d", env),
  );
}

function requireSingleProject(named: readonly ProjectRecord[]): ProjectRecord | undefined {
  const [first, second] = named;
  if (!first || !second) return first;
  throw new CommandError(
    `several projects have the name ${first.name}: run this in the folder of one`,
  );
}
