/** Starts controllers with injected dependencies. Used by programs, tests and simulations. */
import { keyText, type KubeObject } from "@sagong/api";
import {
  type ComponentDependencies,
  ControllerContext,
  EventRecorder,
  type PreparedComponent,
  runWithoutElection,
  startElectedComponent,
} from "@sagong/client/controller";
import type { Controller } from "../controller/controller.ts";
import { ReconcileLoop } from "../controller/reconcile-loop.ts";

export interface StartOptions {
  /** Namespace of the objects. Default: all namespaces. */
  readonly namespace?: string | undefined;
  /** The lease that elects one of several replicas. Default: no election. */
  readonly lease?: { readonly name: string; readonly namespace: string } | undefined;
  /** Name of this replica in the election. */
  readonly identity: string;
}

export interface RunningControllers {
  /**
   * Reasons why the cluster has not reached the desired state yet. Empty if all changes are
   * processed and all owned objects are ready.
   */
  pending(): readonly string[];
  /** Errors of the last runs, which are being retried. */
  failures(): readonly string[];
  /** Whether the controllers have started, and have no object to process now. */
  isIdle(): boolean;
  /**
   * Reasons why this replica could not work. Empty for a replica that only waits for its turn as
   * the leader.
   */
  obstacles(): readonly string[];
  /** Resolves when the controllers know every change up to this version. */
  reach(version: string): Promise<void>;
  /** Stops after the work in progress, and releases the lease. */
  close(): Promise<void>;
}

export function startControllers(
  controllers: readonly Controller[],
  { lease, identity, namespace }: StartOptions,
  dependencies: ComponentDependencies,
): RunningControllers {
  let loops: readonly ReconcileLoop[] = [];
  let started: ControllerContext | undefined;
  let isPrepared = false;
  const prepare = (context: ControllerContext): PreparedComponent => {
    const component = controllers.map(({ name }) => name).join(",");
    const recorder = new EventRecorder({ component, host: identity }, dependencies);
    loops = controllers.map(
      (one) => new ReconcileLoop(one as Controller<KubeObject>, { context, recorder, namespace }), // A loop gives each controller objects of its own kind.
    );
    isPrepared = true;
    return {
      start: () => {
        for (const loop of loops) loop.start();
        started = context;
        context.logger.info("controllers started", { controllers: component });
      },
      close: async () => {
        started = undefined;
        isPrepared = false;
        await Promise.all(loops.map((loop) => loop.close()));
        await recorder.close();
      },
    };
  };
  let isLeaseRefused = false;
  const onRefusal = (isRefused: boolean): void => void (isLeaseRefused = isRefused);
  const running = lease
    ? startElectedComponent({ ...lease, identity, prepare, onRefusal }, dependencies)
    : startWithoutElection(prepare, dependencies);
  return {
    pending: () =>
      started
        ? loops.flatMap((loop) => loop.pendingReasons())
        : ["the controllers have not started"],
    failures: () => loops.flatMap((loop) => loop.failures()),
    isIdle: () => started !== undefined && loops.every((loop) => loop.isIdle),
    obstacles: () => {
      if (isPrepared && !isLeaseRefused) return unlistedResources(controllers, loops);
      // An elected component is prepared as soon as it holds the lease, or sees who does.
      return [lease ? `the lease ${keyText(lease)} cannot be used` : "the controllers do not run"];
    },
    reach: async (version) => started?.waitForVersion(version, new AbortController().signal),
    close: () => running.close(),
  };
}

/**
 * Kinds with older versions are left out. To list them, the API server may need the conversion
 * webhook, which it only calls in a ready pod.
 */
function unlistedResources(
  controllers: readonly Controller[],
  loops: readonly ReconcileLoop[],
): readonly string[] {
  const converted = controllers.map(({ kind }) => kind).filter(({ conversion }) => conversion);
  const reasons = loops
    .flatMap((loop) => loop.unsynced())
    .filter((one) => !converted.some(({ group, kind }) => group === one.group && kind === one.kind))
    .map(({ resource }) => `${resource} have not been listed`);
  return [...new Set(reasons)];
}

function startWithoutElection(
  prepare: (context: ControllerContext) => PreparedComponent,
  dependencies: ComponentDependencies,
): { close(): Promise<void> } {
  let stop = async (): Promise<void> => {};
  return runWithoutElection({
    ...dependencies,
    onStart: async (signal) => {
      const context = new ControllerContext({ ...dependencies, runsUserCode: true });
      const prepared = prepare(context);
      stop = async () => {
        await prepared.close();
        await context.close();
      };
      await context.waitForSync(signal);
      prepared.start();
    },
    onStop: () => stop(),
  });
}
