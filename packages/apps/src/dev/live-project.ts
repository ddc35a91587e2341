/**
 * Keeps the running app in sync with the files of its project. Copied files need no deployment.
 * Other changes that occur during a deployment are collected for the next deployment.
 */
import { basename, dirname, join } from "node:path";
import {
  type FileUpdate,
  UPDATED_FILES,
  updatedFilesText,
  UPDATES_MAX,
} from "@sagong/addons/annotations";
import { isApiError, PODS } from "@sagong/api";
import { errorText } from "@sagong/base";
import { aborted } from "@sagong/base/terminal";
import { execInPod, type Manifest } from "@sagong/client/objects";
import { errorLine, type Session, withSignal } from "@sagong/client/session";
import type { WatchRule, Workload } from "@sagong/compose";
import { defaultStoreFolder, ImageStore } from "@sagong/node/images";
import { hasSubordinateIds } from "@sagong/node/runtime";
import {
  claimToolFolder,
  type CommandContext,
  emptyToolFolder,
  needsUserNamespace,
} from "@sagong/orchestrator/parts";
import { ignoreFiles } from "../project/build/build-files.ts";
import { BuildError } from "../project/build/run-build.ts";
import { ServiceBuilds } from "../project/build/service-builds.ts";
import { type DevProject, VOLUMES } from "../project/load-project.ts";
import type { App } from "../project/project-apps.ts";
import { remarkLine } from "../project/remark-line.ts";
import { anonymousVolumesFolder } from "./anonymous-volumes.ts";
import type { DevCluster } from "./dev-cluster.ts";
import { type DevOverrides, applyDevOverrides } from "./development-object.ts";
import { serviceDnsProblem } from "./names-obstacle.ts";
import { requestedPorts } from "./port-wishes.ts";
import type { RunningApp } from "./running-app.ts";
import { getServiceImage, readImageVolumes } from "./service-image.ts";
import { restartApp } from "./verbs/control-containers.ts";
import { isScheduled } from "./verbs/service-order.ts";
import { stageFiles } from "./watch/prepare-shared-folders.ts";
import {
  initialRules,
  recordStagedFiles,
  stagingKey,
  reuseUnchangedFiles,
} from "./watch/reuse-staged-files.ts";
import { effectOf } from "./watch/sync-or-rebuild.ts";
import { syncPaths } from "./watch/sync-paths.ts";
import type { EndWatch } from "./watch/watch-path.ts";
import { type FileChange, initialPaths, watchRules, watchSources } from "./watch/watch-rules.ts";

export interface LiveProjectOptions extends CommandContext {
  readonly session: Session;
  readonly app: RunningApp;
  readonly dataDir: string;
  /** Resolves when the cluster's pod check has passed. */
  readonly podsWork: Promise<void>;
  readonly namespace: string;
  /** Whether an earlier command has left containers, which own the files that they have written. */
  readonly hasContainers: boolean;
  readonly watchesFiles: boolean;
  /** If false, each container begins with new anonymous volumes. */
  readonly keepsAnonymousVolumes: boolean;
  /** Called when the app is ready for the first time. `state` is a sentence without a full stop. */
  readonly announce: (state: string) => void;
  readonly shareImage?: DevCluster["shareImage"] | undefined;
  /** Image builds that started together with the command. */
  readonly early: ServiceBuilds;
  /** Maximum time until all services are ready. */
  readonly timeoutMs: number;
  /** Reads the project again after its own files have changed. */
  readonly load: () => Promise<DevProject>;
  readonly deploy: (manifests: readonly Manifest[]) => Promise<readonly App[]>;
}

interface UpdateOptions {
  /** Whether a failed build is only printed. A command that waits for the update must fail instead. */
  readonly keepsOldImages: boolean;
}

/** Number of file names in a message. */
const SHOWN_FILES = 3;
/**
 * Subfolder of the cluster's data folder. It holds the files that containers share with this
 * machine.
 */
const SHARED = "dev";

export class LiveProject {
  readonly #options: LiveProjectOptions;
  #project: DevProject;
  readonly #developments = new Map<string, DevOverrides>();
  /** The parts of the compose file that images and shared files depend on, by service. */
  readonly #prepared = new Map<string, string>();
  /** Services to build again. */
  readonly #toBuild = new Set<string>();
  /** Services in which a synced folder has become a file, or a synced file has become a folder. */
  readonly #toMountAgain = new Set<string>();
  readonly #toRestart = new Set<string>();
  /** The files that were copied into the containers of each service. */
  readonly #updates = new Map<string, readonly FileUpdate[]>();
  /** Changes during a build. The new image may lack them, so they are copied again. */
  #copiedMeanwhile: FileChange[] | undefined;
  #endWatch: EndWatch | undefined;
  #needsReload = false;
  #apps: readonly App[] = [];
  /**
   * Number for the next folder of shared files. Containers from an earlier process use lower
   * numbers.
   */
  #shared: number;
  /** Callers of `reload()`. Each gets the result of the next update. */
  readonly #reloads: ((update: Promise<void>) => void)[] = [];
  /** Cancels the wait for ready services, so that the next change is not delayed. */
  #next = new AbortController();

