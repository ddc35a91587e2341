/** Runs `sagong dev`, from starting the cluster to stopping it. */
import { existsSync, globSync, readdirSync } from "node:fs";
import { EXIT_FAILURE, EXIT_OK, type Io, rewriteCommandHints } from "@sagong/base/terminal";
import { CommandError } from "@sagong/client/session";
import { type CommandContext, removeDataDir, stopCluster } from "@sagong/orchestrator/parts";
import { ServiceBuilds } from "../project/build/service-builds.ts";
import { type DevProject, loadProject, withAbsolutePaths } from "../project/load-project.ts";
import {
  getOrCreateProject,
  findProject,
  FIRST_NAMESPACE,
  isStarted,
  listProjects,
  readProject,
} from "../project/project-records.ts";
import { remarkLine } from "../project/remark-line.ts";
import { checkFreePorts } from "./check-free-ports.ts";
import { loadServices } from "./chosen-services.ts";
import { removeClusterInContainer } from "./dev-in-container.ts";
import { requestedPorts } from "./port-wishes.ts";
import type { UpResponse, UpRequest } from "./project-host.ts";
import {
  requestFromProjectProcess,
  endProjectProcess,
  findProjectProcess,
  type ProjectLocation,
  type ProjectProcess,
} from "./projects/project-process.ts";
import { writeProjectKubeconfig } from "./projects/project-session.ts";
import {
  prepareClusterOpener,
  type ClusterOptions,
  leaveCluster,
} from "./projects/shared-cluster.ts";
import { startInBackground } from "./projects/start-in-background.ts";
import type { ForegroundOptions } from "./run-host.ts";
import { runTest } from "./run-test.ts";

export interface DevOptions extends ClusterOptions, ForegroundOptions {
  /** Whether all data of the cluster is deleted first. Refused if other projects have data there. */
  readonly reset?: boolean | undefined;
  /** Like `reset`, but also deletes the data of other projects. */
  readonly resetAll?: boolean | undefined;
  /** Whether images are built even without a change. */
  readonly build?: boolean | undefined;
}

/** A project that runs in another process. */
export interface DetachedProject {
  readonly place: ProjectLocation;
  readonly answer: UpResponse;
}

/** Resolves with the exit code of the test, if there is one. */
export async function runProject(options: DevOptions, context: CommandContext): Promise<number> {
  const { dataDir, test, isDetached } = options;
  const project = await readServices(options, context);
  if (options.reset && !options.resetAll) checkOnlyProject(project, dataDir);
  if (options.reset || options.resetAll) await deleteClusterData(dataDir, context);
  // The ports of a project that runs already are checked by its process.
  if ((isDetached || test !== undefined) && !isStarted(findProject(dataDir, project)))
    await checkFreePorts(requestedPorts(project));
  const other = processOf(project, dataDir);
  if (isDetached || (other && test !== undefined)) {
    const detached = await startDetached(project, options, context);
    if (test !== undefined) return runTest(test, detached, context);
    reportDetached(detached, context);
    return detached.answer.isReady ? EXIT_OK : EXIT_FAILURE;
  }
  if (other && !other.isBackground) {
    const advice = rewriteCommandHints("sagong dev logs -f, or sagong dev down", context.io.env);
    throw new CommandError(`${project.name} already runs in process ${other.pid}: use ${advice}`);
  }
  const open = await prepareClusterOpener(options, project, context);
  const early = serviceBuilds(project, options, context).start(project.workloads);
  try {
    const cluster = await open();
    const place = { dataDir, namespace: getOrCreateProject(dataDir, project).namespace };
    try {
      await endProjectProcess(place, { ...context, signal: context.io.signal });
      // Imported late: a command that only sends a request needs none of these modules.
      const { runInForeground } = await import("./run-host.ts");
      return await runInForeground({ cluster, place, early }, options, context);
    } finally {
      await leaveCluster(cluster, place, context);
    }
  } finally {
    await early.close();
  }
}

/** Reads the services that the request starts, and prints the warnings about them. */
export async function readServices(
  { request, dataDir, reset, resetAll }: DevOptions,
  { io, progress }: CommandContext,
): Promise<DevProject> {
  const { choice } = request;
  const { project } = await loadServices({ ...request, kept: [] }, (withAllProfiles) =>
    loadProject(withAllProfiles ? { ...choice, profiles: ["*"] } : choice, io),
  );
  if (!reset && !resetAll) checkNotMoved(project, dataDir, io);
  for (const warning of project.warnings) progress.say(remarkLine(warning));
  return project;
}

