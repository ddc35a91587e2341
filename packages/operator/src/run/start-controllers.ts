/** Starts controllers with injected dependencies. Used by programs, tests and simulations. */
import type { KubeObject } from "@sagong/api";
import {
  type ComponentDependencies,
  ControllerContext,
  EventRecorder,
  type PreparedComponent,
  runWithoutElection,
  startElectedComponent,
} from "@sagong/client/controller";
import type { Controller } from "../controller/controller.js";
import { ReconcileLoop } from "../controller/reconcile-loop.js";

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
  const prepare = (context: ControllerContext): PreparedComponent => {
    const component = controllers.map(({ name }) => name).join(",");
    const recorder = new EventRecorder({ component, host: identity }, dependencies);
    loops = controllers.map(
      (one) => new ReconcileLoop(one as Controller<KubeObject>, { context, recorder, namespace }), // A loop gives each controller objects of its own kind.
    );
    return {
      start: () => {
        for (const loop of loops) loop.start();
        started = context;
        context.logger.info("controllers started", { controllers: component });
      },
      close: async () => {
        started = undefined;
        await Promise.all(loops.map((loop) => loop.close()));
        await recorder.close();
      },
    };
  };
  const running = lease
    ? startElectedComponent({ ...lease, identity, prepare }, dependencies)
    : startWithoutElection(prepare, dependencies);
  return {
    pending: () =>
      started
        ? loops.flatMap((loop) => loop.pendingReasons())
        : ["the controllers have not started"],
    failures: () => loops.flatMap((loop) => loop.failures()),
    reach: async (version) => started?.waitForVersion(version, new AbortController().signal),
    close: () => running.close(),
  };
}

function startWithoutElection(
  prepare: (context: ControllerContext) => PreparedComponent,
  dependencies: ComponentDependencies,
): { close(): Promise<void> } {
  let stop = async (): Promise<void> => {};
  return runWithoutElection({
    ...dependencies,
    onStart: async (signal) => {
      const context = new ControllerContext(dependencies);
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
