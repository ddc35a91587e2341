/** The kubelet's metrics of calls to the container runtime. */
import {
  type CallObserver,
  type Clock,
  measureCalls,
  type MethodLabels,
  type MetricsRegistry,
} from "@sagong/base";
import type { ContainerRuntime } from "../runtime/runtime.ts";

/** The kubelet's names of the operations (pkg/kubelet/kuberuntime/instrumented_services.go). */
const OPERATIONS: MethodLabels<ContainerRuntime> = {
  version: "version",
  runPodSandbox: "run_podsandbox",
  stopPodSandbox: "stop_podsandbox",
  removePodSandbox: "remove_podsandbox",
  listPodSandboxes: "list_podsandbox",
  createContainer: "create_container",
  startContainer: "start_container",
  stopContainer: "stop_container",
  removeContainer: "remove_container",
  updateContainer: "update_container",
  listContainers: "list_containers",
  execSync: "exec_sync",
  exec: "exec",
  attach: "attach",
  portForward: "port_forward",
};
/** The kubelet's histogram buckets: 5 ms to 4 minutes. */
const SECONDS = Array.from({ length: 14 }, (_, i) => Number((0.005 * 2.5 ** i).toPrecision(12)));

/** Wraps the runtime so that its operations are recorded as metrics. */
export function withRuntimeMetrics(
  runtime: ContainerRuntime,
  { clock, registry }: { readonly clock: Clock; readonly registry: MetricsRegistry },
): ContainerRuntime {
  const metricOptions = (name: string, help: string) => ({
    name: `kubelet_runtime_operations_${name}`,
    help,
  });
  const observerOf = (operation_type: string): CallObserver => {
    const labels = { operation_type };
    const total = registry.counter(
      metricOptions("total", "Operations of the container runtime."),
      labels,
    );
    const errors = registry.counter(
      metricOptions("errors_total", "Operations that failed."),
      labels,
    );
    const duration = registry.histogram(
      {
        ...metricOptions("duration_seconds", "Duration of operations in seconds."),
        buckets: SECONDS,
      },
      labels,
    );
    return (seconds, error) => {
      total.increment();
      if (error !== undefined) errors.increment();
      duration.observe(seconds);
    };
  };
  return measureCalls(runtime, OPERATIONS, { clock, observerOf });
}
