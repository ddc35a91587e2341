/** Fields of `spec` that the cluster sets and that must not be removed: a pod's node, a claim's volume. Pure. */
import { type KubeObject, qualifiedResource, type Resource } from "@sagong/api";
import { isTree, type Tree } from "@sagong/api/codec";

const ASSIGNED: Readonly<Record<string, readonly string[]>> = {
  persistentvolumeclaims: ["volumeName"],
  persistentvolumes: ["claimRef"],
  pods: ["nodeName"],
};

/** Whether a changed field, such as `spec.nodeName`, is set by the cluster. */
export function isAssigned(resource: Resource, field: string): boolean {
  const names = ASSIGNED[qualifiedResource(resource)] ?? [];
  return names.some((name) => field === `spec.${name}` || field.startsWith(`spec.${name}.`));
}

/** `then` with the cluster's current values of these fields, if it had none. */
export function withAssigned(resource: Resource, then: KubeObject, now: KubeObject): KubeObject {
  const names = ASSIGNED[qualifiedResource(resource)] ?? [];
  const [old, present] = [then, now].map((one) => (isTree(one) ? one["spec"] : undefined));
  if (!isTree(old) || !isTree(present)) return then;
  const missing = names.filter((name) => !(name in old) && name in present);
  if (missing.length === 0) return then;
  const spec = { ...old, ...Object.fromEntries(missing.map((name) => [name, present[name]])) };
  const assigned: KubeObject & { readonly spec: Tree } = { ...then, spec };
  return assigned;
}
