/**
 * Refuses privileged containers in pods and in their templates, for `--allow-privileged=false`.
 * Kubernetes does this in its validation, so the error is of the type Invalid. Changes nothing.
 */
import { invalid } from "@sagong/api";
import type { PodSpec } from "@sagong/api/gen/core-v1";
import { FieldErrors } from "@sagong/api/validation";
import type { AdmissionPlugin } from "./admission.ts";

const IN_TEMPLATE = "spec.template.spec";
/** The path of the pod's spec, by resource. */
const SPEC_PATHS: Readonly<Record<string, string>> = {
  pods: "spec",
  podtemplates: "template.spec",
  replicationcontrollers: IN_TEMPLATE,
  "deployments.apps": IN_TEMPLATE,
  "replicasets.apps": IN_TEMPLATE,
  "statefulsets.apps": IN_TEMPLATE,
  "daemonsets.apps": IN_TEMPLATE,
  "jobs.batch": IN_TEMPLATE,
  "cronjobs.batch": "spec.jobTemplate.spec.template.spec",
};
const CONTAINER_LISTS = ["containers", "initContainers", "ephemeralContainers"] as const;

export const DENY_PRIVILEGED: AdmissionPlugin = {
  name: "DenyPrivileged",
  operations: ["create", "update"],
  resources: Object.keys(SPEC_PATHS),
  subresources: ["ephemeralcontainers"],
  validate: ({ kind, object }) => {
    const path = SPEC_PATHS[kind.group ? `${kind.resource}.${kind.group}` : kind.resource] ?? "";
    const spec = valueAt(object, path) as PodSpec | undefined; // The table names a pod's spec.
    const errors = new FieldErrors();
    for (const list of CONTAINER_LISTS) {
      for (const [i, { securityContext }] of (spec?.[list] ?? []).entries()) {
        const field = `${path}.${list}[${i}].securityContext.privileged`;
        if (securityContext?.privileged) errors.forbidden(field, "disallowed by cluster policy");
      }
    }
    if (errors.causes.length > 0) throw invalid(kind, object.metadata.name ?? "", errors.causes);
  },
};

function valueAt(object: unknown, path: string): unknown {
  return path.split(".").reduce((value, name) => Reflect.get(Object(value), name), object);
}
