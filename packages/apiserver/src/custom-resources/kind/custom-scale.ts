/** The subresource `scale` of a custom resource. The definition contains the paths of its fields. */
import { ApiError, badRequest, type KubeObject } from "@sagong/api";
import { isInteger, writeJson } from "@sagong/api/codec";
import type { CustomResourceSubresourceScale } from "@sagong/api/gen/apiextensions-v1";
import type { Scale } from "@sagong/api/gen/autoscaling-v1";
import {
  scaleSubresourceWithSelector,
  type Subresource,
  type WithSpecAndStatus,
} from "@sagong/api/kinds";
import type { FieldErrors } from "@sagong/api/validation";
import { isRecord, stringOrEmpty } from "@sagong/base";

export function customScale(paths: CustomResourceSubresourceScale): Subresource<WithSpecAndStatus> {
  const { specReplicasPath, statusReplicasPath, labelSelectorPath = "" } = paths;
  return {
    ...scaleSubresourceWithSelector<KubeObject>(() => ""),
    access: {
      type: "part",
      read: (object) => {
        const replicas = valueAt(object, specReplicasPath);
        if (replicas === undefined) {
          const why = `Internal error occurred: the spec replicas field ${JSON.stringify(specReplicasPath)} does not exist`;
          throw new ApiError("InternalError", why);
        }
        return scaleOf(object, {
          replicas: numberOrZero(replicas),
          ready: numberOrZero(valueAt(object, statusReplicasPath)),
          selector: stringOrEmpty(
            labelSelectorPath === "" ? "" : valueAt(object, labelSelectorPath),
          ),
        });
      },
      write: (before, given) => {
        const { metadata, spec } = given as Scale; // Validated against this type.
        if (spec?.replicas === undefined && valueAt(before, specReplicasPath) === undefined) {
          const field = JSON.stringify(specReplicasPath);
          throw badRequest(`the spec replicas field ${field} cannot be empty`);
        }
        const scaled = withValueAt(before, splitPath(specReplicasPath), spec?.replicas ?? 0);
        const { resourceVersion } = metadata;
        // Without an expected version, the change applies to the current object.
        return { ...scaled, metadata: { ...before.metadata, resourceVersion } };
      },
      rules: "update",
    },
  };
}

interface Replicas {
  readonly replicas: number;
  readonly ready: number;
  readonly selector: string;
}

function scaleOf({ metadata }: WithSpecAndStatus, { replicas, ready, selector }: Replicas): Scale {
  const { name, namespace, uid, resourceVersion, creationTimestamp } = metadata;
  return {
    kind: "Scale",
    apiVersion: "autoscaling/v1",
    metadata: { name, namespace, uid, resourceVersion, creationTimestamp },
    spec: { replicas },
    status: { replicas: ready, selector },
  };
}

const MAX_INT32 = 2_147_483_647;

/** Validates the replica fields. They must be valid numbers, whatever the schema allows. */
export function checkReplicas(
  object: WithSpecAndStatus,
  { specReplicasPath, statusReplicasPath, labelSelectorPath }: CustomResourceSubresourceScale,
  errors: FieldErrors,
): void {
  for (const path of [specReplicasPath, statusReplicasPath]) {
    const value = valueAt(object, path) ?? 0;
    if (!isInteger(value)) {
      const why = `${path} accessor error: ${writeJson(value)} is of the type ${typeof value}, expected int64`;
      errors.invalid(path, 0, why);
    } else if (value < 0) errors.invalid(path, value, "should be a non-negative integer");
    else if (value > MAX_INT32)
      errors.invalid(path, value, `should be less than or equal to ${MAX_INT32}`);
  }
  const selector = labelSelectorPath ? (valueAt(object, labelSelectorPath) ?? "") : "";
  if (labelSelectorPath && typeof selector !== "string") {
    const why = `${labelSelectorPath} accessor error: ${JSON.stringify(selector)} is of the type ${typeof selector}, expected string`;
    errors.invalid(labelSelectorPath, "", why);
  }
}

/** The paths of a scale subresource are names separated by dots. */
function splitPath(path: string): readonly string[] {
  return path.replace(/^\./, "").split(".");
}

function valueAt(object: WithSpecAndStatus, path: string): unknown {
  let value: unknown = object;
  for (const step of splitPath(path))
    value = isRecord(value) && Object.hasOwn(value, step) ? value[step] : undefined;
  return value;
}

function withValueAt<T extends object>(
  tree: T,
  [step = "", ...rest]: readonly string[],
  value: unknown,
): T {
  if (rest.length === 0) return { ...tree, [step]: value };
  const inner = (tree as Readonly<Record<string, unknown>>)[step]; // A JSON object.
  return { ...tree, [step]: withValueAt(isRecord(inner) ? inner : {}, rest, value) };
}

function numberOrZero(value: unknown): number {
  return typeof value === "number" ? value : 0;
}
