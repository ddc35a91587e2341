/** Keeps what an update cannot take back, so that it does not prevent the rest of an undo. Pure. */
import { type KubeObject, qualifiedResource, type Resource } from "@sagong/api";
import { equalTrees, type Tree } from "@sagong/api/codec";
import { isRecord } from "@sagong/base";
import type { RestoredObject } from "./restored-object.ts";

/** Fields of `spec` that the cluster assigns or fixes, and why a difference remains. */
const FIXED: Readonly<Record<string, Readonly<Record<string, string | undefined>>>> = {
  "jobs.batch": { selector: undefined, template: undefined },
  persistentvolumeclaims: {
    volumeName: "it keeps its present volume",
    resources: "it keeps its present size, because a claim cannot shrink",
  },
  pods: { nodeName: undefined, volumes: undefined },
  services: { clusterIP: "it keeps its present address", clusterIPs: undefined },
};

export function keepFixedFields(
  resource: Resource,
  now: KubeObject,
  wanted: KubeObject,
): RestoredObject {
  const [present, former] = [specOf(now), specOf(wanted)];
  // A service that is or becomes an alias has no address.
  const isAlias = [present, former].some(({ type }) => type === "ExternalName");
  const kept = Object.entries(FIXED[qualifiedResource(resource)] ?? {}).filter(
    ([name]) => !isAlias && !equalTrees(present[name], former[name]),
  );
  if (kept.length === 0) return { object: wanted, notes: [] };
  const spec = { ...former, ...Object.fromEntries(kept.map(([name]) => [name, present[name]])) };
  const object: KubeObject & { readonly spec: Tree } = { ...wanted, spec };
  return { object, notes: kept.flatMap(([, note]) => note ?? []) };
}

function specOf(object: KubeObject): Tree {
  return "spec" in object && isRecord(object.spec) ? object.spec : {};
}
