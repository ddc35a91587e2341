/** A node agent with the process runtime, its own data folder, and an in-memory cluster. */
import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { mkdtempSync, readFileSync } from "node:fs";
import { request } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isApiError } from "@sagong/api/api-status";
import type { Container, ContainerStatus, Pod } from "@sagong/api/gen/core-v1";
import {
  CONFIG_MAPS,
  EVENTS,
  NAMESPACES,
  PODS,
  ROOT_CA_NAME,
  SERVICE_ACCOUNTS,
} from "@sagong/api/resources";
import { ServiceAccountTokens } from "@sagong/apiserver/authentication/service-account-tokens";
import { InProcessClient } from "@sagong/apiserver/registry/in-process-client";
import { seededRandom, silentLogger } from "@sagong/base";
import { randomSeed, realClock } from "@sagong/base/real";
import type { ObjectClient } from "@sagong/client/object-client";
import { type ClusterPki, type KeyPair, openPki } from "@sagong/client/pki/pki";
import { openServiceAccountKey } from "@sagong/client/pki/open-sa-key";
import { type NodeAgent, startNodeAgent } from "@sagong/node/agent/agent";
import type { NodeAgentOptions } from "@sagong/node/agent/agent-options";
import { removeMountedFolder } from "@sagong/node/agent/pod/volumes/mounts";
import type { Signals } from "@sagong/node/agent/pressure/node-pressure";
import type { NodeRuntimeDependencies } from "@sagong/node/agent/runtime/open-runtime";
import { openProcessRuntime } from "@sagong/node/agent/runtime/process/process-runtime";
import type { ContainerRuntime } from "@sagong/node/agent/runtime/runtime";
import { vi } from "vitest";
import { openMemoryCluster } from "./memory-cluster.js";

export interface AgentCluster {
  readonly client: ObjectClient;
  readonly dataDir: string;
  /** Closes the agent and starts another one on the same folder. */
  restart(between?: () => Promise<void>, options?: Partial<NodeAgentOptions>): Promise<void>;
  /** Creates a pod on this node. `spec` overrides or adds fields. */
  run(name: string, containers: readonly Container[], spec?: PodSpecParts): Promise<Pod>;
  get(name: string): Promise<Pod>;
  remove(name: string, gracePeriodSeconds?: number): Promise<void>;
  /** Resolves with the pod once `check` does not throw. */
  until(name: string, check: (pod: Pod) => void): Promise<Pod>;
  /** Resolves when the pod no longer exists. */
  gone(name: string): Promise<void>;
  /** Events of a pod in the form `reason: message`, ordered by time. */
  events(name: string): Promise<readonly string[]>;
  /** Response of the agent's server to a request for a container's log. */
  log(pod: string, container: string, query?: string): Promise<string>;
  /** Path of an attempt's CRI log file. */
  logFile(pod: Pod, container: string, attempt?: number): string;
  close(): Promise<void>;
}

export type PodSpecParts = Partial<NonNullable<Pod["spec"]>>;

export interface AgentClusterOptions {
  readonly podCidr: string;
  readonly clusterDns?: readonly string[];
  /** If set, containers end with their agent. Default: they keep running. */
  readonly shutdownGraceMs?: number;
  /** Whether the data folder is in a folder that other users may not enter, like root's home. */
  readonly isInClosedFolder?: boolean;
  /** Reads the free resources. Default: those of the machine. */
  readonly readSignals?: () => Signals;
  /** Awaited before each check of the ports. */
  readonly beforePortLook?: () => Promise<void>;
  /** Folder with the drivers' device descriptions, relative to the data folder. */
  readonly cdiFolder?: string;
  /** Opens the runtime in this folder. Default: the process runtime. */
  readonly openRuntime?: (
    rootDir: string,
    parts: NodeRuntimeDependencies,
  ) => Promise<ContainerRuntime>;
}

const NODE = "node-1";
/** Timeout of tests with real processes, which start slowly on a busy machine. */
export const PROCESS_TEST_TIMEOUT_MS = 30_000;
const WAIT = { timeout: 20_000, interval: 10 };

/** Resolves with what `check` returns once it does not throw. */
export function eventually<T>(check: () => T | Promise<T>): Promise<T> {
  return vi.waitFor(check, WAIT);
}

