/** The answer to `/runningpods`: what the runtime runs, even if the API server has deleted the pod. */
import type { Pod } from "@sagong/api/gen/core-v1";
import type { ContainerRuntime } from "../runtime/runtime.ts";

/** A pod runs while it has a ready sandbox or a running container, as with a kubelet. */
export async function listRunningPods(
  runtime: Pick<ContainerRuntime, "listContainers" | "listPodSandboxes">,
): Promise<readonly Pod[]> {
  const running = (await runtime.listContainers()).filter(({ phase }) => phase === "running");
  return (await runtime.listPodSandboxes()).flatMap(({ id, config, isReady = false }) => {
    const containers = running
      .filter(({ sandboxId }) => sandboxId === id)
      .map(({ name, image }) => ({ name, image }));
    const metadata = { name: config.name, namespace: config.namespace, uid: config.uid };
    return isReady || containers.length > 0 ? [{ metadata, spec: { containers }, status: {} }] : [];
  });
}
