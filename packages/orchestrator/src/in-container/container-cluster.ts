/**
 * A cluster in one privileged container. The engine knows whether the cluster runs. Each start
 * creates a new container. The data is on a volume with the container's name.
 */
import { randomBytes } from "node:crypto";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { delay } from "@sagong/base";
import { IS_LINUX, realClock, replaceFile } from "@sagong/base/real";
import type { Io } from "@sagong/base/terminal";
import { renewKubeconfig } from "@sagong/client/pki";
import { isPortFree } from "../layout/check-ports.ts";
import { writeEnvironmentFile } from "../layout/environment-file.ts";
import type { ClusterLayout } from "../layout/layout.ts";
import { ClusterError } from "../layout/options.ts";
import {
  claimToolFolder,
  recordUserFiles,
  removeOwnFiles,
  listUnexpectedEntries,
} from "../layout/own-files.ts";
import { CLIENT_PORT } from "../layout/ports.ts";
import type { Progress } from "../run/progress.ts";
import { BASE_IMAGE, type ContainerChoice } from "./choose-container.ts";
import {
  type ContainerRecord,
  type EngineName,
  readContainerRecord,
  writeContainerRecord,
} from "./container-record.ts";
import { Engine, type EngineCall } from "./engine.ts";
import { startHostRelay } from "./host-relay.ts";
import { ensureNodeImage } from "./node-image.ts";
import type { ClusterAccess } from "./node-messages.ts";
import {
  canShare,
  clusterPorts,
  containerLayout,
  LABEL,
  RELAY_KEY,
  runArguments,
  sharedFolders,
} from "./run-arguments.ts";

export interface ContainerStartOptions extends Omit<ContainerChoice, "engine"> {
  readonly members: number;
  readonly portOffset: number;
  /** Further flags for `sagong start` in the container. */
  readonly startArgs: readonly string[];
  /** Folders to share in addition to the current folder. */
  readonly folders?: readonly string[];
}

export interface ContainerContext {
  readonly io: Pick<Io, "env" | "program" | "signal">;
  readonly progress: Progress;
}

/** Maximum time of an orderly stop, after which the engine kills the container. */
const STOP_SECONDS = 120;
/** Number of output lines from the container that are shown to explain a failed start. */
const LAST_LINES = 20;
const NAME_CHARACTERS_MAX = 30;
const KEY_BYTES = 16;
/** Maximum wait for the relay's end. The port may belong to another program instead. */
const RELAY_END_MS = 5_000;
const RELAY_POLL_MS = 50;

export class ContainerCluster {
  readonly engine: Engine;
  readonly #dataDir: string;
  readonly #context: ContainerContext;
  #record: ContainerRecord;

  private constructor(dataDir: string, record: ContainerRecord, context: ContainerContext) {
    this.engine = new Engine(record.engine, context.io.env);
    this.#dataDir = dataDir;
    this.#record = record;
    this.#context = context;
  }

  /** Undefined if the folder has no cluster in a container. */
  static find(dataDir: string, context: ContainerContext): ContainerCluster | undefined {
    const record = readContainerRecord(dataDir);
    return record && new ContainerCluster(dataDir, record, context);
  }

  /**
   * Returns the folder's cluster, or a new cluster. Throws `ClusterError` if the folder contains
   * anything else.
   */
  static open(
    dataDir: string,
    engine: EngineName,
    context: ContainerContext,
    resetCommand: string,
  ): ContainerCluster {
    const refusal = (why: string): ClusterError =>
      new ClusterError(
        `Cannot use --in ${engine}: ${dataDir} ${why}; choose another --data-dir, or delete all its data with \`${resetCommand} --in ${engine}\``,
      );
    const found = ContainerCluster.find(dataDir, context);
    if (found?.engine.name === engine) return found;
    if (found) throw refusal(`has a cluster in ${found.engine.name}`);
    if (listUnexpectedEntries(dataDir).length > 0)
      throw refusal("is not empty, and has no cluster in a container");
    const project = basename(dirname(dataDir)).replaceAll(/\W+/g, "-");
    const name = `sagong-${project.slice(0, NAME_CHARACTERS_MAX)}-${randomBytes(4).toString("hex")}`;
    return new ContainerCluster(dataDir, { engine, name }, context);
  }

