/**
 * The world in memory: the commands of `sagong`, from their arguments on, with the API server, the
 * controllers and the scheduler. `--kubeconfig` stands in for the list of servers, so nothing uses ssh.
 */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import type { IncomingMessage } from "node:http";
import { tmpdir } from "node:os";
import { Readable } from "node:stream";
import { pathToFileURL } from "node:url";
import type { BackupRequest } from "@sagong/addons/annotations";
import {
  ApiError,
  ifFound,
  keyOf,
  NODES,
  PERSISTENT_VOLUMES,
  PODS,
  STORAGE_CLASSES,
} from "@sagong/api";
import { LOCAL_PROVISIONER } from "@sagong/api/types";
import { openReleaseCluster, type ReleaseCluster } from "@sagong/apps/testing";
import { delay, errorText, seededRandom, silentLogger } from "@sagong/base";
import type { Command } from "@sagong/base/terminal";
import type { ComponentDependencies } from "@sagong/client/controller";
import { ConnectionError, type RestRequest } from "@sagong/client/rest";
import { removeMachine } from "@sagong/orchestrator/parts";
import { runScheduler } from "@sagong/scheduler";
import { MOVE_ADVICE } from "../../../../packages/cli/src/commands/node-remove.ts";
import { repositoryRoot } from "../../../support/repository-root.ts";
import {
  type Answer,
  type CommandOptions,
  type LOSSES,
  type ProjectParts,
  SERVERS,
  type World,
} from "../world.ts";
import { Platform } from "./platform.ts";
import { buildah, publishImage, REGISTRY, Restic } from "./programs.ts";
import { restoreVolumes } from "./restore-cluster.ts";
import { MemoryServer, writeHookPrograms } from "./server.ts";

const KUBECONFIG = ".sagong-deploy/kubeconfig";
const ACCESS = JSON.stringify({
  "current-context": "year",
  contexts: [{ name: "year", context: { cluster: "year", namespace: "shop" } }],
  clusters: [{ name: "year", cluster: { server: "http://127.0.0.1:1" } }],
});
const PROJECT_COMMANDS = ["deploy", "rollback", "releases", "backup"];
const DAY_MS = 24 * 3_600_000;
/** Nodes look at their schedules twice a minute. */
const NIGHT_MS = 35_000;
/** After a kill, the cluster works for this long before the next command. */
const TYPING_MS = 2_000;
const PATIENCE = { tries: 20, pauseMs: 2_000 };

const importCli = (path: string): Promise<Record<string, unknown>> =>
  import(pathToFileURL(`${repositoryRoot()}/packages/cli/src/${path}.ts`).href);
const COMMANDS = (await importCli("commands"))["COMMANDS"] as Map<string, () => Promise<Command>>; // The program has no types.
// Virtual time does not wait for an import.
for (const name of [...PROJECT_COMMANDS, "why", "delete"]) await COMMANDS.get(name)?.();
for (const path of ["deploy/deploy-verbs", "deploy/backup-commands"]) await importCli(path);

/** Changes globals and the working folder, so only one world may exist at a time. */
export async function withMemoryWorld<T>(work: (world: World) => Promise<T>): Promise<T> {
  const folder = mkdtempSync(`${existsSync("/dev/shm") ? "/dev/shm" : tmpdir()}/sagong-year-`);
  const [start, clock] = [process.cwd(), new Platform()];
  const restic = new Restic(clock);
  let world: MemoryWorld | undefined;
  const send = (request: RestRequest) =>
    world?.send(request) ?? Promise.reject(new Error("closed"));
  try {
    const programs = { buildah, restic: restic.run };
    return await clock.run({ send, programs, registry: REGISTRY }, async () => {
      const cluster = await openReleaseCluster({ clock, bindsVolumes: true, hasNodes: true });
      const opened = (world = new MemoryWorld(folder, { cluster, clock, restic }));
      await opened.start();
      return work(opened).finally(() => opened.close());
    });
  } finally {
    process.chdir(start);
    rmSync(folder, { recursive: true });
  }
}

