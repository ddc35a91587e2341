/**
 * A server in memory. Its volumes and backups are the node agent's own code, on real folders. Its
 * containers are records: a database keeps its rows in the file `rows` of its volume.
 */
import { spawnSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { NODE_ADD_ONS } from "@sagong/addons/node";
import { pendingDumpPath, VolumeBackups } from "@sagong/addons/testing";
import { ifFound, isApiError, keyOf, NODES, PODS, SECRETS } from "@sagong/api";
import type { Container as ContainerSpec, Node, Pod, PodStatus } from "@sagong/api/gen/core-v1";
import { hasEnded, isReady, volumeClaimNames } from "@sagong/api/types";
import { delay } from "@sagong/base";
import { type ComponentDependencies, EventRecorder } from "@sagong/client/controller";
import { LocalProvisioner, VolumeError } from "@sagong/node/testing";
import { type Container, type Database, ROW } from "../world.ts";
import { DUMP_HEADING } from "./programs.ts";

export interface ServerDependencies extends ComponentDependencies {
  /** Returns the version in an image. Undefined if no server has the image. */
  readonly readVersion: (image: string) => string | undefined;
  readonly onOverlap: (text: string) => void;
}

interface Running extends Container {
  readonly pod: Pod;
  readonly folder: string | undefined;
}

const RETRY_MS = 2_000;
/** A program keeps writing for this long after its pod was deleted. */
const STOP_MS = 2_000;
const ROOM = { cpu: "8", memory: "16Gi", pods: "100" };
const HOOK_PROGRAMS = {
  "dump-rows": `echo '${DUMP_HEADING}'; cat rows`,
  "load-rows": `sed 1d >rows`,
};
/** The results of hooks, by their inputs. A shell costs more than most steps. */
const hookResults = new Map<string, { code: number; stdout: Buffer; rows: string }>();

export class MemoryServer {
  readonly name: string;
  readonly backups: VolumeBackups;
  readonly dataDir: string;
  readonly #dependencies: ServerDependencies;
  readonly #provisioner: LocalProvisioner;
  readonly #events: EventRecorder;
  readonly #pods = new Map<string, Pod>();
  readonly #running = new Map<string, Running>();
  #isOn = true;

  constructor(name: string, dataDir: string, dependencies: ServerDependencies) {
    this.name = name;
    this.dataDir = dataDir;
    this.#dependencies = dependencies;
    this.#events = new EventRecorder({ component: "kubelet" }, dependencies);
    const options = { nodeName: name, dataDir, hostEnv: {} };
    const parts = { ...dependencies, events: this.#events };
    const runtime = {
      listPodSandboxes: async () =>
        [...this.#running.keys()].map((id) => ({ id, config: { uid: id } })),
      listContainers: async () =>
        [...this.#running].map(([id, { pod }]) => ({
          id,
          sandboxId: id,
          name: specOf(pod).name,
          phase: "running",
        })),
      exec: async (id: string, request: HookRequest) =>
        execHook(this.#running.get(id)?.folder ?? "", request),
    };
    this.#provisioner = new LocalProvisioner(options, { ...parts, addOns: NODE_ADD_ONS });
    this.backups = new VolumeBackups(options, {
      ...parts,
      runtime: runtime as never, // Hooks read only these fields.
      node: () => undefined,
      assignedPods: () => [...this.#pods.values()],
      claims: this.#provisioner.claims,
      onDumpLoaded: (pod) => void this.#report(pod, "Running", { running: {} }),
    });
  }

  start(): void {
    mkdirSync(join(this.dataDir, "volumes"), { recursive: true });
    this.#provisioner.start();
  }

  async register(): Promise<void> {
    const { name } = this;
    const status: Node["status"] = {
      capacity: ROOM,
      allocatable: ROOM,
      conditions: [{ type: "Ready", status: "True" }],
      addresses: [{ type: "InternalIP", address: "127.0.0.1" }],
      daemonEndpoints: { kubeletEndpoint: { Port: 1 } },
      nodeInfo: { architecture: "amd64" } as never, // Commands read only this field.
    };
    const metadata = { name, labels: { "kubernetes.io/hostname": name } };
    await this.#dependencies.client.create(NODES, { metadata, status });
    await this.#dependencies.client.patch(
      NODES,
      { name },
      { spec: { taints: null } },
      { type: "merge" },
    );
  }

  async close(): Promise<void> {
    this.#isOn = false;
    for (const part of [this.backups, this.#provisioner, this.#events]) await part.close();
  }

  listContainers(): readonly Container[] {
    return [...this.#running.values()].filter(({ folder }) => !isLoading(folder));
  }

  listStoredRows(): readonly string[] {
    const volumes = join(this.dataDir, "volumes");
    const inUse = [...this.#running.values()].flatMap(({ folder }) => folder ?? []);
    return [...readdirSync(volumes).map((name) => join(volumes, name)), ...inUse].flatMap(readRows);
  }

  /** Takes each change of a pod of this server. */
  onPod(pod: Pod, isGone: boolean): void {
    const { uid = "", deletionTimestamp } = pod.metadata;
    const before = this.#pods.get(uid);
    if (isGone) this.#pods.delete(uid);
    else this.#pods.set(uid, pod);
    this.backups.onPodChange(pod);
    if (before?.metadata.deletionTimestamp) return;
    if (isGone || deletionTimestamp) void this.#stop(pod);
    else if (!before && !hasEnded(pod)) void this.#run(pod);
  }

  async #stop(pod: Pod): Promise<void> {
    const { client, clock } = this.#dependencies;
    const { uid = "" } = pod.metadata;
    if (this.#running.has(uid)) await delay(clock, STOP_MS);
    if (!this.#isOn) return;
    this.#running.delete(uid);
    await ifCurrent(
      client.delete(PODS, keyOf(pod), { gracePeriodSeconds: 0, preconditions: { uid } }),
    );
  }

  async #run(pod: Pod): Promise<void> {
    while (this.#isWanted(pod) && !(await this.#tryToStart(pod)))
      await delay(this.#dependencies.clock, RETRY_MS);
  }

  #isWanted({ metadata: { uid = "" } }: Pod): boolean {
    return this.#isOn && this.#pods.has(uid) && !this.#pods.get(uid)?.metadata.deletionTimestamp;
  }

  async #tryToStart(pod: Pod): Promise<boolean> {
    const { image = "", command = [], args = [] } = specOf(pod);
    const [program, role] = [...command, ...args];
    const { namespace, uid = "" } = pod.metadata;
    const [name] = volumeClaimNames(pod);
    let folder: string | undefined;
    try {
      if (name)
        folder = (await this.#provisioner.volumeForClaim({ namespace, name })).spec?.local?.path;
    } catch (error) {
      if (!(error instanceof VolumeError) && this.#isOn) throw error;
      // The pod ran before this server's boot.
      if (this.#isOn && isReady(this.#pods.get(uid) ?? { metadata: {} }))
        await this.#report(pod, "Running", { waiting: { reason: "ContainerCreating" } });
      return false;
    }
    const version = this.#dependencies.readVersion(image);
    const variables = await this.#readVariables(pod);
    if (!this.#isWanted(pod) || !variables) return false;
    if (version === undefined) {
      await this.#report(pod, "Pending", { waiting: { reason: "ErrImagePull" } });
      return false;
    }
    if (program === "true") await this.#report(pod, "Succeeded", { terminated: { exitCode: 0 } });
    if (program === "false") await this.#report(pod, "Running", { terminated: { exitCode: 1 } });
    if (program !== "report") return true;
    // Without a claim, a database has its rows in the container.
    if (role === "database") folder ??= mkdtempSync(join(this.dataDir, "container-"));
    const { SERVICE: service = "", KEY: key = "" } = variables;
    for (const other of this.#running.values())
      if (folder !== undefined && other.folder === folder)
        this.#dependencies.onOverlap(`${service} has started on ${name} beside ${other.service}`);
    const database = folder === undefined ? undefined : databaseIn(folder);
    this.#running.set(uid, { pod, folder, server: this.name, service, version, key, database });
    await this.#report(pod, "Running", { running: {} });
    return true;
  }

  /** Undefined if a Secret is missing. */
  async #readVariables(pod: Pod): Promise<Record<string, string | undefined> | undefined> {
    const variables: Record<string, string | undefined> = {};
    for (const { name, value, valueFrom } of specOf(pod).env ?? []) {
      variables[name] = value;
      if (!valueFrom?.secretKeyRef) continue;
      const { name: secretName = "", key } = valueFrom.secretKeyRef;
      const secretKey = { ...keyOf(pod), name: secretName };
      const secret = await ifFound(this.#dependencies.client.get(SECRETS, secretKey));
      if (!secret) return undefined;
      variables[name] = atob(secret.data?.[key] ?? "");
    }
    return variables;
  }

  async #report(pod: Pod, phase: PodStatus["phase"], state: object): Promise<void> {
    const { name, image } = specOf(pod);
    const { uid = "" } = pod.metadata;
    const running = this.#running.get(uid);
    const ready = running !== undefined;
    const states = { ContainersReady: ready, Ready: ready && !isLoading(running.folder) };
    const lastTransitionTime = "2020-01-01T00:00:00Z";
    const status = {
      phase,
      conditions: Object.entries(states).map(([type, is]) => ({
        type,
        status: is ? "True" : "False",
        lastTransitionTime,
      })),
      containerStatuses: [
        {
          name,
          image,
          imageID: "",
          restartCount: 0,
          ready,
          state: ready ? { running: { startedAt: lastTransitionTime } } : state,
        },
      ],
    };
    const options = { type: "merge", subresource: "status" } as const;
    await ifCurrent(
      this.#dependencies.client.patch(PODS, keyOf(pod), { metadata: { uid }, status }, options),
    );
  }
}

const specOf = (pod: Pod): ContainerSpec => pod.spec?.containers[0] ?? { name: "" };
const isLoading = (folder: string | undefined): boolean =>
  folder !== undefined && existsSync(pendingDumpPath(folder));

/** The pod may be gone, or replaced by another one with its name. */
async function ifCurrent(write: Promise<unknown>): Promise<void> {
  await write.catch((error: unknown) => {
    if (!isApiError(error, "NotFound", "Conflict", "Invalid")) throw error;
  });
}

function readRows(folder: string): readonly string[] {
  const file = join(folder, "rows");
  return (existsSync(file) ? readFileSync(file, "utf8").match(ROW) : null) ?? [];
}

function databaseIn(folder: string): Database {
  const file = join(folder, "rows");
  writeFileSync(file, "", { flag: "a" });
  return {
    readRows: async () => readRows(folder),
    addRow: async (row) => writeFileSync(file, `${row}\n`, { flag: "a" }),
    deleteRows: async () => writeFileSync(file, ""),
  };
}

interface HookRequest {
  readonly command: readonly string[];
  readonly stdin: boolean;
}

/** Writes the programs that hooks call into `folder`. */
export function writeHookPrograms(folder: string): void {
  for (const [name, script] of Object.entries(HOOK_PROGRAMS))
    writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
}

/** Runs a hook with this machine's shell, in the volume's folder. */
function execHook(cwd: string, { command, stdin: hasInput }: HookRequest): object {
  const [stdin, stdout, stderr] = [new PassThrough(), new PassThrough(), new PassThrough()];
  const [program = "", ...args] = command;
  const file = join(cwd, "rows");
  const run = async (): Promise<number> => {
    const input = Buffer.concat(hasInput ? await stdin.toArray() : []);
    const key = JSON.stringify([command, input, readFileSync(file, "utf8")]);
    const spawn = () => {
      const env = { PATH: `${join(cwd, "../../../bin")}:/usr/bin:/bin` };
      const { status, stdout: output } = spawnSync(program, args, { cwd, input, env });
      return { code: status ?? 1, stdout: output, rows: readFileSync(file, "utf8") };
    };
    const result = hookResults.get(key) ?? spawn();
    hookResults.set(key, result);
    writeFileSync(file, result.rows);
    stdout.end(result.stdout);
    stderr.end();
    return result.code;
  };
  return { stdin: hasInput ? stdin : undefined, stdout, stderr, exited: run(), close: () => {} };
}
