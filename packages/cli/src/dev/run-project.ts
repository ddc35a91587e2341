/** Runs `sagong dev`, from starting the cluster to stopping it. */
import { setMaxListeners } from "node:events";
import { existsSync, readdirSync } from "node:fs";
import { errorText } from "@sagong/base";
import { findKubeconfig, RestConnection } from "@sagong/client/rest";
import type { HostProcessPolicy } from "@sagong/node/runtime";
import { type NetworkKind, removeDataDir, stopCluster } from "@sagong/orchestrator/parts";
import type { CommandContext } from "../command-context.js";
import { type PodCheckWatch, watchPodCheck } from "../doctor/watch-pod-check.js";
import { ServiceBuilds } from "../images/services/service-builds.js";
import type { ContainerFlags } from "../in-container/container-flags.js";
import { openSession, type Session } from "../objects/session/session.js";
import { EXIT_FAILURE, EXIT_OK } from "../terminal.js";
import { AppLog } from "./app-log.js";
import { projectLabel, removeOwn } from "./deploy.js";
import {
  chooseNetwork,
  type DevCluster,
  openCluster,
  portOffsetWithoutEffect,
} from "./dev-cluster.js";
import { containerOpener, removeClusterInContainer } from "./dev-in-container.js";
import { LiveProject } from "./live-project.js";
import { type DevProject, loadProject, type ProjectChoice } from "./load-project.js";
import { runInShell } from "./run-program.js";
import { RunningApp } from "./running-app.js";

export interface DevOptions extends ProjectChoice, ContainerFlags {
  readonly dataDir: string;
  /** Whether all data of the cluster is deleted first. */
  readonly reset: boolean;
  /** Whether images are built even without a change. */
  readonly build?: boolean | undefined;
  readonly portOffset?: number | undefined;
  readonly network?: NetworkKind | undefined;
  readonly hostProcesses?: HostProcessPolicy | undefined;
  /** Services whose logs are shown. Empty: all. */
  readonly shown: readonly string[];
  /** Command to run once when the app is ready. */
  readonly test?: string | undefined;
  readonly timeoutMs: number;
}

/**
 * Maximum number of concurrent requests, including logs. Above this limit, Node warns about a leak.
 */
const MAX_REQUESTS = 2_000;

/** Resolves with the exit code of the test, if there is one. */
export async function runProject(options: DevOptions, context: CommandContext): Promise<number> {
  const { io, progress } = context;
  const project = await loadProject(options, io);
  for (const warning of project.warnings) progress.say(warning);
  if (options.reset) await reset(options.dataDir, context);
  const open = (await containerOpener(options, project, context)) ?? localOpener(options, context);
  const early = new ServiceBuilds(project.workloads, {
    ...context,
    say: progress.say,
    dataDir: options.dataDir,
    isForced: options.build,
  }).start(project.workloads);
  try {
    const cluster = await open();
    try {
      return await runInCluster({ project, cluster, options, early }, context);
    } finally {
      if (cluster.isOwn) await progress.step("\nStopping the cluster", () => cluster.stop());
    }
  } finally {
    await early.close();
  }
}

function localOpener(options: DevOptions, context: CommandContext): () => Promise<DevCluster> {
  const { progress } = context;
  const network = chooseNetwork(options, progress);
  const ignored = portOffsetWithoutEffect(options);
  if (ignored !== undefined) progress.say(ignored);
  return () => progress.step("Cluster", () => openCluster({ ...options, network }, context));
}

async function reset(dataDir: string, { io, clock, progress }: CommandContext): Promise<void> {
  const { signal } = io;
  await progress.step(`Deleting all data in ${dataDir}`, async () => {
    await removeClusterInContainer(dataDir, { io, progress });
    await stopCluster(dataDir, { clock, signal });
    removeDataDir(dataDir);
  });
  const kept = existsSync(dataDir) ? readdirSync(dataDir).filter((one) => one[0] !== ".") : [];
  if (kept.length > 0) progress.say(`Kept what Sagong did not make: ${kept.join(", ")}`);
}

interface Run {
  readonly project: DevProject;
  readonly cluster: DevCluster;
  readonly options: DevOptions;
  readonly early: ServiceBuilds;
}

async function runInCluster(run: Run, context: CommandContext): Promise<number> {
  const { project, cluster, options } = run;
  const { io, progress } = context;
  const config = findKubeconfig({ kubeconfig: cluster.kubeconfig, context: undefined, env: {} });
  const connection = new RestConnection(config);
  // Ctrl-C ends the work, but not the clean-up.
  const all = new AbortController();
  setMaxListeners(MAX_REQUESTS, all.signal);
  const session = await openSession(connection, config, { io, signal: all.signal });
  const app = new RunningApp(session, {
    say: progress.say,
    log: new AppLog(options.test === undefined ? io : { ...io, out: io.err }),
    shown: options.shown,
    isCompose: project.workloads.length > 0,
  });
  const following = app.follow();
  const label = projectLabel(options.paths);
  const podCheck = watchPodCheck(
    { dataDir: options.dataDir, isFresh: !cluster.isOwn },
    { ...context, say: progress.say },
  );
  try {
    return await Promise.race([
      runApp(run, { app, session, podCheck }, context),
      following.then(() => EXIT_FAILURE),
    ]);
  } catch (error) {
    if (!io.signal.aborted) throw error;
    return EXIT_OK;
  } finally {
    await podCheck.close();
    await app.close();
    try {
      await removeOwn(session, label);
      if (!cluster.isOwn) await app.ended(); // The cluster goes on, so the containers must end first.
    } catch (error) {
      progress.say(`Cannot remove the app: ${errorText(error)}`);
    }
    all.abort();
    await following.catch(() => {}); // Ended by the line above.
    connection.close();
  }
}

async function runApp(
  { project, cluster, options, early }: Run,
  {
    app,
    session,
    podCheck,
  }: { readonly app: RunningApp; readonly session: Session; readonly podCheck: PodCheckWatch },
  context: CommandContext,
): Promise<number> {
  const { io, progress } = context;
  const { dataDir, timeoutMs, test } = options;
  const load = (): Promise<DevProject> => loadProject(options, io);
  const live = new LiveProject(project, {
    ...context,
    session,
    app,
    dataDir,
    early,
    podsWork: podCheck.ended,
    timeoutMs,
    shareImage: cluster.shareImage,
    load,
    label: projectLabel(options.paths),
  });
  await live.start();
  if (test === undefined) {
    await live.follow();
    return EXIT_OK;
  }
  if ((await live.ready()) > 0) return EXIT_FAILURE;
  const shortfall = live.shortfall();
  if (shortfall !== undefined) progress.say(shortfall);
  else await podCheck.reported; // The cause of a failing test should stand before its output.
  return runInShell(test, { ...io, env: { ...io.env, KUBECONFIG: session.kubeconfig } });
}
