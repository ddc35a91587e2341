/**
 * The pods/ephemeralcontainers subresource adds debug containers to a running pod (KEP-277).
 * Existing containers cannot be changed or removed (ValidatePodEphemeralContainersUpdate). The
 * container type's rules check their fields.
 */
import { equalTrees } from "../../codec/json-tree.ts";
import type { Pod } from "../../gen/core-v1.ts";
import { findBy } from "../../list-search.ts";
import type { KubeObject } from "../../resource.ts";
import { MIRROR_ANNOTATION } from "../../types/mirror-pod.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import type { Subresource } from "../kind-definition.ts";

export const EPHEMERAL_CONTAINERS: Subresource<Pod> = {
  name: "ephemeralcontainers",
  group: "",
  version: "v1",
  kind: "Pod",
  verbs: ["get", "patch", "update"],
  access: {
    type: "part",
    read: (pod) => pod,
    write: withEphemeralContainers,
    rules: { update: checkOnlyAdditions },
  },
};

/** The pod with the ephemeral containers of `given`. Other fields of `given` are ignored. */
function withEphemeralContainers(pod: Pod, given: KubeObject): Pod {
  const { metadata, spec } = given as Pod; // The body was decoded as this kind.
  if (!pod.spec) return pod;
  const { resourceVersion, uid = pod.metadata.uid } = metadata;
  const { ephemeralContainers: _before, ...rest } = pod.spec;
  const ephemeralContainers = spec?.ephemeralContainers ?? [];
  return {
    ...pod,
    metadata: { ...pod.metadata, resourceVersion, uid },
    spec: { ...rest, ...(ephemeralContainers.length > 0 ? { ephemeralContainers } : {}) },
  };
}

function checkOnlyAdditions(now: Pod, before: Pod, errors: FieldErrors): void {
  if (before.metadata.annotations?.[MIRROR_ANNOTATION] !== undefined)
    return errors.forbidden("", "static pods do not support ephemeral containers");
  const field = "spec.ephemeralContainers";
  for (const old of before.spec?.ephemeralContainers ?? []) {
    const same = findBy(now.spec?.ephemeralContainers, "name", old.name);
    const what = `existing ephemeral containers ${JSON.stringify(old.name)}`;
    if (!same) errors.forbidden(field, `${what} may not be removed`);
    else if (!equalTrees(same, old)) errors.forbidden(field, `${what} may not be changed`);
  }
}
