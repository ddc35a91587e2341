/**
 * Stops the pods recorded in the data folder of a node that will not be started again. After a
 * crash their processes keep running, and no agent would ever stop them.
 */
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import type { Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { type Clock, delay, type Logger, type Random } from "@sagong/base";
import { specGracePeriodMs } from "../pod/grace-period.ts";
import { ImageAccess } from "../pod/images/image-access.ts";
import { ImagePuller } from "../pod/images/image-puller.ts";
import { restorePod } from "../pod/pod-record.ts";
import { PodWorker } from "../pod/pod-worker.ts";
import { PortWatch } from "../pod/ports/port-watch.ts";
import { ProbeMetrics } from "../pod/probes/probe-metrics.ts";
import { UserRanges } from "../pod/user-ranges.ts";
import { VolumeError } from "../pod/volumes/volume-context.ts";
import type { ContainerState } from "../runtime/model/container-state.ts";
import type { PodSandbox } from "../runtime/model/pod-sandbox.ts";
import type { PodNetworkOptions } from "../runtime/network/open-network.ts";
import { openNodeRuntime } from "../runtime/open-runtime.ts";
import type { ContainerRuntime } from "../runtime/runtime.ts";
import { unmountVolumes } from "./unmount-volumes.ts";

export interface OrphanedPodsOptions {
  /** Data folder of a node agent that is not running. */
  readonly dataDir: string;
  /** Maximum grace period per pod, even if the pod asks for more. */
  readonly graceMsMax: number;
  /**
   * The pod network, if pods had their own addresses. Omit it if they shared the machine's network.
   */
  readonly network?: PodNetworkOptions | undefined;
}

export interface OrphanedPodsDependencies {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** Any range works, because no pod is started. */
const POD_CIDR = "127.64.0.0/16";

/**
 * Stops all running pods and returns their count. Their folders stay. If the node is started again,
 * its agent resumes the pods that are still wanted and removes the others.
 */
export async function endOrphanedPods(
  { dataDir, graceMsMax, network }: OrphanedPodsOptions,
  dependencies: OrphanedPodsDependencies,
): Promise<number> {
  const root = resolve(dataDir);
  const rootDir = join(root, "runtime");
  if (!existsSync(rootDir)) return 0;
  const runtime = await openNodeRuntime(
    { kind: "auto", rootDir, podCidr: POD_CIDR, network, imageDir: join(rootDir, "no-images") },
    dependencies,
  );
  const containers = await runtime.listContainers();
  const running = new Set(containers.filter(isRunning).map(({ sandboxId }) => sandboxId));
  const left = (await runtime.listPodSandboxes()).filter(({ id }) => running.has(id));
  await Promise.all(
    left.map((sandbox) => {
      const podDir = join(root, "pods", sandbox.config.uid);
      const pod = withCappedGracePeriod(restorePod(podDir, sandbox, containers), graceMsMax);
      return endPod(pod, { podDir, sandbox }, { ...dependencies, runtime });
    }),
  );
  await runtime.close();
  await unmountVolumes(root, dependencies.logger);
  return left.length;
}

function isRunning({ phase }: ContainerState): boolean {
  return phase !== "exited";
}

function withCappedGracePeriod({ metadata, spec }: Stored<Pod>, graceMsMax: number): Stored<Pod> {
  const deletionGracePeriodSeconds = Math.min(specGracePeriodMs(spec), graceMsMax) / 1_000;
  return { metadata: { ...metadata, deletionGracePeriodSeconds }, spec };
}

/** Ends a pod like an eviction: containers stop in the usual order, and their files stay. */
async function endPod(
  pod: Stored<Pod>,
  { podDir, sandbox }: { readonly podDir: string; readonly sandbox: PodSandbox },
  dependencies: OrphanedPodsDependencies & { readonly runtime: ContainerRuntime },
): Promise<void> {
  const { runtime } = dependencies;
  const ports = new PortWatch({
    ...dependencies,
    pods: () => [],
    services: () => [],
    event: () => {},
    onChange: () => {},
  });
  const refusal = { reason: "NodeGone", message: "The pod's node was not started again" };
  const worker = new PodWorker(
    pod,
    { podDir, logDir: sandbox.config.logDirectory, node: NO_NODE, refusal },
    {
      ...dependencies,
      ports,
      sources: NO_SOURCES,
      puller: new ImagePuller(dependencies.clock, new ImageAccess(dependencies.clock)),
      users: new UserRanges(runtime),
      probeCounts: new ProbeMetrics(),
      event: () => {},
      admitResize: () => undefined,
      onStatus: () => {},
      onFinished: () => {},
    },
  );
  const isOver = async (): Promise<boolean> => {
    const containers = await runtime.listContainers();
    return !containers.some((one) => one.sandboxId === sandbox.id && isRunning(one));
  };
  const forget = runtime.onChange((id) => void (id === sandbox.id && worker.requestSync()));
  worker.requestSync();
  while (!(await isOver())) await delay(dependencies.clock, POLL_MS);
  forget();
  await worker.close();
}

const POLL_MS = 20;

/** Placeholder, never read because no container is started. */
const NO_NODE = {
  hostIp: "",
  hostname: "",
  names: { servers: [], domain: "" },
  allocatable: {},
  hostEnv: {},
  apiServer: undefined,
  closedFolder: undefined,
};
const NO_SOURCES = {
  configMap: async () => undefined,
  secret: async () => undefined,
  accountToken: async () => "",
  trustAnchors: async () => "",
  podCertificate: async () => ({ key: "", cert: "" }),
  volumeOfClaim: async (name: string) => {
    throw new VolumeError(`persistentvolumeclaim "${name}" not found`);
  },
  mountCsi: async () => {
    throw new VolumeError("nothing is mounted any more");
  },
  mountDevice: async () => {
    throw new VolumeError("nothing is mounted any more");
  },
  expandFolder: async () => {},
  unpackImage: async () => {},
  requireDevices: async () => {},
  deviceVariables: async () => ({}),
  runtimeHandler: async () => "",
  judgeHostProcesses: async () =>
    ({ kind: "forbidden", message: "nothing starts any more" }) as const,
  services: async () => [],
};
