/** Annotations that give a group of pods one address, like the virtual IP of Docker Swarm. Pure. */
import type { Service } from "../gen/core-v1.ts";
import { ON_DEMAND } from "./scale-to-zero.ts";

/**
 * On a Service, with the value `true`: its cluster IP also forwards the ports that it does not list,
 * each to the same port of a pod.
 */
export const ALL_PORTS = "sagong.dev/all-ports";
/** On a pod: the pod's names lead to the cluster IP of this Service of its namespace. */
export const NAMES_SERVICE = "sagong.dev/names-service";
/** The API requires a port, so a Service with `ALL_PORTS` may list only this one. Nothing listens there. */
export const PLACEHOLDER_PORT = { name: "none", number: 9 } as const;

/** Undefined unless the Service has an annotation that cannot be carried out. */
export function allPortsError({ metadata }: Pick<Service, "metadata">): string | undefined {
  const text = metadata.annotations?.[ALL_PORTS] ?? "false";
  if (text === "true" && metadata.annotations?.[ON_DEMAND] !== undefined)
    return `annotation ${ALL_PORTS} has no effect on a service that scales to zero`;
  if (text === "true" || text === "false") return undefined;
  return `annotation ${ALL_PORTS} is ${JSON.stringify(text)}, expected true or false`;
}
