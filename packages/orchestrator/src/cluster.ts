/**
 * A whole cluster in this process, as an object. `sagong` keeps its data in a folder;
 * `sagong/testing` keeps it only during a test. All operations use the cluster's own ports, like
 * any outside client.
 */
import { tmpdir } from "node:os";
import * as addOns from "@sagong/addons";
import type { KubeObject } from "@sagong/api";
import { realClock } from "@sagong/base/real";
import { KUBECONFIG_CONTEXT } from "@sagong/client/pki";
import { createEtcdClient } from "@sagong/kv/client";
import { connectStore, type StoreClient } from "@sagong/kv/public-client";
import type { Controller, Duration } from "@sagong/operator";
import type { ClusterClient } from "./client/objects/cluster-client.ts";
import { connectCluster } from "./client/objects/connect-cluster.ts";
import {
  claimLocation,
  type ClusterLocation,
  type ClusterSettings,
  withSettingNames,
} from "./cluster-location.ts";
import type { InstalledControllers } from "./installed-controllers.ts";
import { explainDiskError } from "./layout/disk-error.ts";
import { ClusterError } from "./layout/options.ts";
import {
  type ApplyOptions,
  type LogOptions,
  type ManifestSource,
  type ReadyOptions,
  type UrlOptions,
} from "./object-options.ts";
import type { OpenConsole } from "./open-console.ts";
import type { ClusterSnapshot } from "./reset/cluster-snapshot.ts";
import { Snapshots } from "./reset/snapshots.ts";
import type { ProgressReporter } from "./run/progress.ts";
import { type InProcessRun, runSingle } from "./run/run-in-process.ts";
import type { StoreFaults, StoreMember } from "./testing/stores/stores.ts";
import {
  runnerTimes,
  type WarningSchedule,
  warnBeforeTimeout,
} from "./testing/warn-before-timeout.ts";
import { watchRunner } from "./testing/watch-runner.ts";

/**
 * A running cluster, with the operations that programs and tests need. The faults of its store need
 * `members: 3` or 5, and no `dataDir`.
 */
export interface Cluster extends StoreFaults {
  /** Path of a kubeconfig file with all rights, for kubectl, helm and client libraries. */
  readonly kubeconfig: string;
  /** Store endpoints for etcdctl and any etcd v3 client: `http://127.0.0.1:…`. */
  readonly etcdEndpoints: readonly string[];
  /** Client for keys and values, as returned by `connectStore()` of `sagong/client`. */
  readonly store: StoreClient;
  /** Client for typed objects, as returned by `connectCluster()` of `sagong/client`. */
  readonly client: ClusterClient;
  /** Creates or updates the objects in the manifests, like `kubectl apply`. */
  apply(
    manifests: ManifestSource | readonly ManifestSource[],
    options?: ApplyOptions,
  ): Promise<readonly KubeObject[]>;
  /**
   * Waits until `deployment/web`, `pod/a`, `service/web` … is ready. The error says what is
   * missing, with the states, events and logs of its pods.
   */
  ready(target: string, options?: ReadyOptions): Promise<KubeObject>;
  /** Returns a pod's log. For a target such as `deployment/web`, uses the first pod. */
  logs(target: string, options?: LogOptions): Promise<string>;
  /**
   * Returns a URL (`http://127.…`) for a pod, a service, or one pod of a workload such as
   * `deployment/web`. Waits until the target is ready.
   */
  url(target: string, options?: UrlOptions): Promise<string>;
  /**
   * Waits until the controllers of `startCluster({ controllers })` have processed every change, and the objects that they
   * own work. The error says what is missing. Default timeout: 30,000 ms.
   */
  settled(options?: { readonly timeoutMs?: number }): Promise<void>;
  /**
   * Moves the clock of the controllers of `startCluster({ controllers })` forward, such as by `48h`.
   * Resolves when they have done all runs that become due. The rest of the cluster keeps the real time.
   */
  advanceTime(duration: Duration): Promise<void>;
  /**
   * Remembers all objects and the keys of `store`, for `reset()`. Waits up to 3 seconds for the
   * controllers to finish their work.
   */
  snapshot(): Promise<ClusterSnapshot>;
  /**
   * Returns all objects and keys to a snapshot, by default to the latest. Finalizers and webhooks
   * hold nothing back, and watches continue. Later pods are killed. Files in volumes stay as they are.
   */
  reset(snapshot?: ClusterSnapshot): Promise<void>;
  /**
   * Starts this cluster's web console, prints its URL and resolves with the URL. The URL can sign
   * in one browser, and expires after ten minutes. The console stops with the cluster.
   */
  console(): Promise<string>;
  /** Stops everything. A second call waits for the first call to finish. */
  stop(): Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}