  get name(): string {
    return this.#record.name;
  }

  /** Undefined until the cluster has run. */
  get members(): number | undefined {
    return this.#record.members;
  }

  /** Rejects with `ClusterError` if the engine does not answer. */
  async isRunning(): Promise<boolean> {
    return isListed(this.engine, this.name, ["ps"]);
  }

  /** Resolves when the cluster is ready. After a failure, no container is left. */
  async start({ members, portOffset, ...start }: ContainerStartOptions): Promise<ClusterLayout> {
    const { io, progress } = this.#context;
    const { engine, name } = this;
    const dataDir = this.#dataDir;
    if (!canShare(dataDir))
      throw new ClusterError(`Cannot share ${dataDir} with a container; choose another --data-dir`);
    const layout = containerLayout({ dataDir, members, portOffset });
    await requireFreePorts(layout);
    const baseImage = start.baseImage ?? this.#record.baseImage;
    const image = await ensureNodeImage(baseImage ?? BASE_IMAGE, { ...io, engine, progress });
    await this.#prepareData({ ...this.#record, baseImage, portOffset, wasReady: false });
    const workingDir = resolve(".");
    const wanted = [workingDir, dataDir, ...(start.folders ?? [])];
    for (const folder of wanted.filter((one) => !canShare(one)))
      progress.say(`The container cannot have ${folder} at the same path, so pods do not get it.`);
    const args = runArguments({
      ...start,
      name,
      image,
      layout,
      workingDir,
      folders: sharedFolders(wanted),
      // On other platforms than Linux, the engine runs in a virtual machine.
      hasModules: !IS_LINUX || existsSync("/lib/modules"),
      env: io.env,
    });
    await engine.tryRun(["rm", name]); // Left by a restart of the machine. One that runs is refused.
    return progress.step(`Cluster in the container ${name}`, async () => {
      const key = randomBytes(KEY_BYTES).toString("hex");
      const withKey = new Engine(engine.name, { ...io.env, [RELAY_KEY]: key });
      await withKey.run(args).catch(async (error: unknown) => {
        await engine.tryRun(["rm", name]);
        throw error;
      });
      try {
        await startHostRelay(this.#record, { layout, key }, io).catch((cause: unknown) =>
          this.#explainFailure(cause),
        );
        return await this.ready();
      } catch (error) {
        await this.stop();
        throw error;
      }
    });
  }

