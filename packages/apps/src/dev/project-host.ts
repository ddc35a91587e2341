/**
 * Runs a project in a cluster, in the foreground or in the background. Later commands send
 * requests to the same host, so that published ports and unchanged containers stay as they are.
 */
import { isDeepStrictEqual } from "node:util";
import { ANONYMOUS_VOLUMES } from "@sagong/addons/annotations";
import type { PodTemplateSpec } from "@sagong/api/gen/core-v1";
import { type Io, withoutStyles } from "@sagong/base/terminal";
import type { Manifest } from "@sagong/client/objects";
import type { Session } from "@sagong/client/session";
import { type PodCheckWatch, watchCachedThenFresh, watchPodCheck } from "@sagong/doctor";
import { type CommandContext, Progress } from "@sagong/orchestrator/parts";
import { ServiceBuilds } from "../project/build/service-builds.ts";
import { ensureNamespace } from "../project/ensure-namespace.ts";
import { type DevProject, loadProject, type ProjectSelection } from "../project/load-project.ts";
import { templateOf } from "../project/pod-template.ts";
import type { App } from "../project/project-apps.ts";
import {
  projectIdentityFields,
  type ProjectRecord,
  writeProject,
} from "../project/project-records.ts";
import { AppLog } from "./app-log.ts";
import { deploy } from "./apply-app.ts";
import { type ChosenServices, loadServices, type ServiceChoice } from "./chosen-services.ts";
import type { DevCluster } from "./dev-cluster.ts";
import { isolateNetworks } from "./isolate-networks.ts";
import { LiveProject } from "./live-project.ts";
import type { Caller } from "./projects/project-process.ts";
import {
  mountedVolumes,
  type NamedVolume,
  assignVolumeFolder,
} from "./projects/project-volumes.ts";
import { RunningApp } from "./running-app.ts";

/** Starts services, or brings them up to date. */
export interface UpRequest extends ServiceChoice {
  readonly kind: "up";
  readonly choice: ProjectSelection;
  readonly env: Io["env"];
  readonly timeoutMs: number;
  /** Whether an unhealthy service is a failure, even if no other service waits for it. */
  readonly isStrict: boolean;
}

export interface UpResponse {
  readonly isReady: boolean;
  /** The reason why the app cannot work although its services are ready. It has no full stop. */
  readonly shortfall?: string | undefined;
  /** Settings of the request's one-off service. */
  readonly template?: PodTemplateSpec | undefined;
}

/** Asks for the published ports of each service, such as `localhost:8080->80`. */
export interface PortsRequest {
  readonly kind: "ports";
}
export type PortsAnswer = Readonly<Record<string, readonly string[]>>;

export interface HostOptions extends CommandContext {
  readonly session: Session;
  readonly dataDir: string;
  readonly record: ProjectRecord;
  readonly cluster: Pick<DevCluster, "isOwn" | "shareImage">;
  /** `test` watches no files. `background` shows no logs. */
  readonly mode: "foreground" | "test" | "background";
  /** Services whose logs are shown. Empty: all. */
  readonly shown: readonly string[];
  /** Image builds that started together with the command. */
  readonly early?: ServiceBuilds | undefined;
}

export class ProjectHost {
  /** Rejects if the cluster no longer answers. Resolves after Ctrl-C, if the app has started. */
  readonly ended: Promise<void>;
  readonly #options: HostOptions;
  readonly #progress: Progress;
  readonly #app: RunningApp;
  readonly #podCheck: PodCheckWatch;
  readonly #callers = new Set<Caller>();
  readonly #closing = new AbortController();
  #record: ProjectRecord;
  #live: LiveProject | undefined;
  #following: Promise<void> = Promise.resolve();
  #onLiveEnd: (end: Promise<void>) => void = () => {};
  /** Resolves when the requests so far have been deployed. */
  #queue: Promise<unknown> = Promise.resolve();
  /** The latest request. Its choices apply when changed files are read again. */
  #request: UpRequest | undefined;
  /** True until the project has been read for the latest request. */
  #isNewRequest = false;
  /** Services of earlier requests, which keep running. */
  #kept: readonly string[] = [];
  /** Services whose ended containers start again with the next deployment. Undefined: all. */
  #toRerun: readonly string[] | undefined = [];
  /** The project's objects in the cluster. Undefined if they are not known. */
  #deployed: readonly string[] | undefined;
  #chosen: ChosenServices | undefined;
  #template: PodTemplateSpec | undefined;

