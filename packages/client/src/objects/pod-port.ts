/** Resolves the port that a user names to a pod port, as kubectl port-forward does. */
import type { KubeObject } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { isRecord } from "@sagong/base";
import { ObjectError } from "./object-error.ts";

export interface PodAndOwner {
  readonly pod: Pod;
  /** The object that the user has named: the pod itself, a service or a workload. */
  readonly owner: KubeObject;
}

/**
 * `port` is a number or a name. A service's port is converted to the target port of its pods. Throws
 * `ObjectError`.
 */
export function podPort(port: string, { pod, owner }: PodAndOwner): number {
  const target = owner.kind === "Service" ? servicePort(port, owner) : port;
  if (/^\d+$/.test(target)) return Number(target);
  const named = (pod.spec?.containers ?? [])
    .flatMap(({ ports = [] }) => ports)
    .find(({ name }) => name === target);
  if (named) return named.containerPort;
  throw new ObjectError(`Pod '${pod.metadata.name}' does not have a named port '${target}'`);
}

function servicePort(port: string, service: KubeObject): string {
  const spec = isRecord(service) ? service["spec"] : undefined;
  const ports = isRecord(spec) && Array.isArray(spec["ports"]) ? spec["ports"] : [];
  const found = ports.find(
    (one) => isRecord(one) && (String(one["port"]) === port || one["name"] === port),
  );
  if (isRecord(found)) return String(found["targetPort"] ?? found["port"]);
  throw new ObjectError(`Service ${service.metadata.name} does not have a service port ${port}`);
}