  /**
   * Waits for the cluster of the running container, and writes the files for clients on this machine.
   * Rejects with `ClusterError` if `hostProcesses` is `never`, and the cluster runs without that.
   */
  async ready(
    wanted: { readonly hostProcesses?: string | undefined } = {},
  ): Promise<ClusterLayout> {
    const { io, progress } = this.#context;
    const answer = await this.runSagong(["container-node", "access"], io).catch((cause: unknown) =>
      this.#explainFailure(cause),
    );
    const told = JSON.parse(answer) as ClusterAccess; // Sagong has written this JSON.
    const { members, ca, pair, storeFiles, forbidsHostProcesses, relayKey: key } = told;
    if (wanted.hostProcesses === "never" && !forbidsHostProcesses)
      throw new ClusterError(
        "The cluster already runs, so --host-processes never has no effect. To use it, stop the cluster first with `sagong stop`.",
      );
    const { portOffset = 0 } = this.#record;
    const layout = containerLayout({ dataDir: this.#dataDir, members, portOffset });
    // The relay may have been killed, for example by a logout.
    if (key !== undefined && this.#record.wasReady && (await this.#isStorePortFree()))
      await startHostRelay(this.#record, { layout, key }, io);
    const access = { server: layout.apiUrl, ca, user: "kubernetes-admin", pair };
    renewKubeconfig(layout.kubeconfig, access, { say: progress.say });
    mkdirSync(layout.storePkiDir, { recursive: true });
    for (const [file, text] of Object.entries(storeFiles))
      replaceFile(join(layout.storePkiDir, basename(file)), text, 0o600);
    writeEnvironmentFile(layout);
    this.#saveRecord({ ...this.#record, members, wasReady: true });
    return layout;
  }

  /** Runs a command of Sagong in the container, and resolves with its output. */
  runSagong(args: readonly string[], call: EngineCall): Promise<string> {
    const flags = call.input ? ["--interactive"] : [];
    return this.engine.run(["exec", ...flags, this.name, "sagong", ...args], call);
  }

  /** Stops the cluster gracefully, and removes its container. Ctrl-C does not interrupt this. */
  async stop(): Promise<void> {
    try {
      await this.engine.run(["stop", "-t", String(STOP_SECONDS), this.name]);
      await this.engine.run(["rm", this.name]);
      for (let ms = 0; ms < RELAY_END_MS && !(await this.#isStorePortFree()); ms += RELAY_POLL_MS)
        await delay(realClock(), RELAY_POLL_MS);
    } catch (error) {
      if (await this.isRunning()) throw error; // Otherwise there is none, or another command was faster.
    }
  }

  /** Deletes the cluster with all its data. Files of the user stay. */
  async remove(): Promise<void> {
    await this.stop();
    if (await this.#hasVolume()) await this.engine.run(["volume", "rm", this.name]);
    removeOwnFiles(this.#dataDir, "cluster");
    recordUserFiles(this.#dataDir);
  }

  async #prepareData(record: ContainerRecord): Promise<void> {
    const hasVolume = await this.#hasVolume();
    if (!hasVolume && record.members !== undefined) {
      throw new ClusterError(
        `Cannot start the cluster of ${this.#dataDir}: ${record.engine} has no volume ${record.name} with its data; to begin with an empty cluster, move that folder aside`,
      );
    }
    claimToolFolder(this.#dataDir, "volumes"); // The container mounts its own here.
    this.#saveRecord(record);
    const ignore = join(this.#dataDir, ".gitignore");
    if (!existsSync(ignore)) writeFileSync(ignore, "*\n");
    if (!hasVolume)
      await this.engine.run(["volume", "create", `--label=${LABEL}=data`, record.name]);
  }

  #saveRecord(record: ContainerRecord): void {
    this.#record = record;
    writeContainerRecord(this.#dataDir, record);
  }

  async #hasVolume(): Promise<boolean> {
    return isListed(this.engine, this.name, ["volume", "ls"], "Name");
  }

  #isStorePortFree(): Promise<boolean> {
    return isPortFree(CLIENT_PORT + (this.#record.portOffset ?? 0));
  }

  /** Rejects with the container's own error if it has ended, or else with `cause`. */
  async #explainFailure(cause: unknown): Promise<never> {
    this.#context.io.signal.throwIfAborted();
    if (await this.isRunning()) throw cause;
    const { err } = await this.engine.tryRun(["logs", `--tail=${LAST_LINES}`, this.name]);
    const [, message] = /^sagong start: ([\s\S]*)$/m.exec(err) ?? [];
    const text = message ?? `the container ended before the cluster was ready:\n${err}`;
    throw new ClusterError(text.trimEnd(), { cause });
  }
}

/** Rejects with `ClusterError` if the engine does not answer. */
export async function isContainerRunning(dataDir: string, env: Io["env"]): Promise<boolean> {
  const record = readContainerRecord(dataDir);
  return record !== undefined && isListed(new Engine(record.engine, env), record.name, ["ps"]);
}

async function isListed(
  engine: Engine,
  name: string,
  command: readonly string[],
  field: string = "Names",
): Promise<boolean> {
  const words = [...command, `--filter=name=${name}`, `--format={{.${field}}}`];
  return (await engine.run(words)).split(/\s+/).includes(name);
}

/**
 * Some engines report no error when they publish a port that is already in use. The cluster is then
 * unreachable.
 */
async function requireFreePorts(layout: ClusterLayout): Promise<void> {
  for (const { port } of clusterPorts(layout)) {
    if (await isPortFree(port)) continue;
    throw new ClusterError(
      `Cannot start: port ${port} is in use; stop the program that uses it, or move all ports with --port-offset N, such as 1000`,
    );
  }
}
