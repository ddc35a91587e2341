/** Finds an autoscaler's target by its reference, and scales it through the `scale` subresource. */
import {
  DEPLOYMENTS,
  isApiError,
  keyOf,
  type KubeObject,
  REPLICA_SETS,
  REPLICATION_CONTROLLERS,
  type Resource,
  STATEFUL_SETS,
} from "@sagong/api";
import type { HorizontalPodAutoscaler } from "@sagong/api/gen/autoscaling-v2";
import type { PodTemplateSpec } from "@sagong/api/gen/core-v1";
import type { LabelSelector } from "@sagong/api/gen/meta-v1";
import { errorText } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import type { Failure } from "./pod-groups.ts";

export interface ScaleTarget {
  readonly resource: Resource;
  readonly object: ScalableObject;
  readonly replicas: number;
  readonly selector: LabelSelector;
}

interface ScalableObject extends KubeObject {
  readonly spec?:
    | {
        readonly replicas?: number | undefined;
        readonly selector?: object | undefined;
        readonly template?: PodTemplateSpec | undefined;
      }
    | undefined;
}

/**
 * Resources that can be scaled, each with a function that converts its selector to a LabelSelector.
 */
const SCALED: readonly (readonly [
  Resource<ScalableObject>,
  (selector: object) => LabelSelector,
])[] = [
  ...[DEPLOYMENTS, REPLICA_SETS, STATEFUL_SETS].map(
    (resource) =>
      [resource as Resource<ScalableObject>, (selector: LabelSelector) => selector] as const,
  ),
  [
    REPLICATION_CONTROLLERS as Resource<ScalableObject>,
    (labels) => ({ matchLabels: labels as Readonly<Record<string, string>> }),
  ],
];

/**
 * Reads the target from the server, because an informer may not have the last change of the scale
 * yet.
 */
export async function findTarget(
  client: ObjectClient,
  { metadata, spec }: HorizontalPodAutoscaler,
): Promise<ScaleTarget | Failure> {
  const { apiVersion = "", kind = "", name = "" } = spec?.scaleTargetRef ?? {};
  const group = apiVersion.includes("/") ? apiVersion.slice(0, apiVersion.indexOf("/")) : "";
  const found = SCALED.find(([one]) => one.group === group && one.kind === kind);
  if (!found) return { failure: `no scale is served for kind "${kind}" in group "${group}"` };
  const [resource, selectorOf] = found;
  try {
    const object = await client.get(resource, { namespace: metadata.namespace, name });
    const { replicas = 1, selector = {} } = object.spec ?? {};
    return { resource, object, replicas, selector: selectorOf(selector) };
  } catch (error) {
    if (!isApiError(error)) throw error;
    return { failure: errorText(error) };
  }
}

/** The labels of the target's pods. */
export function podLabels({ spec }: ScalableObject): Readonly<Record<string, string>> {
  return spec?.template?.metadata?.labels ?? {};
}

/** Sets the number of replicas. Rejects with a Conflict if the target changed since it was read. */
export async function setScale(
  client: ObjectClient,
  { resource, object }: ScaleTarget,
  replicas: number,
): Promise<void> {
  const { resourceVersion } = object.metadata;
  const scale = {
    apiVersion: "autoscaling/v1",
    kind: "Scale",
    metadata: { ...keyOf(object), resourceVersion },
    spec: { replicas },
  };
  await client.update<KubeObject>(resource, scale, { subresource: "scale" });
}
