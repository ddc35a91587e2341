/** Saves the last lines of each container before a runtime removes it. It works with any runtime. */
import { isAttempt } from "../pod/pod-observation.ts";
import type { ContainerState } from "../runtime/model/container-state.ts";
import type { ContainerRuntime } from "../runtime/runtime.ts";
import type { KeptLogs } from "../logs/kept-logs.ts";
import { removeLogFiles } from "../logs/open-log-files.ts";

export function keepRemovedRuns(runtime: ContainerRuntime, kept: KeptLogs): ContainerRuntime {
  const keep = async (
    isRemoved: (one: ContainerState) => boolean,
  ): Promise<readonly ContainerState[]> => {
    const runs = (await runtime.listContainers()).filter(
      (one) => isRemoved(one) && isAttempt(one) && one.logPath !== "",
    );
    const sandboxes = runs.length === 0 ? [] : await runtime.listPodSandboxes();
    const pod = sandboxes.find(({ id }) => id === runs[0]?.sandboxId)?.config;
    if (!pod) return [];
    for (const { id: containerId, logPath } of runs.toSorted((a, b) => a.attempt - b.attempt))
      await kept.keep({ namespace: pod.namespace, uid: pod.uid, containerId }, logPath);
    return runs;
  };
  const removals: Pick<ContainerRuntime, "removeContainer" | "removePodSandbox"> = {
    removeContainer: async (containerId) => {
      const runs = await keep(({ id }) => id === containerId);
      await runtime.removeContainer(containerId);
      // Otherwise each restart would leave a log until its pod is deleted.
      for (const { logPath } of runs) await removeLogFiles(logPath);
    },
    removePodSandbox: async (id) => {
      await keep(({ sandboxId }) => sandboxId === id);
      await runtime.removePodSandbox(id);
    },
  };
  return new Proxy(runtime, {
    get: (_runtime, name) => {
      const value: unknown = Reflect.get(Object.hasOwn(removals, name) ? removals : runtime, name);
      // Private fields exist on the runtime only.
      return typeof value === "function" ? value.bind(runtime) : value;
    },
  });
}