export async function openAgentCluster({
  podCidr,
  shutdownGraceMs = 0,
  isInClosedFolder = false,
  beforePortLook,
  readSignals,
  clusterDns,
  cdiFolder,
  openRuntime = (rootDir, parts) => openProcessRuntime({ rootDir, podCidr }, parts),
}: AgentClusterOptions): Promise<AgentCluster> {
  const clock = realClock();
  const ownDir = mkdtempSync(join(tmpdir(), "sagong-agent-"));
  const dataDir = isInClosedFolder ? join(ownDir, "node") : ownDir;
  const pki = await openPki(join(dataDir, "pki"), { clock });
  const tls = await pki.nodeCertificate(NODE, ["127.0.0.1"]);
  const cluster = await openMemoryCluster({ clock });
  await cluster.client.create(NAMESPACES, { metadata: { name: "kube-node-lease" } });
  const tokens = new ServiceAccountTokens({
    client: cluster.client,
    openKey: () => openServiceAccountKey(join(dataDir, "pki")),
    clock,
    logger: silentLogger,
    newUid: randomUUID,
  });
  const client = new InProcessClient({ ...cluster, clock, tokens });
  // Objects that controllers create in every namespace.
  await client.create(SERVICE_ACCOUNTS, { metadata: { namespace: "default", name: "default" } });
  await client.create(CONFIG_MAPS, {
    metadata: { namespace: "default", name: ROOT_CA_NAME },
    data: { "ca.crt": pki.ca },
  });
  const start = async (options?: Partial<NodeAgentOptions>): Promise<NodeAgent> => {
    const parts = { clock, random: seededRandom(randomSeed()), logger: silentLogger };
    const runtime = await openRuntime(join(dataDir, "runtime"), parts);
    const find = runtime.findPortHolders?.bind(runtime);
    if (beforePortLook && find) {
      runtime.findPortHolders = async (places) => {
        await beforePortLook();
        return find(places);
      };
    }
    return startNodeAgent(
      {
        nodeName: NODE,
        dataDir,
        address: "127.0.0.1",
        port: 0,
        tls: { ca: pki.ca, ...tls },
        podCidr,
        apiServer: { host: "127.0.0.1", port: 6443 },
        clusterDns,
        shutdownGraceMs,
        cdiFolders: cdiFolder === undefined ? undefined : [join(dataDir, cdiFolder)],
        agentVersion: "test",
        hostEnv: { PATH: "/usr/local/bin:/usr/bin:/bin" },
        ...options,
      },
      { ...parts, client, runtime, ...(readSignals ? { readSignals } : {}) },
    );
  };
  let agent = await start();
  const get = (name: string): Promise<Pod> => client.get(PODS, { namespace: "default", name });
  const gone = (name: string): Promise<void> =>
    eventually(async () => {
      if (!(await isGone(get(name)))) throw new Error(`pod ${name} is still there`);
    });
  return {
    client,
    dataDir,
    get,
    restart: async (between, options) => {
      await agent.close();
      await between?.();
      agent = await start(options);
    },
    run: async (name, containers, spec = {}) => {
      const key = { namespace: "default", name };
      // If the test is retried, the pod of the first attempt may still exist.
      if (!(await isGone(get(name)))) {
        await client.delete(PODS, key, { gracePeriodSeconds: 0 });
        await gone(name);
      }
      return client.create(PODS, {
        metadata: { ...key, labels: { app: name } },
        spec: {
          nodeName: NODE,
          containers: containers.map((one) => ({ image: "none", ...one })),
          ...spec,
        },
      });
    },
    remove: (name, gracePeriodSeconds) =>
      client.delete(PODS, { namespace: "default", name }, { gracePeriodSeconds }),
    until: (name, check) =>
      eventually(async () => {
        const pod = await get(name);
        check(pod);
        return pod;
      }),
    gone,
    events: async (name) => {
      const { items } = await client.list(EVENTS, { namespace: "default" });
      return items
        .filter(({ involvedObject }) => involvedObject.name === name)
        .map(({ reason, message }) => `${reason}: ${message}`);
    },
    log: (pod, container, query = "") =>
      fetchText(
        pki,
        { tls, port: agent.port },
        `/containerLogs/default/${pod}/${container}${query}`,
      ),
    logFile: ({ metadata }, container, attempt = 0) =>
      join(
        dataDir,
        "logs/pods",
        `default_${metadata.name}_${metadata.uid}`,
        container,
        `${attempt}.log`,
      ),
    close: async () => {
      const { items } = await client.list(PODS, { namespace: "default" });
      for (const { metadata } of items) {
        const key = { namespace: "default", name: metadata.name ?? "" };
        await client.delete(PODS, key, { gracePeriodSeconds: 0 });
      }
      await eventually(() => {
        if (processesIn(dataDir).length > 0) throw new Error("processes are still there");
      });
      await agent.close();
      await cluster.close();
      await removeMountedFolder(ownDir);
    },
  };
}

/** Returns the process ids of the containers' wrappers below `dataDir`, one per running container. */
export function processesIn(dataDir: string): number[] {
  const lines = execFileSync("ps", ["-eo", "pid=,args="], { encoding: "utf8" }).split("\n");
  return lines
    .filter((line) => line.includes("sagong-container") && line.includes(dataDir))
    .filter((line) => !line.includes("(sh)"))
    .map((line) => Number(line.trim().split(" ")[0]));
}

/** A script that runs until SIGTERM, and then ends at once. */
export const FOREVER = "trap 'exit 0' TERM; while :; do sleep 0.02; done";

/** Returns a container that runs a shell script. */
export function sh(name: string, script: string, more: Partial<Container> = {}): Container {
  return { name, image: "none", command: ["sh", "-c", script], ...more };
}

/** Returns the status of a container, and throws if there is none. */
export function statusOf({ status }: Pod, name: string): ContainerStatus {
  const all = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
  const found = all.find((one) => one.name === name);
  if (!found) throw new Error(`There is no status of container ${name}`);
  return found;
}

export function conditionOf({ status }: Pod, type: string): string | undefined {
  return status?.conditions?.find((one) => one.type === type)?.status;
}

/** Returns the lines of a CRI log file without their timestamps. */
export function linesOf(path: string): string[] {
  const lines = readFileSync(path, "utf8").trimEnd().split("\n");
  return lines.map((line) => line.slice(line.indexOf(" ") + 1));
}

async function isGone(get: Promise<Pod>): Promise<boolean> {
  try {
    await get;
    return false;
  } catch (error) {
    if (isApiError(error, "NotFound")) return true;
    throw error;
  }
}

function fetchText(
  pki: ClusterPki,
  { tls, port }: { readonly tls: KeyPair; readonly port: number },
  path: string,
): Promise<string> {
  return new Promise((resolve, reject) => {
    const call = request({ host: "127.0.0.1", port, path, ca: pki.ca, ...tls }, (response) => {
      let text = "";
      response.setEncoding("utf8").on("data", (chunk: string) => {
        text += chunk;
      });
      response.once("end", () => resolve(text));
      response.once("error", reject);
    });
    call.once("error", reject);
    call.end();
  });
}
