/**
 * `sagong dev` with its cluster in a container. The command itself stays on this machine, so that
 * builds, logins, file watches, published ports and tests work as they do without a container. Only
 * images must be copied into the container.
 */
import { statSync } from "node:fs";
import type { Io } from "@sagong/base/terminal";
import {
  chooseContainer,
  type ContainerChoice,
  ContainerCluster,
  type ContainerContext,
  type ContainerFlags,
  requirePodNetwork,
  shareImage,
} from "@sagong/orchestrator/in-container";
import {
  freePortOffset,
  missingForImages,
  lastPortOffset,
  recordedMembers,
} from "@sagong/orchestrator/parts";
import type { DevProject } from "../project/load-project.ts";
import type { DevCluster } from "./dev-cluster.ts";
import { offerContainer } from "./offer-container.ts";
import { mountedPaths } from "./watch/prepare-shared-folders.ts";

interface DevChoice extends ContainerFlags {
  readonly dataDir: string;
  readonly portOffset?: number | undefined;
  readonly network?: string | undefined;
  readonly hostProcesses?: string | undefined;
}

/**
 * Resolves with the function that opens the cluster. Undefined if the cluster runs directly on this
 * machine.
 */
export async function prepareContainerOpener(
  options: DevChoice,
  { workloads }: Pick<DevProject, "workloads">,
  context: ContainerContext & { readonly io: Io },
): Promise<(() => Promise<DevCluster>) | undefined> {
  const { dataDir } = options;
  const container =
    chooseContainer(options, dataDir) ??
    (await offerContainer(
      {
        obstacle: missingForImages({ isSingle: false }),
        isNew: recordedMembers(dataDir) === undefined,
      },
      context,
    ));
  return container && (() => openCluster({ ...options, ...container, workloads }, context));
}

async function openCluster(
  options: DevChoice & ContainerChoice & Pick<DevProject, "workloads">,
  context: ContainerContext,
): Promise<DevCluster> {
  const { dataDir, engine, workloads } = options;
  requirePodNetwork(options);
  const cluster = ContainerCluster.open(dataDir, engine, context, "sagong dev --reset");
  const isOwn = !(await cluster.isRunning());
  const start = async () => {
    const { members } = cluster;
    const portOffset =
      options.portOffset ??
      (members === undefined ? await freePortOffset(dataDir) : lastPortOffset(dataDir));
    const folders = workloads
      .flatMap(({ mounts }) => mountedPaths(mounts).map(({ source }) => source))
      .filter((path) => statSync(path, { throwIfNoEntry: false })?.isDirectory());
    const startArgs = [
      "--single",
      ...(options.hostProcesses ? [`--host-processes=${options.hostProcesses}`] : []),
    ];
    return cluster.start({ ...options, members: members ?? 1, portOffset, folders, startArgs });
  };
  await (isOwn ? start() : cluster.ready(options));
  return {
    isOwn,
    shareImage: (image, around) => shareImage(cluster, image, around),
    stop: () => cluster.stop(),
  };
}

/** If the folder's cluster runs in a container, deletes the cluster with all its data. */
export async function removeClusterInContainer(
  dataDir: string,
  context: ContainerContext,
): Promise<void> {
  await ContainerCluster.find(dataDir, context)?.remove();
}
