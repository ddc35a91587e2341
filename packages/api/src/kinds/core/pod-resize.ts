/**
 * pods/resize: changes the requests and limits of a pod's containers (KEP-1287). The spec holds the
 * desired resources. The node decides whether a running pod gets them, and reports the result in
 * the status.
 */
import type { Container, Pod } from "../../gen/core-v1.ts";
import { qosClass } from "../../pod-qos.ts";
import type { KubeObject } from "../../resource.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import type { Subresource } from "../kind-definition.ts";
import { MIRROR_ANNOTATION } from "../../types/mirror-pod.ts";

export const RESIZE: Subresource<Pod> = {
  name: "resize",
  group: "",
  version: "v1",
  kind: "Pod",
  verbs: ["get", "patch", "update"],
  access: { type: "part", read: (pod) => pod, write: resizePod, rules: { update: checkResize } },
};

const RESIZABLE = ["cpu", "memory"];

/** The pod with the resources of `given`. Other fields of `given` are ignored. */
function resizePod(pod: Pod, given: KubeObject): Pod {
  const { metadata, spec: wanted } = given as Pod; // The body was decoded as this kind.
  if (!pod.spec || !wanted) return pod;
  const { containers, initContainers } = pod.spec;
  const { resourceVersion, uid = pod.metadata.uid } = metadata;
  const spec = {
    ...pod.spec,
    resources: wanted.resources,
    containers: resizeContainers(containers, wanted.containers),
    ...(initContainers || wanted.initContainers
      ? { initContainers: resizeContainers(initContainers ?? [], wanted.initContainers ?? []) }
      : {}),
  };
  return { ...pod, metadata: { ...pod.metadata, resourceVersion, uid }, spec };
}

/**
 * Returns the containers with the resources from `wanted`. If the container names differ, returns
 * `wanted` unchanged so that validation refuses the write.
 */
function resizeContainers(
  containers: readonly Container[],
  wanted: readonly Container[],
): readonly Container[] {
  if (!haveSameNames(containers, wanted)) return wanted;
  return containers.map((one, i) => ({ ...one, resources: wanted[i]?.resources }));
}

function haveSameNames(a: readonly Container[], b: readonly Container[]): boolean {
  return a.length === b.length && a.every(({ name }, i) => name === b[i]?.name);
}

function checkResize(now: Pod, before: Pod, errors: FieldErrors): void {
  if (before.metadata.annotations?.[MIRROR_ANNOTATION] !== undefined)
    return errors.forbidden("", "static pods cannot be resized");
  if (qosClass(now) !== qosClass(before)) {
    const why = "Pod QOS Class may not change as a result of resizing";
    errors.invalid("spec", qosClass(now), why);
  }
  checkChanges(changesOf(now.spec ?? {}, before.spec ?? {}), "spec.resources", errors);
  for (const list of ["initContainers", "containers"] as const)
    checkContainers(now.spec?.[list] ?? [], before.spec?.[list] ?? [], {
      at: `spec.${list}`,
      errors,
    });
}

function checkContainers(
  now: readonly Container[],
  before: readonly Container[],
  { at, errors }: { readonly at: string; readonly errors: FieldErrors },
): void {
  if (!haveSameNames(now, before))
    return errors.forbidden(at, "containers may not be added, removed or renamed on resize");
  for (const [i, container] of now.entries()) {
    const changes = changesOf(container, before[i] ?? container);
    checkChanges(changes, `${at}[${i}].resources`, errors);
    if (changes.length > 0 && at === "spec.initContainers" && restartsOnResize(container)) {
      const why =
        "non-sidecar init containers with a resize policy of RestartContainer cannot be resized";
      errors.forbidden(`${at}[${i}]`, why);
    }
  }
}

function restartsOnResize({ restartPolicy, resizePolicy = [] }: Container): boolean {
  return (
    restartPolicy !== "Always" &&
    resizePolicy.some((one) => one.restartPolicy === "RestartContainer")
  );
}

function checkChanges(changes: readonly Change[], at: string, errors: FieldErrors): void {
  for (const { list, name, now } of changes) {
    if (!RESIZABLE.includes(name))
      errors.forbidden(at, "only cpu and memory resources are mutable");
    else if (now === undefined)
      errors.forbidden(`${at}.${list}`, `resource ${list} cannot be removed`);
  }
}

/** A container, or a pod spec with pod-level resources. */
type WithResources = Pick<Container, "resources">;

interface Change {
  readonly list: "limits" | "requests";
  readonly name: string;
  readonly now: string | undefined;
}

function changesOf(now: WithResources, before: WithResources): Change[] {
  return (["limits", "requests"] as const).flatMap((list) => {
    const [wanted = {}, old = {}] = [now.resources?.[list], before.resources?.[list]];
    return [...new Set([...Object.keys(wanted), ...Object.keys(old)])]
      .filter((name) => wanted[name] !== old[name])
      .map((name) => ({ list, name, now: wanted[name] }));
  });
}
