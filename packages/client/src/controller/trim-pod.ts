/**
 * The fields of a pod that the controllers and the scheduler keep. Mounts and container IDs differ
 * in every pod. Without them, the pods of one template share their containers. Pure.
 */
import type { Stored } from "@sagong/api";
import type { Container, ContainerStatus, Pod } from "@sagong/api/gen/core-v1";
import { refuseWrite, trimmed } from "../informer/trimmed.ts";

/** A pod without a node stays whole, because the scheduler's plugins read much more of it. */
export function trimPod(pod: Stored<Pod>): Stored<Pod> {
  if (!pod.spec?.nodeName) return pod;
  // Plain copies keep the compact layout of parsed objects.
  const spec = { ...pod.spec };
  const status = { ...pod.status };
  spec.containers = spec.containers.map(trimContainer);
  if (spec.initContainers) spec.initContainers = spec.initContainers.map(trimContainer);
  for (const list of ["containerStatuses", "initContainerStatuses"] as const)
    if (status[list]) status[list] = status[list].map(trimStatus);
  return Object.assign({ ...pod }, { spec, status });
}

function trimContainer(container: Container): Container {
  const { name, ports, resources, restartPolicy, readinessProbe } = container;
  return trimmed<Container>({
    name,
    ports,
    resources,
    restartPolicy,
    readinessProbe,
    toJSON: refuseWrite,
  });
}

function trimStatus(status: ContainerStatus): ContainerStatus {
  return trimmed<ContainerStatus>({
    name: status.name,
    ready: status.ready,
    started: status.started,
    state: status.state,
    lastState: status.lastState,
    restartCount: status.restartCount,
    resources: status.resources,
    allocatedResources: status.allocatedResources,
    toJSON: refuseWrite,
  });
}
