/**
 * Opens and leaves a cluster that several projects may use. If `sagong dev` has started the cluster,
 * the last project that leaves it stops it.
 */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { ContainerCluster, type ContainerFlags } from "@sagong/orchestrator/in-container";
import { clusterProcess, type CommandContext, withStartTurn } from "@sagong/orchestrator/parts";
import type { DevProject } from "../../project/load-project.ts";
import { listProjects, projectFile } from "../../project/project-records.ts";
import {
  checkNetwork,
  type ClusterChoice,
  type DevCluster,
  openCluster,
  ignoredPortOffsetWarning,
} from "../dev-cluster.ts";
import { prepareContainerOpener } from "../dev-in-container.ts";
import { findProjectProcess, type ProjectLocation } from "./project-process.ts";

export interface ClusterOptions extends ClusterChoice, ContainerFlags {}

/** Asks the user any questions, and then resolves with the function that opens the cluster. */
export async function prepareClusterOpener(
  options: ClusterOptions,
  project: Pick<DevProject, "workloads">,
  context: CommandContext,
): Promise<() => Promise<DevCluster>> {
  const open =
    (await prepareContainerOpener(options, project, context)) ??
    localClusterOpener(options, context);
  return async () => {
    const cluster = await open();
    if (!cluster.isOwn) return cluster;
    const path = markerFilePath(options.dataDir);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, clusterIdOf(options.dataDir));
    return cluster;
  };
}

export async function isClusterRunning(dataDir: string, context: CommandContext): Promise<boolean> {
  const inContainer = ContainerCluster.find(dataDir, context);
  return inContainer ? inContainer.isRunning() : clusterProcess(dataDir)?.isReady === true;
}

/** Whether `leaveCluster()` would stop the cluster. */
export function isLastProjectInCluster(place: ProjectLocation): boolean {
  return isStartedByDev(place.dataDir) && otherProjects(place).length === 0;
}

export async function leaveCluster(
  cluster: DevCluster,
  place: ProjectLocation,
  { progress }: CommandContext,
): Promise<void> {
  if (!isStartedByDev(place.dataDir)) return;
  const others = otherProjects(place);
  if (others.length > 0) {
    cluster.release?.();
    progress.say(`The cluster keeps running for ${others.join(", ")}.`);
    return;
  }
  await progress.step("Stopping the cluster", () => cluster.stop());
  rmSync(markerFilePath(place.dataDir), { force: true });
}

function localClusterOpener(
  options: ClusterOptions,
  context: CommandContext,
): () => Promise<DevCluster> {
  const { dataDir } = options;
  const { clock, io, progress } = context;
  checkNetwork(options, progress);
  const open = (): Promise<DevCluster> => {
    // Another command may have started the cluster in the meantime, with other flags.
    if (clusterProcess(dataDir)?.isReady) checkNetwork(options, progress);
    const ignored = ignoredPortOffsetWarning(options);
    if (ignored !== undefined) progress.say(ignored);
    return openCluster(options, context);
  };
  return async () =>
    clusterProcess(dataDir)?.isReady
      ? open()
      : progress.step("Cluster", () => withStartTurn(dataDir, { clock, signal: io.signal }, open));
}

/**
 * Names of the other running projects. A project started with `-d` counts as running even if its
 * process was killed.
 */
function otherProjects({ dataDir, namespace: own }: ProjectLocation): readonly string[] {
  return listProjects(dataDir)
    .filter(({ namespace }) => namespace !== own)
    .filter(
      ({ namespace, runs }) => runs === "background" || findProjectProcess({ dataDir, namespace }),
    )
    .map(({ name }) => name);
}

function isStartedByDev(dataDir: string): boolean {
  const path = markerFilePath(dataDir);
  return existsSync(path) && readFileSync(path, "utf8") === clusterIdOf(dataDir);
}

/** The file that names the last cluster that `sagong dev` has started. */
function markerFilePath(dataDir: string): string {
  return projectFile(dataDir, "cluster", "started");
}

function clusterIdOf(dataDir: string): string {
  return String(clusterProcess(dataDir)?.pid ?? "in a container");
}
