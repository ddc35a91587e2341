/**
 * Checks across the containers of a pod: unique names and ports, and the fields that each list of
 * containers allows.
 */
import type { Container, EphemeralContainer } from "../gen/core-v1.ts";
import { isIn } from "../list-search.ts";
import {
  checkContainer,
  forbidHooksAndProbes,
  checkRestartPolicy,
  checkLongRunningContainer,
  type PodContext,
} from "./container.ts";
import { checkHostPorts } from "./container-port.ts";

/** Checks the containers. `at` is the path of the pod's spec. */
export function checkContainers(at: string, pod: PodContext): void {
  const { spec, errors } = pod;
  const { initContainers = [], ephemeralContainers = [] } = spec;
  // The object is not validated yet, so required fields may be missing.
  const containers = spec.containers ?? [];
  const names = new Set<string>();
  const checkName = ({ name }: { readonly name: string }, field: string): void => {
    if (name && names.has(name)) errors.duplicate(`${field}.name`, name);
    names.add(name);
  };
  if (containers.length === 0) errors.required(`${at}.containers`);
  for (const [i, container] of containers.entries()) {
    const field = `${at}.containers[${i}]`;
    checkContainer(container, field, pod);
    checkName(container, field);
    checkLongRunningContainer(container, field, pod);
    checkRestartPolicy(container, field, pod);
  }
  checkHostPorts(containers, `${at}.containers`, errors);
  for (const [i, container] of initContainers.entries()) {
    const field = `${at}.initContainers[${i}]`;
    checkContainer(container, field, pod);
    checkInitContainer(container, field, pod);
    checkName(container, field);
    checkHostPorts([container], `${at}.initContainers`, errors);
  }
  const targets = [...names];
  for (const [i, container] of ephemeralContainers.entries()) {
    const field = `${at}.ephemeralContainers[${i}]`;
    checkContainer(container, field, pod);
    checkName(container, field);
    checkEphemeralContainer(container, field, pod);
    const { targetContainerName: target } = container;
    if (target && !isIn(targets, target)) errors.notFound(`${field}.targetContainerName`, target);
  }
}

function checkInitContainer(container: Container, at: string, pod: PodContext): void {
  if (container.restartPolicy !== "Always") {
    if (container.restartPolicy !== undefined) checkRestartPolicy(container, at, pod);
    checkInitResizePolicy(container, at, pod);
    return forbidHooksAndProbes(container, at, pod);
  }
  checkRestartPolicy(container, at, pod);
  checkLongRunningContainer(container, at, pod);
}

/**
 * Refuses a restart on resize for non-sidecar init containers, because a restart would repeat their
 * work.
 */
function checkInitResizePolicy(
  { resizePolicy = [] }: Container,
  at: string,
  { errors }: PodContext,
): void {
  const why = "must not be set to 'RestartContainer' for non-sidecar initContainers";
  for (const [i, { restartPolicy }] of resizePolicy.entries())
    if (restartPolicy === "RestartContainer")
      errors.invalid(`${at}.resizePolicy[${i}].restartPolicy`, restartPolicy, why);
}

/**
 * Ephemeral containers cannot have these fields, because the pod cannot rely on such containers.
 */
const NOT_EPHEMERAL = [
  "ports",
  "resources",
  "livenessProbe",
  "readinessProbe",
  "startupProbe",
  "lifecycle",
  "resizePolicy",
  "restartPolicy",
  "restartPolicyRules",
] as const;
const WHY = "cannot be set for an Ephemeral Container";

function checkEphemeralContainer(
  container: EphemeralContainer,
  at: string,
  { errors }: PodContext,
): void {
  for (const name of NOT_EPHEMERAL) {
    const value = container[name];
    if (value !== undefined && Object.keys(value).length > 0)
      errors.forbidden(`${at}.${name}`, WHY);
  }
  for (const [i, mount] of (container.volumeMounts ?? []).entries()) {
    for (const name of ["subPath", "subPathExpr"] as const)
      if (mount[name]) errors.forbidden(`${at}.volumeMounts[${i}].${name}`, WHY);
  }
}