/** Timeout for diagnosing why a target is not ready. A busy machine answers slowly. */
const DIAGNOSIS_MS = 1_200;
/** Time for a pod of a snapshot to become ready again. */
const RESTART_LIMIT_MS = 30_000;

type Environment = Readonly<Record<string, string | undefined>>;

/** Resolves when pods can run. On failure, cleans up everything and rejects with `ClusterError`. */
export async function openCluster(settings: ClusterSettings, env: Environment): Promise<Cluster> {
  const clock = realClock();
  const sinceMs = clock.monotonicMs();
  let location: ClusterLocation | undefined;
  try {
    location = await claimLocation(settings, env);
    const { layout } = location;
    const progress: ProgressReporter = { step: (_what, work) => work(), say: warn };
    // A folder of `sagong start` may have pod networks.
    const isExposed = layout.podIps !== undefined && process.getuid?.() === 0;
    const firewall = isExposed ? await import("./machine/cluster-firewall.ts") : undefined;
    const running = await runSingle(layout, {
      clock,
      progress,
      companion: firewall && (() => firewall.startClusterFirewall(layout, { clock, progress })),
      signal: new AbortController().signal,
      program: ["", ""],
      loadAddOns: async () => addOns,
      env,
    });
    const cluster = new OpenCluster(location, running, {
      clock,
      sinceMs,
      ...runnerTimes(env, process.execArgv),
    });
    cluster.watchRunner(env);
    const { controllers = [] } = settings;
    if (controllers.length > 0) await cluster.install(controllers);
    return cluster;
  } catch (error) {
    await location?.leave();
    throw withSettingNames(
      explainDiskError(error, location?.layout.dataDir ?? settings.dataDir ?? tmpdir()),
    );
  }
}

class OpenCluster implements Cluster {
  readonly kubeconfig: string;
  readonly etcdEndpoints: readonly string[];
  readonly #location: ClusterLocation;
  readonly #running: InProcessRun;
  #endRunnerWatch: (() => void) | undefined;
  readonly #start: Omit<WarningSchedule, "look" | "say">;
  readonly #snapshots: Snapshots;
  /** Both clients are created on first use, because many tests need at most one of them. */
  #store: StoreClient | undefined;
  #client: ClusterClient | undefined;
  #controllers: InstalledControllers | undefined;
  #console: Promise<OpenConsole> | undefined;
  #stopped: Promise<void> | undefined;