  constructor(project: DevProject, options: LiveProjectOptions) {
    this.#project = project;
    this.#options = options;
    this.#shared = options.clock.wallMs();
  }

  /** Builds and deploys everything. */
  async start(): Promise<void> {
    const { dataDir, early, namespace, hasContainers } = this.#options;
    const kept = this.#project.workloads.map(({ name }) => name);
    if (!hasContainers) emptyToolFolder(dataDir, SHARED, namespace, kept);
    claimToolFolder(dataDir, VOLUMES); // A folder of the user works too, but --reset leaves it.
    await this.#prepareAll(this.#project.workloads, early, { keepsOldImages: false });
    await this.#deploy();
  }

  /** Reads the project again, and deploys what has changed. Only works during `watchUntilStopped()`. */
  reload(): Promise<void> {
    this.#needsReload = true;
    for (const { name } of this.#project.workloads) this.#toBuild.add(name);
    this.#next.abort();
    return new Promise((resolve) => this.#reloads.push(resolve));
  }

  /**
   * Returns a reason if all services are ready but the app still cannot work. The reason has no
   * full stop.
   */
  findAppProblem(): string | undefined {
    const why = this.#apps.length > 1 ? serviceDnsProblem(this.#options.dataDir) : undefined;
    return why && `The app runs, but its services cannot find each other by name: ${why}`;
  }

  /** Shows when the services are ready, and follows changes until the user stops the command. */
  async watchUntilStopped(): Promise<void> {
    const { io, announce, early } = this.#options;
    this.#watch(early.startedMs);
    try {
      for (let isAnnounced = false; ;) {
        await this.#reportErrors(async () => {
          if ((await this.#waitForApp()) > 0 || isAnnounced) return;
          // The pod check never passes without DNS, but an app with only one service still works.
          const hasNames = serviceDnsProblem(this.#options.dataDir) === undefined;
          if (hasNames && !(await this.#waitForPods())) return;
          announce(this.findAppProblem() ?? "The app is ready");
          isAnnounced = true;
        });
        await this.#waitForChange();
        if (io.signal.aborted) return;
        this.#next = new AbortController();
        const callers = this.#reloads.splice(0);
        const update = this.#update({ keepsOldImages: callers.length === 0 });
        for (const tell of callers) tell(update);
        // Callers show the error themselves.
        await (callers.length > 0
          ? Promise.allSettled([update])
          : this.#reportErrors(() => update));
      }
    } finally {
      for (const tell of this.#reloads.splice(0)) tell(Promise.reject(new Error("the app stops")));
      this.#endWatch?.();
    }
  }

  /** Waits for all services. Resolves with the number of failed services. */
  #waitForApp(): Promise<number> {
    const { app, timeoutMs, io } = this.#options;
    const signal = AbortSignal.any([io.signal, this.#next.signal]);
    return app.wait({ timeoutMs, signal, isStrict: true, endsAtFailure: false });
  }

  /** Resolves with false if a change or the end of the command comes first. */
  async #waitForPods(): Promise<boolean> {
    const signal = AbortSignal.any([this.#options.io.signal, this.#next.signal]);
    await Promise.race([this.#options.podsWork, aborted(signal)]);
    return !signal.aborted;
  }

  /**
   * Shows any error from `work`. The cause is usually in the files that the user has just changed.
   */
  async #reportErrors(work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      const isOver = this.#next.signal.aborted || this.#options.io.signal.aborted;
      if (!isOver) this.#options.progress.say(errorLine(error));
    }
  }

  async #update({ keepsOldImages }: UpdateOptions): Promise<void> {
    const { load, clock, io, progress, dataDir } = this.#options;
    const needsReload = this.#needsReload;
    this.#needsReload = false;
    if (needsReload) this.#replaceProject(await load());
    io.signal.throwIfAborted();
    const { workloads } = this.#project;
    const changed = workloads.filter(
      (one) => this.#toBuild.has(one.name) || this.#prepared.get(one.name) !== preparationKey(one),
    );
    const builds = new ServiceBuilds(workloads, { io, clock, say: progress.say, dataDir });
    this.#copiedMeanwhile = [];
    await this.#prepareAll(changed, builds, { keepsOldImages });
    for (const { workload, rule, paths } of this.#copiedMeanwhile.splice(0))
      this.#copy(workload, rule, paths);
    this.#copiedMeanwhile = undefined;
    await this.#deploy();
    await this.#restartChanged();
  }

  /** The containers keep their files, as in Compose. After a further change, the next update goes on. */
  async #restartChanged(): Promise<void> {
    const { signal } = this.#next;
    const session = withSignal(this.#options.session, signal);
    for (const app of this.#apps) {
      if (!this.#toRestart.delete(app.name) || isScheduled(app)) continue;
      await restartApp(session, app).catch((error: unknown) => {
        if (!signal.aborted) throw error;
        this.#toRestart.add(app.name);
      });
    }
  }

  /** Watches the files of the new version, and shows the warnings that are new. */
  #replaceProject(project: DevProject): void {
    const known = new Set(this.#project.warnings.map(remarkLine));
    this.#project = project;
    this.#watch();
    for (const warning of project.warnings.map(remarkLine))
      if (!known.has(warning)) this.#options.progress.say(warning);
  }

  async #prepareAll(
    workloads: readonly Workload[],
    builds: ServiceBuilds,
    { keepsOldImages }: UpdateOptions,
  ): Promise<void> {
    builds.start(workloads);
    for (const { name } of workloads) this.#toBuild.delete(name);
    const errors = new Set<string>();
    try {
      for (const workload of workloads) {
        await this.#prepare(workload, builds).catch((error: unknown) => {
          const hasOldImage = keepsOldImages && this.#developments.has(workload.name);
          if (!(error instanceof BuildError) || !hasOldImage) throw error;
          // The service keeps its old image, and the other services get their new ones.
          if (!errors.has(error.message)) this.#options.progress.say(errorLine(error));
          errors.add(error.message);
        });
      }
    } finally {
      await builds.close();
    }
  }

  /** Waits for the service's image, and prepares the files that it shares. */
  async #prepare(workload: Workload, builds: ServiceBuilds): Promise<void> {
    const { io, clock, dataDir, shareImage, namespace } = this.#options;
    const { name, build } = workload;
    const store = await ImageStore.open(defaultStoreFolder(io.env), clock);
    const sources = { store, builds, workloads: this.#project.workloads };
    const { image, imageName } = await getServiceImage(workload, sources, this.#options);
    const digest = image?.target.digest;
    const known = this.#developments.get(name);
    const preparation = preparationKey(workload);
    const isSame = !this.#toMountAgain.delete(name) && this.#prepared.get(name) === preparation;
    if (isSame && known?.image === digest && known?.imageName === imageName) return;
    const ofImage = await readImageVolumes(image, store);
    const anonymousFolder = this.#options.keepsAnonymousVolumes
      ? anonymousVolumesFolder(workload, ofImage, this.#options)
      : undefined;
    const withoutRoot = !shareImage && needsUserNamespace() && hasSubordinateIds();
    const context = { store, image, signal: io.signal, withoutRoot };
    if (image) await shareImage?.(image, context);
    const parent = join(dataDir, SHARED, namespace, name);
    const key = stagingKey(workload, { image, withoutRoot, dataDir });
    const kept = known ? undefined : reuseUnchangedFiles(parent, key, this.#options.hasContainers);
    // Running containers keep their old folder. The new folder makes the cluster replace them.
    const folder = kept?.folder ?? join(parent, String(this.#shared++));
    const staged = kept?.staged ?? (await stageFiles(workload, { ...context, folder }));
    this.#developments.set(name, {
      image: digest,
      imageName,
      isBuilt: build !== undefined,
      anonymousFolder,
      staged,
    });
    this.#prepared.set(name, preparation);
    if (kept?.sources === key.sources) return;
    for (const rule of initialRules(workload)) {
      if (kept || rule.initialSync)
        this.#copy(workload, rule, initialPaths(workload, rule, dataDir));
    }
    recordStagedFiles(folder, key, staged, kept !== undefined);
  }

  async #deploy(): Promise<void> {
    const manifests = this.#project.manifests.map((manifest) => {
      const { object } = manifest;
      const development = this.#developments.get(object.metadata.name ?? "");
      if (!development) return manifest;
      const changed = applyDevOverrides(object, development);
      return { ...manifest, kind: changed.kind ?? manifest.kind, object: changed };
    });
    const { app, deploy } = this.#options;
    this.#apps = await deploy(manifests);
    await app.setApps(this.#apps, requestedPorts(this.#project));
  }

  #watch(sinceMs?: number): void {
    const { clock, dataDir, progress, watchesFiles } = this.#options;
    if (!watchesFiles) return;
    const common = { clock, dataDir, sinceMs, onError: progress.say };
    const { workloads, sources } = this.#project;
    const patterns = workloads.flatMap(({ build }) => (build ? ignoreFiles(build) : []));
    const ends = [
      ...watchRules(workloads, { ...common, onChange: (change) => this.#handleChange(change) }),
      ...watchSources([...new Set([...sources, ...patterns])], {
        ...common,
        onChange: () => {
          this.#needsReload = true;
          this.#next.abort();
        },
      }),
    ];
    // The old watch ends last, so that no change is missed.
    this.#endWatch?.({ flushes: true });
    this.#endWatch = (options) => ends.forEach((end) => end(options));
  }

  #handleChange({ workload, rule, paths }: FileChange): void {
    const { progress } = this.#options;
    const { name } = workload;
    const all = new Set(paths);
    const outer = paths.filter((path) => !all.has(dirname(path)));
    const what = outer.slice(0, SHOWN_FILES).map((path) => path || basename(rule.path));
    const more = outer.length > SHOWN_FILES ? ` and ${outer.length - SHOWN_FILES} more` : "";
    const { isCopied, next } = effectOf(rule);
    if (isCopied) {
      this.#copy(workload, rule, paths);
      this.#copiedMeanwhile?.push({ workload, rule, paths });
      const files = `${what.join(", ")}${more}`;
      progress.say(`${name}: updated ${files}`);
      void this.#recordUpdate(name, files);
    }
    if (next === undefined) return;
    if (next === "exec") return void this.#exec(workload, rule.exec ?? []);
    (next === "rebuild" ? this.#toBuild : this.#toRestart).add(name);
    this.#next.abort();
  }

  /** Copies files into the folder that the service's containers share with this machine. */
  #copy({ name }: Workload, rule: WatchRule, paths: readonly string[]): void {
    const { staged = [] } = this.#developments.get(name) ?? {};
    const { needsNewMount, errors } = syncPaths(rule, staged, paths);
    for (const error of errors.slice(0, SHOWN_FILES))
      this.#options.progress.say(`${name}: ${error}`);
    if (!needsNewMount || this.#toMountAgain.has(name)) return;
    // The mount path has changed between file and folder. Only a new image reflects that change.
    this.#toBuild.add(name);
    this.#toMountAgain.add(name);
    this.#next.abort();
  }

  /** Tells `sagong why` which files are new in the pods of a service. */
  async #recordUpdate(name: string, files: string): Promise<void> {
    const { session, app, progress, clock } = this.#options;
    const updates = [...(this.#updates.get(name) ?? []), { atMs: clock.wallMs(), files }];
    this.#updates.set(name, updates.slice(-UPDATES_MAX));
    const patch = { metadata: { annotations: { [UPDATED_FILES]: updatedFilesText(updates) } } };
    for (const { metadata } of app.readyPods(name)) {
      const { namespace, name: pod = "" } = metadata;
      try {
        await session.calls.patch(PODS, { namespace, name: pod }, { type: "merge", patch });
      } catch (error) {
        const isOver = session.signal.aborted || isApiError(error, "NotFound");
        if (!isOver) progress.say(`Cannot record the new files of ${pod}: ${errorText(error)}`);
      }
    }
  }

  /** Runs a command in all containers of a service. */
  async #exec({ name }: Workload, command: readonly string[]): Promise<void> {
    const { session, app, progress } = this.#options;
    for (const { metadata, spec } of app.readyPods(name)) {
      const { namespace = "", name: pod = "" } = metadata;
      const container = spec?.containers[0]?.name ?? "";
      const show = (bytes: Uint8Array): void =>
        progress.say(`${name}: ${Buffer.from(bytes).toString("utf8").trimEnd()}`);
      try {
        const output = { command, stdout: show, stderr: show };
        const code = await execInPod(session, { namespace, pod, container }, output);
        if (code !== 0) progress.say(`${name}: ${command.join(" ")} ended with exit code ${code}`);
      } catch (error) {
        progress.say(`${name}: cannot run ${command.join(" ")}: ${errorText(error)}`);
      }
    }
  }

  /** Resolves when there is something to deploy, or when the user stops the command. */
  #waitForChange(): Promise<void> {
    return aborted(AbortSignal.any([this.#options.io.signal, this.#next.signal]));
  }
}

function preparationKey({ build, watch, mounts, container }: Workload): string {
  return JSON.stringify([build, watch, mounts, container.image]);
}
