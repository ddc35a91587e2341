/**
 * An in-memory cluster for tests of releases: the real API server and workload controllers, and a
 * simulated node. The name of a pod's image decides what the pod does.
 */
import { API_SERVER_ADD_ONS } from "@sagong/addons/apiserver";
import { isApiError, keyOf, PODS } from "@sagong/api";
import type { ContainerState, Pod, PodStatus } from "@sagong/api/gen/core-v1";
import { ApiServer, createAdmission } from "@sagong/apiserver";
import { type Clock, seededRandom, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import type { ObjectClient } from "@sagong/client";
import { ControllerContext, EventRecorder } from "@sagong/client/controller";
import { ApiCalls, discover } from "@sagong/client/objects";
import type { RestConnection, RestRequest } from "@sagong/client/rest";
import type { Session } from "@sagong/client/session";
import {
  DeploymentController,
  GarbageCollector,
  JobController,
  PersistentVolumeController,
  ReplicaSetController,
  StatefulSetController,
} from "@sagong/controllers";
import { type MemoryCluster, openMemoryCluster } from "@sagong/insight/fork";
import { sendInProcess } from "./send-in-process.ts";

export interface ReleaseCluster {
  readonly client: ObjectClient;
  /** `namespace/image` of each pod that has started, in order. */
  readonly started: readonly string[];
  /** Reports each change of a pod, in the order of the store. */
  onPod(listener: (pod: Pod | undefined, before: Pod | undefined) => void): void;
  readonly send: RestConnection["stream"];
  session(namespace: string, options?: SessionOptions): Session;
  close(): Promise<void>;
}

export interface ReleaseClusterOptions {
  /** Adds the controller of claims and volumes. */
  readonly bindsVolumes?: boolean;
  /** Whether the caller brings nodes that run the pods. Objects then pass the default admission. */
  readonly hasNodes?: boolean;
  readonly clock?: Clock;
}

export interface SessionOptions {
  readonly print?: (text: string) => void;
  /** Called before each request that changes something. */
  readonly onWrite?: () => void;
  readonly signal?: AbortSignal;
  /** Default: the real clock, with short polls. */
  readonly clock?: Clock;
}

const LONG_AGO = "2020-01-01T00:00:00Z";
const POLL_MS = { longest: 250, shortened: 10 };
const NOT_ADMITTED = ["MutatingAdmissionWebhook", "ValidatingAdmissionWebhook", "ServiceAccount"];
/** All clusters share the schema, whose caches take long to fill. */
let schema: MemoryCluster["schema"] | undefined;

export async function openReleaseCluster({
  bindsVolumes,
  hasNodes,
  clock = realClock(),
}: ReleaseClusterOptions = {}): Promise<ReleaseCluster> {
  const admission =
    hasNodes &&
    createAdmission(
      { disabled: NOT_ADMITTED, addOns: API_SERVER_ADD_ONS },
      { logger: silentLogger },
    );
  const cluster = await openMemoryCluster({ clock, schema, ...(admission && { admission }) });
  const { client, registry } = cluster;
  schema = cluster.schema;
  const around = { client, clock, random: seededRandom(1), logger: silentLogger };
  const api = ApiServer.inProcess({
    ...around,
    registry,
    schema,
    isStoreReady: () => Promise.resolve(true),
    nodeClient: { cert: "", key: "", ca: "" },
  });
  const server = "https://cluster.test";
  const send = (request: RestRequest) => sendInProcess(api.handle, request);
  const [context, recorder] = [
    new ControllerContext({ ...around, keepsWholePods: true }),
    new EventRecorder({ component: "test" }, around),
  ];
  const controllers = [
    ...[DeploymentController, ReplicaSetController, StatefulSetController, JobController].map(
      (Controller) => new Controller(context, recorder),
    ),
    ...(bindsVolumes ? [new PersistentVolumeController(context, recorder)] : []),
    new GarbageCollector(context, recorder, await client.resources()),
  ];
  const started: string[] = [];
  const pods = context.informer(PODS);
  await context.waitForSync();
  pods.onChange((pod, before) => {
    if (!pod || before || hasNodes) return;
    const { name = "", image = "" } = pod.spec?.containers[0] ?? {};
    started.push(`${pod.metadata.namespace}/${image}`);
    const patch = { status: statusOf(name, image) };
    void client
      .patch(PODS, keyOf(pod), patch, { type: "merge", subresource: "status" })
      .catch((error: unknown) => {
        if (!isApiError(error, "NotFound")) throw error;
      });
  });
  for (const controller of controllers) controller.start();
  const never = new AbortController().signal;
  const resources = await discover(
    new ApiCalls({ stream: send } as RestConnection, { onWarning: () => {}, signal: never }), // Discovery opens no channels.
  );
  return {
    client,
    started,
    send,
    onPod: (listener) => pods.onChange(listener),
    session: (
      namespace,
      { print = () => {}, onWrite, signal = never, clock: own = withShortPolls(clock) } = {},
    ) => {
      const stream = (request: RestRequest) => {
        if (request.method !== "GET" && !request.path.includes("dryRun")) onWrite?.();
        return send(request);
      };
      const calls = new ApiCalls({ stream } as RestConnection, { onWarning: print, signal }); // Releases open no channels.
      const stdin = (async function* () {})();
      const io = {
        program: [""] as const,
        out: print,
        err: print,
        env: {},
        stdin,
        isTerminal: false,
        columns: undefined,
        signal,
      };
      return {
        calls,
        resources,
        namespace,
        isNamespaceGiven: true,
        clock: own,
        io,
        server,
        signal,
      };
    },
    close: async () => {
      for (const part of [...controllers, recorder, context, api, cluster]) await part.close();
    },
  };
}

function withShortPolls(clock: Clock): Clock {
  return {
    wallMs: () => clock.wallMs(),
    monotonicMs: () => clock.monotonicMs(),
    schedule: (ms, work) => clock.schedule(ms <= POLL_MS.longest ? POLL_MS.shortened : ms, work),
  };
}

function statusOf(name: string, image: string): Pod["status"] {
  const status = (phase: PodStatus["phase"], state: ContainerState, ready = false): PodStatus => ({
    phase,
    conditions: [{ type: "Ready", status: ready ? "True" : "False", lastTransitionTime: LONG_AGO }],
    containerStatuses: [{ name, image, imageID: "", restartCount: 0, ready, state }],
  });
  if (image.startsWith("done")) return status("Succeeded", { terminated: { exitCode: 0 } });
  if (image.startsWith("fails")) return status("Failed", { terminated: { exitCode: 3 } });
  if (image.startsWith("crashes")) return status("Running", { terminated: { exitCode: 1 } });
  if (image.startsWith("missing"))
    return status("Pending", { waiting: { reason: "ErrImagePull" } });
  return status("Running", { running: { startedAt: LONG_AGO } }, !image.startsWith("hangs"));
}
