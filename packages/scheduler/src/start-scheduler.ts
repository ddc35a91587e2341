/**
 * Starts a scheduler that works while it holds its lease. Default name of the lease:
 * `kube-scheduler`.
 */
import {
  type ComponentDependencies,
  ControllerContext,
  EventRecorder,
  type PreparedComponent,
  type RunningComponent,
  runWithoutElection,
  startElectedComponent,
} from "@sagong/client/controller";
import { ClusterInformers } from "./cluster-informers.ts";
import { DEFAULT_LEADER } from "./config/leader-election.ts";
import type { SchedulerSettings } from "./config/read-configuration.ts";
import { Extenders } from "./extenders/extenders.ts";
import type { Plugins } from "./framework/plugin.ts";
import type { PodInfo } from "./framework/pod-info.ts";
import { DEFAULT_PLUGINS } from "./plugins/default-plugins.ts";
import { type Decision, DEFAULT_SCHEDULER_NAME, type Profile, Scheduler } from "./scheduler.ts";

const DEFAULT_PROFILES: ReadonlyMap<string, Plugins> = new Map([
  [DEFAULT_SCHEDULER_NAME, DEFAULT_PLUGINS],
]);

export interface SchedulerOptions {
  /**
   * Name of this instance in the leader election. An instance that keeps its name after a restart
   * becomes leader again immediately.
   */
  readonly identity: string;
  /** Settings from a KubeSchedulerConfiguration. Default: those of Kubernetes. */
  readonly settings?: SchedulerSettings | undefined;
  /** Resolves in a later turn of the event loop. Default: the event loop of Node.js. */
  readonly nextTurn?: () => Promise<void>;
  /** For simulations: pods that take room on their nodes, but are not on the server. */
  readonly fixedPods?: readonly PodInfo[];
  /** Called after each search for a node. */
  readonly onDecision?: (decision: Decision) => void;
}

export function startScheduler(
  options: SchedulerOptions,
  dependencies: ComponentDependencies,
): RunningComponent {
  const { identity, settings } = options;
  const { elects, leaseName, leaseNamespace } = settings?.leader ?? DEFAULT_LEADER;
  if (!elects) return startWithoutElection(options, dependencies);
  return startElectedComponent(
    {
      name: leaseName,
      namespace: leaseNamespace,
      identity,
      prepare: (context, signal) => prepare(options, { context, dependencies, signal }),
    },
    withPodFields(options, dependencies),
  );
}

function startWithoutElection(
  options: SchedulerOptions,
  dependencies: ComponentDependencies,
): RunningComponent {
  let running: RunningComponent | undefined;
  return runWithoutElection({
    ...dependencies,
    onStart: async (signal) => {
      running = await runScheduler(options, dependencies, signal);
    },
    onStop: async () => {
      await running?.close();
      running = undefined;
    },
  });
}

/** Starts a scheduler without a leader election. Resolves after its informers have synced. */
export async function runScheduler(
  options: Omit<SchedulerOptions, "identity">,
  dependencies: ComponentDependencies,
  signal: AbortSignal,
): Promise<RunningComponent> {
  const context = new ControllerContext(withPodFields(options, dependencies));
  try {
    const scheduler = await prepare(options, { context, dependencies, signal });
    await context.waitForSync(signal);
    scheduler.start();
    return {
      close: async () => {
        await scheduler.close();
        await context.close();
      },
    };
  } catch (error) {
    await context.close();
    throw error;
  }
}

/** Extenders receive the victims of a preemption as whole pods. */
function withPodFields(
  { settings }: Pick<SchedulerOptions, "settings">,
  dependencies: ComponentDependencies,
): ComponentDependencies {
  return settings?.extenders?.length ? { ...dependencies, keepsWholePods: true } : dependencies;
}

async function prepare(
  { nextTurn, onDecision, settings, fixedPods }: Omit<SchedulerOptions, "identity">,
  of: {
    readonly context: ControllerContext;
    readonly dependencies: ComponentDependencies;
    readonly signal: AbortSignal;
  },
): Promise<PreparedComponent> {
  const { context, dependencies, signal } = of;
  const profiles = profilesOf(settings?.profiles ?? DEFAULT_PROFILES, dependencies);
  const { extenders = [] } = settings ?? {};
  const asked = extenders.length === 0 ? undefined : new Extenders(extenders, dependencies);
  const informers = new ClusterInformers(context, await context.client.resources({ signal }));
  const scheduler = new Scheduler({
    ...dependencies,
    informers,
    profiles,
    extenders: asked,
    backoff: settings?.backoff,
    nextTurn,
    onDecision,
  });
  return {
    start: () => {
      scheduler.start(fixedPods);
      const [nodes, pods] = [informers.nodes.list().length, informers.pods.list().length];
      context.logger.info("scheduler started", { nodes, pods });
    },
    close: async () => {
      await scheduler.close();
      for (const { recorder } of profiles.values()) await recorder.close();
    },
  };
}

function profilesOf(
  plugins: ReadonlyMap<string, Plugins>,
  dependencies: ComponentDependencies,
): ReadonlyMap<string, Profile> {
  return new Map(
    Array.from(plugins, ([component, one]) => [
      component,
      { plugins: one, recorder: new EventRecorder({ component }, dependencies) },
    ]),
  );
}