  constructor(options: HostOptions) {
    const { io, clock, session, dataDir, cluster, mode, shown } = options;
    this.#options = options;
    this.#record = options.record;
    this.#deployed = options.record.runs === undefined ? [] : undefined;
    const err = (text: string): void => {
      io.err(text);
      for (const { print } of this.#callers) print(withoutStyles(text));
    };
    this.#progress = new Progress({ ...io, err }, clock);
    const { say } = this.#progress;
    const log = new AppLog(mode === "test" ? { ...io, out: io.err } : io);
    this.#app = new RunningApp(session, {
      say,
      shown,
      log: mode === "background" ? undefined : log,
    });
    this.#podCheck =
      cluster.isOwn || mode === "test"
        ? watchPodCheck({ dataDir, isFresh: !cluster.isOwn }, { io, clock, say })
        : watchCachedThenFresh({ dataDir }, { io, clock, say });
    const liveEnd = new Promise<void>((resolve) => (this.#onLiveEnd = resolve));
    this.ended = Promise.race([this.#app.followPodsAndLogs(), liveEnd]);
  }

  /** Answers a request from another command, and sends progress to that command. */
  async handle(
    request: UpRequest | PortsRequest,
    caller: Caller,
  ): Promise<UpResponse | PortsAnswer> {
    if (request.kind === "ports") return this.#app.publishedPorts();
    this.#callers.add(caller);
    this.#app.resetExplainedFailures();
    try {
      return await this.up(request, caller.signal);
    } finally {
      this.#callers.delete(caller);
    }
  }

  /** Resolves when the request's services are ready, or when the first one has failed. */
  async up(request: UpRequest, signal: AbortSignal): Promise<UpResponse> {
    const { timeoutMs, isStrict } = request;
    const { live, services, template } = await this.start(request);
    const wait = { timeoutMs, isStrict, services, endsAtFailure: true };
    const signals = AbortSignal.any([signal, this.#options.io.signal, this.#closing.signal]);
    if ((await this.#app.wait({ ...wait, signal: signals })) > 0) return { isReady: false };
    const taken = request.oneOff === undefined ? this.#app.describeTakenPorts(services) : [];
    for (const sentence of taken) this.#progress.say(sentence);
    if (taken.length > 0) return { isReady: false };
    const shortfall = live.findAppProblem();
    // The cause of a failing test should be printed before the test's output.
    if (shortfall === undefined) await this.#podCheck.reported;
    return { isReady: true, shortfall, template };
  }

  /** Builds and deploys the request's services. Requests run one at a time. */
  start(request: UpRequest): Promise<StartedProject> {
    const started = this.#queue.then(() => this.#start(request));
    this.#queue = started.catch(() => {}); // The caller gets the error.
    return started;
  }

  /** Stops watching files and closes the ports. The containers keep running. */
  async close(): Promise<void> {
    this.#closing.abort(new Error("the process of the project is ending"));
    await this.#podCheck.close();
    await Promise.allSettled([this.#queue, this.#following]); // Errors were reported by `start()` and `ended`.
    await this.#app.close();
  }

  async #start(request: UpRequest): Promise<StartedProject> {
    this.#closing.signal.throwIfAborted();
    const before = { request: this.#request, kept: this.#kept };
    [this.#request, this.#isNewRequest, this.#kept] = [request, true, this.#record.services];
    try {
      if (this.#live) await this.#live.reload();
      else this.#live = await this.#startLive(request);
    } catch (error) {
      // An invalid request must not break the next reload of changed files.
      if (this.#isNewRequest) [this.#request, this.#kept] = [before.request, before.kept];
      this.#isNewRequest = false;
      throw error;
    }
    return { live: this.#live, services: this.#startedServices(), template: this.#template };
  }

  async #startLive(request: UpRequest): Promise<LiveProject> {
    const { session, dataDir, cluster, mode, clock } = this.#options;
    const signal = AbortSignal.any([this.#options.io.signal, this.#closing.signal]);
    const latestEnv = (): Io["env"] => (this.#request ?? request).env;
    const io = {
      ...this.#options.io,
      signal,
      get env() {
        return latestEnv();
      },
    };
    const progress = this.#progress;
    const project = await this.#load();
    // Services that still run from an earlier command are not among the early builds.
    const early =
      (this.#options.early?.covers(project.workloads) ? this.#options.early : undefined) ??
      new ServiceBuilds(project.workloads, { io, clock, say: progress.say, dataDir });
    const hasContainers = this.#options.record.runs !== undefined;
    const live = new LiveProject(project, {
      io,
      clock,
      progress,
      session,
      dataDir,
      early,
      app: this.#app,
      namespace: this.#record.namespace,
      podsWork: this.#podCheck.ended,
      timeoutMs: request.timeoutMs,
      shareImage: cluster.shareImage,
      hasContainers,
      watchesFiles: mode !== "test",
      keepsAnonymousVolumes: mode !== "test" || hasContainers,
      announce: (state) => mode === "foreground" && progress.say(`${state}. Ctrl-C stops it.`),
      load: () => this.#load(),
      deploy: (manifests) => this.#deploy(manifests),
    });
    await ensureNamespace(session);
    await live.start();
    this.#following = live.watchUntilStopped();
    this.#onLiveEnd(this.#following);
    return live;
  }

  async #load(): Promise<DevProject> {
    const [request, isNew] = [this.#request, this.#isNewRequest];
    if (!request) throw new Error("the project is read before its first request");
    const { choice, env } = request;
    const chosen = await loadServices({ ...request, kept: this.#kept }, (withAllProfiles) => {
      const profiles = withAllProfiles ? ["*"] : choice.profiles;
      const volumeName = (name: string, isShared: boolean) =>
        this.#assignVolumeFolder({ name, isShared }, choice);
      return loadProject({ ...choice, profiles, volumeName }, { ...this.#options.io, env });
    });
    this.#chosen = chosen;
    if (isNew) {
      this.#isNewRequest = false;
      this.#kept = this.#kept.filter((name) => !chosen.started.includes(name));
      this.#toRerun = this.#startedServices();
    }
    return chosen.project;
  }

  /** Undefined if the project has no compose file. In that case, all its workloads start. */
  #startedServices(): readonly string[] | undefined {
    return this.#chosen?.project.workloads.length ? this.#chosen.started : undefined;
  }

  #assignVolumeFolder(volume: NamedVolume, { projectName }: ProjectSelection): string {
    const { dataDir } = this.#options;
    const before = this.#record;
    const { folder, record } = assignVolumeFolder({ dataDir, projectName }, before, volume);
    const isInherited = ({ inherited }: ProjectRecord) => inherited?.includes(folder) === true;
    if (isInherited(record) && !isInherited(before))
      this.#progress.say(
        `The volume ${volume.name} has data of an earlier release. All projects in ${dataDir} with a volume of this name share it.`,
      );
    if (!isDeepStrictEqual(record, before)) this.#save(record);
    return folder;
  }

  async #deploy(given: readonly Manifest[]): Promise<readonly App[]> {
    if (!this.#chosen) throw new Error("the project is deployed before it was read");
    const { session, dataDir, mode } = this.#options;
    const { project, running } = this.#chosen;
    const manifests = await isolateNetworks({ ...project, manifests: given }, session);
    const services = new Map(project.workloads.map((one) => [one.name, one.sourceName]));
    const serviceOf = ({ object }: Manifest): string | undefined =>
      templateOf(object) && services.get(object.metadata.name ?? "");
    const oneOff = this.#request?.oneOff;
    const single = manifests.find((one) => oneOff !== undefined && serviceOf(one) === oneOff);
    this.#template = single && templateOf(single.object);
    const runs = mode === "background" ? "background" : "foreground";
    this.#save({
      ...projectIdentityFields(dataDir, project),
      paths: [project.folder, dataDir],
      runs,
      services: running,
      stopped: this.#record.stopped?.filter(({ service }) => !running.includes(service)),
      // A container of an earlier request may still run.
      mounted: [...new Set([...(this.#record.mounted ?? []), ...mountedVolumes(dataDir, project)])],
      isCompose: services.size > 0,
      hasAnonymousVolumes: this.#record.hasAnonymousVolumes || manifests.some(hasAnonymousVolumes),
    });
    const toRerun = this.#toRerun;
    this.#toRerun = [];
    this.#app.resetReportedServices(toRerun);
    const isIdle = oneOff !== undefined && !running.includes(oneOff);
    const wanted = manifests.filter((one) => !isIdle || one !== single);
    const ids = new Set(
      wanted.map(
        ({ kind, object: { metadata } }) => `${kind}/${metadata.namespace}/${metadata.name}`,
      ),
    );
    const hasLeftovers = this.#deployed?.some((id) => !ids.has(id)) ?? true;
    this.#deployed = undefined;
    const apps = await deploy(session, wanted, {
      project: this.#record.label,
      services,
      runsAgain: (service) => toRerun?.includes(service) ?? true,
      hasLeftovers,
      say: this.#options.progress.say,
    });
    this.#deployed = [...ids];
    return apps;
  }

  #save(changes: Partial<ProjectRecord>): void {
    this.#record = { ...this.#record, ...changes };
    writeProject(this.#options.dataDir, this.#record);
  }
}

function hasAnonymousVolumes({ object }: Manifest): boolean {
  return templateOf(object)?.metadata?.annotations?.[ANONYMOUS_VOLUMES] !== undefined;
}

interface StartedProject {
  readonly live: LiveProject;
  readonly services: readonly string[] | undefined;
  readonly template: PodTemplateSpec | undefined;
}