class MemoryWorld implements World {
  readonly project = "shop";
  readonly parts: ProjectParts = {
    image: publishImage(),
    statefulImage: publishImage("/data"),
    baseImage: "scratch",
    dataPath: "/data",
    healthcheck: undefined,
    repository: "s3:https://vault.test/backups",
    credentials: ["RESTIC_PASSWORD", "AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"],
    variables: "RESTIC_PASSWORD=password\nAWS_ACCESS_KEY_ID=id-1\nAWS_SECRET_ACCESS_KEY=secret\n",
    changesPassword: true,
    timeout: "15s",
  };
  readonly #folder: string;
  readonly #cluster: ReleaseCluster;
  readonly #clock: Platform;
  readonly #restic: Restic;
  readonly #around: ComponentDependencies;
  readonly #servers = new Map<string, MemoryServer>();
  /** The disks that have each sent image. */
  readonly #holders = new Map<string, Set<string>>();
  readonly #overlaps: string[] = [];
  #scheduler: { close(): Promise<void> } | undefined;
  #beforeRequest: (request: RestRequest) => Promise<void> | void = () => {};
  #diskCount = 0;

  constructor(folder: string, of: { cluster: ReleaseCluster; clock: Platform; restic: Restic }) {
    this.#folder = folder;
    this.#cluster = of.cluster;
    this.#clock = of.clock;
    this.#restic = of.restic;
    const { client } = of.cluster;
    this.#around = { client, clock: of.clock, random: seededRandom(1), logger: silentLogger };
  }

