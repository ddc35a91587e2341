/**
 * A minimal cluster in the test's process. It has one store member, an API server that reaches the
 * store by function calls (`storeChannels`), the controllers, and one node that runs pods as
 * processes. The system chooses all ports. Commands run as functions. They connect to the API
 * server's HTTPS port, using the kubeconfig that the server writes.
 */
import { mkdtemp } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { API_SERVER_ADD_ONS } from "@sagong/addons/apiserver";
import { controllerAddOns } from "@sagong/addons/controllers";
import { NODE_ADD_ONS } from "@sagong/addons/node";
import { NAMESPACES, SERVICE_ACCOUNTS } from "@sagong/api";
import { startApiServer } from "@sagong/apiserver";
import { seededRandom, silentLogger } from "@sagong/base";
import { realClock, removeTree } from "@sagong/base/real";
import { type Command, escapedOutput, type Io } from "@sagong/base/terminal";
import type { ObjectClient } from "@sagong/client";
import { startControllerManager } from "@sagong/controllers";
import { loadStoreConfig, startStore } from "@sagong/kv";
import { startNodeAgent } from "@sagong/node";
import { openProcessRuntime } from "@sagong/node/runtime";
import { startScheduler } from "@sagong/scheduler";

export interface CommandResult {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

export interface RunOptions {
  readonly stdin?: string;
  readonly signal?: AbortSignal;
  /** Environment variables in addition to KUBECONFIG. */
  readonly env?: Readonly<Record<string, string>>;
  /** Called whenever there is new standard output. Receives all output so far. */
  readonly onOut?: (text: string) => void;
}

export interface ObjectsCluster {
  readonly dir: string;
  readonly client: ObjectClient;
  readonly kubeconfig: string;
  readonly storeUrl: string;
  readonly api: Awaited<ReturnType<typeof startApiServer>>;
  /**
   * Runs a command: `run(getCommand, "pods -o name")`. Words are separated by spaces, and do not
   * include the command's name.
   */
  run(
    command: Command,
    words: string | readonly string[],
    options?: RunOptions,
  ): Promise<CommandResult>;
  close(): Promise<void>;
}

export interface CommandsInNamespace {
  readonly namespace: string;
  readonly run: (
    command: Command,
    words: string | readonly string[],
    options?: RunOptions,
  ) => Promise<CommandResult>;
}

/** Returns a function that creates a new namespace at each call, and runs commands in it. */
export function namespaceFactory(cluster: ObjectsCluster): () => Promise<CommandsInNamespace> {
  let count = 0;
  return async () => {
    const namespace = `test-${++count}`;
    await cluster.client.create(NAMESPACES, { metadata: { name: namespace } });
    await disableTokenMounts(cluster.client, namespace);
    return {
      namespace,
      run: (command, words, options) => {
        const args = typeof words === "string" ? words.split(" ").filter(Boolean) : words;
        const end = args.indexOf("--");
        // The flag goes before a container's command. It goes after the subcommand, because
        // `rollout` requires the subcommand first.
        const [own, rest] = end < 0 ? [args, []] : [args.slice(0, end), args.slice(end)];
        return cluster.run(command, [...own, "-n", namespace, ...rest], options);
      },
    };
  };
}

/** Disables service account tokens in pods, so that the namespace contains only the config maps of its test. */
async function disableTokenMounts(client: ObjectClient, namespace: string): Promise<void> {
  const key = { namespace, name: "default" };
  const wish = { automountServiceAccountToken: false };
  try {
    await client.create(SERVICE_ACCOUNTS, { metadata: key, ...wish });
  } catch {
    // The controller has already created the service account.
    await client.patch(SERVICE_ACCOUNTS, key, wish, { type: "merge" });
  }
}

const HOST = "127.0.0.1";

/** Only the store and the API server, so that objects change only through commands. */
export async function openObjectsServer(): Promise<ObjectsCluster> {
  const dir = await mkdtemp(join(tmpdir(), "sagong-objects-"));
  const around = { clock: realClock(), random: seededRandom(1), logger: silentLogger };
  const store = await startStore(storeConfig(dir), { ...around, randomSeed: 1 });
  const kubeconfig = join(dir, "kubeconfig");
  const api = await startApiServer(
    {
      addOns: API_SERVER_ADD_ONS,
      storeChannels: [store.memoryChannel()],
      pkiDir: join(dir, "pki"),
      kubeconfig,
      bindAddress: HOST,
      securePort: 0,
      objectPort: 0,
      version: "0.0.0",
    },
    around,
  );
  return {
    dir,
    client: api.inProcessClient(),
    kubeconfig,
    storeUrl: store.clientUrls[0] ?? "",
    api,
    run: (command, words, options) => run(command, words, { kubeconfig, ...options }),
    close: async () => {
      await api.close();
      await store.close();
      await removeTree(dir);
    },
  };
}

export async function openObjectsCluster(): Promise<ObjectsCluster> {
  const server = await openObjectsServer();
  const { dir, api, client } = server;
  const around = { clock: realClock(), random: seededRandom(2), logger: silentLogger };
  const dependencies = { ...around, client };
  const loops = [
    startControllerManager({ identity: "test", addOns: controllerAddOns() }, dependencies),
    startScheduler({ identity: "test" }, dependencies),
  ];
  const podCidr = "127.193.0.0/16";
  const rootDir = join(dir, "runtime");
  const runtime = await openProcessRuntime({ rootDir, podCidr }, around);
  const agent = await startNodeAgent(
    {
      nodeName: "node-1",
      dataDir: join(dir, "node-1"),
      address: HOST,
      port: 0,
      tls: { ...(await api.pki.nodeCertificate("node-1", [HOST])), ca: api.pki.ca },
      podCidr,
      agentVersion: "0.0.0",
      shutdownGraceMs: 2_000,
      hostEnv: { PATH: "/usr/local/bin:/usr/bin:/bin" },
    },
    { addOns: NODE_ADD_ONS, ...dependencies, runtime },
  );
  return {
    ...server,
    close: async () => {
      await agent.close();
      for (const loop of loops) await loop.close();
      await server.close();
    },
  };
}

function storeConfig(dir: string): Parameters<typeof startStore>[0] {
  const url = `http://${HOST}:0`;
  const loaded = loadStoreConfig(
    [
      "--name=m1",
      `--data-dir=${join(dir, "store")}`,
      `--listen-client-urls=${url}`,
      `--advertise-client-urls=${url}`,
      `--listen-peer-urls=${url}`,
      `--initial-advertise-peer-urls=${url}`,
      `--initial-cluster=m1=${url}`,
      "--heartbeat-interval=20",
      "--election-timeout=100",
    ],
    {},
  );
  if (loaded.kind === "config") return loaded.config;
  throw new Error(JSON.stringify(loaded));
}

async function run(
  command: Command,
  words: string | readonly string[],
  options: RunOptions & { readonly kubeconfig: string },
): Promise<CommandResult> {
  let out = "";
  let err = "";
  const write = (text: string | Uint8Array): void => {
    out += String(text);
    options.onOut?.(out);
  };
  const io: Io = {
    out: escapedOutput({ write, isTerminal: false }).text,
    err: escapedOutput({ write: (text) => (err += String(text)), isTerminal: false }).text,
    env: { ...options.env, KUBECONFIG: options.kubeconfig },
    stdin: (async function* () {
      await Promise.resolve();
      yield new TextEncoder().encode(options.stdin ?? "");
    })(),
    program: [""],
    isTerminal: false,
    columns: undefined,
    signal: options.signal ?? new AbortController().signal,
  };
  const args = typeof words === "string" ? words.split(" ").filter((word) => word !== "") : words;
  const code = await command(args, io);
  return { code, out, err };
}