/** Hands the request to the project's process. Starts this process and a cluster if necessary. */
export async function startDetached(
  project: DevProject,
  options: DevOptions,
  context: CommandContext,
): Promise<DetachedProject> {
  const { dataDir, request } = options;
  const { io, clock } = context;
  const open = await prepareClusterOpener({ ...options, isDetached: true }, project, context);
  // The first builds run while the cluster starts. The project's process then finds the images.
  const isFirst = processOf(project, dataDir) === undefined;
  const toBuild = isFirst || options.build ? project.workloads.filter((one) => one.build) : [];
  const early = serviceBuilds(project, options, context).start(toBuild);
  try {
    const cluster = await open();
    const place = { dataDir, namespace: getOrCreateProject(dataDir, project).namespace };
    try {
      for (const workload of toBuild) await early.imageOf(workload);
      const host = findProjectProcess(place) ?? (await startInBackground(place, context));
      const sent: UpRequest = { ...request, choice: withAbsolutePaths(request.choice) };
      const answer = await requestFromProjectProcess(host, sent, {
        print: io.err,
        signal: io.signal,
      });
      return { place, answer: answer as UpResponse }; // The request determines the type.
    } catch (error) {
      if (isFirst && !isStarted(readProject(dataDir, place.namespace))) {
        await endProjectProcess(place, { clock, signal: new AbortController().signal });
        await leaveCluster(cluster, place, context);
      }
      throw error;
    }
  } finally {
    await early.close();
  }
}

function reportDetached(
  { place, answer }: DetachedProject,
  { io, progress }: CommandContext,
): void {
  const state = answer.isReady ? (answer.shortfall ?? "The app is ready") : "The app has failed";
  const advice = answer.isReady
    ? "To stop it: sagong dev down"
    : `To see more: sagong why -n ${place.namespace}, sagong dev logs. To stop it: sagong dev down`;
  if (place.namespace !== FIRST_NAMESPACE)
    progress.say(`For kubectl: KUBECONFIG=${writeProjectKubeconfig(place)}`);
  progress.say(`${state}. ${rewriteCommandHints(advice, io.env)}`);
}

function serviceBuilds(
  { workloads }: Pick<DevProject, "workloads">,
  { dataDir, build }: DevOptions,
  context: CommandContext,
): ServiceBuilds {
  const options = { ...context, say: context.progress.say, dataDir, isForced: build };
  return new ServiceBuilds(workloads, options);
}

function processOf(project: DevProject, dataDir: string): ProjectProcess | undefined {
  const record = findProject(dataDir, project);
  return record && findProjectProcess({ dataDir, namespace: record.namespace });
}

/** Containers depend on the name and the paths of their project, so a start would replace them. */
function checkNotMoved(project: DevProject, dataDir: string, { env }: Io): void {
  const { runs, isCompose, paths = [] } = findProject(dataDir, project) ?? {};
  const old = paths.find((path, at) => path !== [project.folder, dataDir][at]);
  if (!runs || !isCompose || old === undefined) return;
  const down = rewriteCommandHints("sagong dev down", env);
  throw new CommandError(
    `the containers of this project were created in ${old}, and cannot move. To keep their files, move the folder back. To discard them and keep only the named volumes, run ${down}`,
  );
}

/** Throws `CommandError` if a reset would delete the data of another project. */
function checkOnlyProject(project: DevProject, dataDir: string): void {
  const own = findProject(dataDir, project);
  const others = listProjects(dataDir)
    .filter(({ namespace }) => namespace !== own?.namespace)
    .map(({ name }) => `the project ${name}`);
  // A Compose project has no claims, so these come from `sagong deploy` or from kubectl.
  const claims =
    project.workloads.length > 0 ? globSync("node*/volumes/pvc-*", { cwd: dataDir }) : [];
  if (claims.length > 0) others.push("claims that this project has not made");
  if (others.length > 0)
    throw new CommandError(
      `--reset would also delete the data of ${others.join(", ")} in ${dataDir}. To empty only this project, run sagong dev down -v. To delete everything, use --reset-all`,
    );
}

async function deleteClusterData(
  dataDir: string,
  { io, clock, progress }: CommandContext,
): Promise<void> {
  const { signal } = io;
  await progress.step(`Deleting all data in ${dataDir}`, async () => {
    for (const { namespace } of listProjects(dataDir))
      await endProjectProcess({ dataDir, namespace }, { clock, signal });
    await removeClusterInContainer(dataDir, { io, progress });
    await stopCluster(dataDir, { clock, signal });
    removeDataDir(dataDir);
  });
  const kept = existsSync(dataDir) ? readdirSync(dataDir).filter((one) => one[0] !== ".") : [];
  if (kept.length > 0) progress.say(`Kept what Sagong did not make: ${kept.join(", ")}`);
}