  constructor(
    location: ClusterLocation,
    running: InProcessRun,
    start: Omit<WarningSchedule, "look" | "say">,
  ) {
    this.#location = location;
    this.#start = start;
    this.#running = running;
    this.kubeconfig = location.layout.kubeconfig;
    this.etcdEndpoints = running.clientUrls;
    this.#snapshots = new Snapshots({
      ...running,
      clock: start.clock,
      isInMemory: !location.layout.isKept,
      withoutOwnControllers: (work) => this.#controllers?.whileStopped(work) ?? work(),
      waitForPod: ({ namespace, name }) =>
        this.ready(`${namespace}/pod/${name}`, { timeoutMs: RESTART_LIMIT_MS }),
    });
  }

  watchRunner(env: Environment): void {
    // Only a test cluster stops when its test runner exits.
    const onGone = this.#location.layout.isKept ? undefined : (): void => void this.stop();
    this.#endRunnerWatch = watchRunner("startCluster()", env, onGone);
  }

  get store(): StoreClient {
    this.#checkRunning();
    this.#store ??= connectEmbeddedStore(this.#running);
    return this.#store;
  }

  get client(): ClusterClient {
    this.#checkRunning();
    this.#client ??= connectCluster({
      kubeconfig: this.kubeconfig,
      // The kubeconfig's current context and namespace may have been changed by the user, for kubectl.
      context: KUBECONFIG_CONTEXT,
      namespace: "default",
    });
    return this.#client;
  }

  get members(): readonly StoreMember[] {
    return this.#faults("members").members;
  }

  async leader(options?: Parameters<StoreFaults["leader"]>[0]): Promise<StoreMember> {
    return this.#faults("leader()").leader(options);
  }

  async heal(): Promise<void> {
    await this.#faults("heal()").heal();
  }

  async setDelay(delayMs: number): Promise<void> {
    await this.#faults("setDelay()").setDelay(delayMs);
  }

  async apply(
    manifests: ManifestSource | readonly ManifestSource[],
    options?: ApplyOptions,
  ): Promise<readonly KubeObject[]> {
    return this.client.apply(manifests, options);
  }

  async ready(target: string, options?: ReadyOptions): Promise<KubeObject> {
    return this.#warnIfSlow(target, options, (timed) => this.client.ready(target, timed));
  }

  async logs(target: string, options?: LogOptions): Promise<string> {
    return this.client.logs(target, options);
  }

  async url(target: string, options?: UrlOptions): Promise<string> {
    return this.#warnIfSlow(target, options, (timed) => this.client.url(target, timed));
  }

  async settled({ timeoutMs }: { readonly timeoutMs?: number } = {}): Promise<void> {
    await this.#controllers?.settled(timeoutMs);
  }

  async advanceTime(duration: Duration): Promise<void> {
    this.#checkRunning();
    if (!this.#controllers) {
      throw new ClusterError("advanceTime(): expected a cluster of startCluster({ controllers })");
    }
    await this.#controllers.advanceTime(duration);
  }

  async snapshot(): Promise<ClusterSnapshot> {
    this.#checkRunning();
    return this.#snapshots.take();
  }

  async reset(snapshot?: ClusterSnapshot): Promise<void> {
    this.#checkRunning();
    await this.#snapshots.reset(snapshot);
  }

  async install(controllers: readonly Controller[]): Promise<void> {
    try {
      const { InstalledControllers: Installed } = await import("./installed-controllers.ts"); // Few clusters have any.
      const { clock } = this.#start;
      this.#controllers = await Installed.start(controllers, this, { clock, warn });
    } catch (error) {
      await this.stop();
      throw error;
    }
  }

  async console(): Promise<string> {
    this.#checkRunning();
    this.#console ??= this.#openConsole();
    const address = (await this.#console).newAddress();
    console.log(`The web console of this cluster: ${address}`);
    return address;
  }

  stop(): Promise<void> {
    this.#stopped ??= this.#stop();
    return this.#stopped;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  #warnIfSlow<T>(
    target: string,
    options: ReadyOptions | undefined,
    wait: (options: ReadyOptions) => Promise<T>,
  ): Promise<T> {
    const { namespace, timeoutMs = this.#start.timeoutMs } = options ?? {};
    const work = wait({ ...options, timeoutMs });
    if (this.#location.layout.isKept) return work;
    const look = (): Promise<unknown> =>
      this.client.ready(target, {
        ...(namespace === undefined ? {} : { namespace }),
        timeoutMs: DIAGNOSIS_MS,
      });
    return warnBeforeTimeout(work, { ...this.#start, timeoutMs, look, say: warn });
  }

  #faults(caller: string): StoreFaults {
    const { faults } = this.#running;
    if (faults) return faults;
    throw new ClusterError(
      `${caller}: expected a cluster of startCluster({ members: 3 }), without dataDir`,
    );
  }

  #checkRunning(): void {
    if (this.#stopped) throw new ClusterError("The cluster is stopped");
  }

  async #openConsole(): Promise<OpenConsole> {
    const { openConsole } = await import("./open-console.ts"); // Few programs use it.
    return openConsole(this.#location.layout, this.etcdEndpoints, {
      clock: this.#start.clock,
      warn,
    });
  }

  async #stop(): Promise<void> {
    this.#endRunnerWatch?.();
    const opened = await this.#console?.catch(() => undefined); // The caller that opened it gets the error.
    await opened?.close();
    await this.#snapshots.settled();
    await this.#controllers?.close();
    await Promise.all([this.#client?.close(), this.#store?.close()]);
    await this.#running.close();
    await this.#location.leave();
  }
}

/** Emits a Node.js process warning: printed once to standard error, and sent to listeners. */
function warn(message: string): void {
  process.emitWarning(message, "SagongWarning");
}

/**
 * Connects the store client for the program that started the cluster. The client cannot see or
 * delete the control plane's keys. Only its `compact()` has full rights, because tests use it to
 * expire versions of objects.
 */
function connectEmbeddedStore({ clientUrls, storeChannels }: InProcessRun): StoreClient {
  const store = connectStore({ endpoints: clientUrls });
  store.compact = async (revision, options) => {
    const owner = createEtcdClient({ channels: storeChannels() }, { clock: realClock() });
    try {
      await owner.compact({ revision }, options);
    } finally {
      await owner.close();
    }
  };
  return store;
}