  async start(): Promise<void> {
    mkdirSync(`${this.#folder}/bin`);
    writeFileSync(`${this.#folder}/bin/buildah`, "", { mode: 0o755 });
    writeHookPrograms(`${this.#folder}/bin`);
    const annotations = { "storageclass.kubernetes.io/is-default-class": "true" };
    await this.#cluster.client.create(STORAGE_CLASSES, {
      metadata: { name: "local", annotations },
      provisioner: LOCAL_PROVISIONER,
      volumeBindingMode: "WaitForFirstConsumer",
    });
    this.#cluster.onPod((now, before) => {
      const pod = now ?? before;
      if (pod) this.#servers.get(pod.spec?.nodeName ?? "")?.onPod(pod, now === undefined);
    });
    for (const name of SERVERS) await this.#startServer(name);
    this.#scheduler = await runScheduler({}, this.#around, new AbortController().signal);
  }

  async close(): Promise<void> {
    for (const part of [...this.#servers.values(), this.#scheduler, this.#cluster])
      await part?.close();
  }

  checkout(name: string): string {
    const folder = `${this.#folder}/${name}`;
    mkdirSync(`${folder}/.sagong-deploy`, { recursive: true });
    writeFileSync(`${folder}/${KUBECONFIG}`, ACCESS);
    return folder;
  }

  async sagong(words: readonly string[], options: CommandOptions): Promise<Answer> {
    const [name = "", ...args] = words;
    const { folder, cut } = options;
    const interrupt = new AbortController();
    let { meanwhile } = options;
    let other: Promise<unknown> | undefined;
    let [output, writes, isKilled] = ["", 0, false];
    const outer = this.#beforeRequest;
    // The first request comes after the builds.
    this.#beforeRequest = async ({ method, path }) => {
      other ??= Promise.resolve().then(() => meanwhile?.());
      await other;
      meanwhile = undefined;
      process.chdir(folder);
      const isChange = method !== "GET" && !/dryRun|\/leases|\/images\//.test(path);
      if (isChange && writes++ === cut?.after) {
        isKilled = cut.signal === "SIGKILL";
        interrupt.abort();
      }
      if (isKilled) throw new ConnectionError("the command is dead");
    };
    const print = (text: string | Uint8Array): void =>
      void (output += isKilled ? "" : String(text));
    const command = await COMMANDS.get(name)?.();
    if (!command) return { code: 2, output: `unknown command ${name}\n` };
    const needsServers = PROJECT_COMMANDS.includes(name) && !options.isPrinted;
    process.chdir(folder);
    try {
      const code = await command([...args, ...(needsServers ? ["--kubeconfig", KUBECONFIG] : [])], {
        ...this.#cluster.session("", { print, signal: interrupt.signal }).io,
        env: { HOME: this.#folder, TMPDIR: this.#folder, PATH: `${this.#folder}/bin` },
      });
      await other;
      if (isKilled) await delay(this.#clock, TYPING_MS);
      return { code: isKilled ? null : code, output };
    } finally {
      this.#beforeRequest = outer;
    }
  }

  /** Takes the requests of commands, and answers those for node agents. */
  async send(request: RestRequest): Promise<IncomingMessage> {
    await this.#beforeRequest(request);
    // The store in memory keeps no history.
    if (request.path.startsWith("/sagong/")) throw new ApiError("NotFound", request.path);
    const [, node, route = ""] = /^\/api\/v1\/nodes\/(\w+)\/proxy\/(.*)/.exec(request.path) ?? [];
    if (node === undefined && !/\/pods\/[^/]+\/log\b/.test(request.path))
      return this.#cluster.send(request);
    request.signal?.throwIfAborted();
    const server = this.#servers.get(node ?? "");
    if (!server) throw new ApiError("ServiceUnavailable", "the node does not answer");
    const answer = JSON.stringify(await this.#askAgent(server, route, request));
    return Object.assign(Readable.from([Buffer.from(answer)]), { headers: {} }) as IncomingMessage; // Callers read no other field.
  }

  async removeServer(name: string, flags: readonly string[]): Promise<Answer> {
    let output = "";
    const say = (line: string): void => void (output += `${line}\n`);
    const store = { memberList: async () => ({ members: [] }) };
    const admin = { client: this.#cluster.client, store } as never; // A node without a member needs no more.
    const confirm = async (warning: string): Promise<boolean> => {
      for (const line of [warning, ...MOVE_ADVICE]) say(line);
      return flags.includes("--yes");
    };
    const options = { name, timeoutMs: 60_000, confirm };
    const signal = new AbortController().signal;
    try {
      await removeMachine(options, admin, { clock: this.#clock, signal, say });
    } catch (error) {
      return { code: 1, output: `${output}${errorText(error)}\n` };
    }
    await this.#stopServer(name);
    return { code: 0, output };
  }

  /** Does at once what the node controller does after some minutes. */
  async destroyServer(name: string): Promise<void> {
    const { client } = this.#cluster;
    await this.#stopServer(name);
    const taints = [{ key: "node.kubernetes.io/unreachable", effect: "NoSchedule" }];
    const unknown = { status: { conditions: [{ type: "Ready", status: "Unknown" }] } };
    const options = { type: "merge", subresource: "status" } as const;
    await client.patch(NODES, { name }, { spec: { taints } }, { type: "merge" });
    await client.patch(NODES, { name }, unknown, options);
    for (const pod of await this.#listPodsOn(name)) {
      await ifFound(client.patch(PODS, keyOf(pod), unknown, options));
      await ifFound(client.delete(PODS, keyOf(pod)));
    }
  }

  async renewServer(name: string): Promise<readonly string[]> {
    const { client } = this.#cluster;
    await ifFound(client.delete(NODES, { name }));
    for (const pod of await this.#listPodsOn(name))
      await ifFound(client.delete(PODS, keyOf(pod), { gracePeriodSeconds: 0 }));
    await this.#startServer(name);
    return [];
  }

  async loseFiles(loss: (typeof LOSSES)[number], server: string): Promise<void> {
    const names = loss === "restore cluster" ? SERVERS : [server];
    const disks = new Map(names.map((name) => [name, this.#servers.get(name)?.dataDir ?? ""]));
    for (const [name, disk] of disks) {
      await this.#stopServer(name);
      const lost =
        loss === "restore cluster"
          ? [disk]
          : readdirSync(`${disk}/volumes`).map((one) => `${disk}/volumes/${one}`);
      for (const path of lost) {
        // The old folder keeps its inode, so no new folder gets it.
        renameSync(path, `${this.#folder}/lost-${++this.#diskCount}`);
        if (loss === "unmount folders" && !path.includes(".", disk.length)) mkdirSync(path);
      }
    }
    const { items } = await this.#cluster.client.list(PERSISTENT_VOLUMES);
    if (loss === "restore cluster") restoreVolumes(items, (name) => disks.get(name));
    for (const [name, disk] of disks) {
      const booted = this.#bootServer(name, disk);
      for (const pod of await this.#listPodsOn(name)) booted.onPod(pod, false);
    }
    await delay(this.#clock, TYPING_MS);
  }

  passNight(): Promise<void> {
    this.#clock.skip(DAY_MS);
    return delay(this.#clock, NIGHT_MS);
  }

  async eventually<T>(check: () => Promise<T>): Promise<T> {
    for (let tries = 1; ; tries++) {
      try {
        return await check();
      } catch (error) {
        if (tries === PATIENCE.tries) throw error;
        await delay(this.#clock, PATIENCE.pauseMs);
      }
    }
  }

  listContainers: World["listContainers"] = async () =>
    [...this.#servers.values()].flatMap((server) => server.listContainers());

  listOverlaps: World["listOverlaps"] = async () => this.#overlaps;

  listStoredRows: World["listStoredRows"] = async () =>
    [...this.#servers.values()].flatMap((server) => server.listStoredRows());

  listBackups: World["listBackups"] = async () => this.#restic.backups;

  async #askAgent(server: MemoryServer, route: string, request: RestRequest): Promise<unknown> {
    const { pathname, searchParams } = new URL(route, "http://agent");
    if (pathname === "/backups") {
      const { signal = new AbortController().signal } = request;
      return server.backups.handle(request.body as BackupRequest, signal).then(
        // The route has this body.
        (result) => ({ result }),
        (error: unknown) => ({ error: errorText(error) }),
      );
    }
    if (pathname === "/images/missing") return [];
    const image = searchParams.get("image") ?? "";
    if (pathname === "/images/fetch" && !this.#isHeld(image))
      return { failure: "no server has it" };
    this.#holders.set(image, (this.#holders.get(image) ?? new Set()).add(server.dataDir));
    return {};
  }

  #isHeld(image: string): boolean {
    return [...this.#servers.values()].some(({ dataDir }) =>
      this.#holders.get(image)?.has(dataDir),
    );
  }

  /** The laptop's store has the content of each sent image. */
  #readVersion(image: string): string | undefined {
    if (REGISTRY.has(image.split("@")[1] ?? "")) return "";
    if (!this.#isHeld(image)) return undefined;
    const blobs = `${this.#folder}/.local/share/sagong/images/blobs/sha256`;
    const read = (digest: string) =>
      JSON.parse(readFileSync(`${blobs}/${digest.slice(-64)}`, "utf8"));
    return read(read(image).config.digest).config.Labels.version;
  }

  async #listPodsOn(name: string) {
    return (await this.#cluster.client.list(PODS, { fieldSelector: `spec.nodeName=${name}` }))
      .items;
  }

  #startServer(name: string): Promise<void> {
    return this.#bootServer(name, `${this.#folder}/disk-${++this.#diskCount}`).register();
  }

  #bootServer(name: string, disk: string): MemoryServer {
    const server = new MemoryServer(name, disk, {
      ...this.#around,
      readVersion: (image) => this.#readVersion(image),
      onOverlap: (text) => this.#overlaps.push(text),
    });
    this.#servers.set(name, server);
    server.start();
    return server;
  }

  async #stopServer(name: string): Promise<void> {
    await this.#servers.get(name)?.close();
    this.#servers.delete(name);
  }
}
