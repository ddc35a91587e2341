/** Subresources that several kinds share. */
import { ApiError } from "../api-status.ts";
import type { Scale } from "../gen/autoscaling-v1.ts";
import type { LabelSelector } from "../gen/meta-v1.ts";
import type { KubeObject, Resource } from "../resource.ts";
import { selectorText } from "../selectors/label-selector.ts";
import { AGE, integerColumn, NAME } from "./columns.ts";
import type { Column, SubresourceAccessor, Subresource } from "./kind-definition.ts";
import type { WithSpecAndStatus } from "./strategies.ts";

/**
 * The status subresource. It also writes labels and annotations, because controllers set them
 * together with the status.
 */
export function statusSubresource<S extends WithSpecAndStatus>({
  group,
  version,
  kind,
}: Resource): Subresource<S> & { readonly access: SubresourceAccessor<S> } {
  return {
    name: "status",
    group,
    version,
    kind,
    verbs: ["get", "patch", "update"],
    access: {
      type: "part",
      read: (object) => object,
      write: (before, given) => {
        const { metadata, status: now } = given as WithSpecAndStatus; // Decoded as the same kind.
        return { ...before, metadata, status: now };
      },
      rules: "status",
    },
  };
}

/** Forwards requests to the server that the object stands for. */
export function proxySubresource<T extends KubeObject>({ kind }: Resource): Subresource<T> {
  return {
    name: "proxy",
    group: "",
    version: "v1",
    kind: `${kind}ProxyOptions`,
    verbs: ["create", "delete", "get", "patch", "update"],
    access: { type: "proxy" },
  };
}

interface Scalable extends KubeObject {
  readonly spec?: { readonly replicas?: number | undefined } | undefined;
  readonly status?: { readonly replicas?: number | undefined } | undefined;
}

interface WithSelector extends Scalable {
  readonly spec?:
    | { readonly replicas?: number | undefined; readonly selector?: LabelSelector | undefined }
    | undefined;
}

/**
 * The scale subresource. It lets clients set the number of replicas without knowing the object's
 * kind.
 */
export function scaleSubresource<S extends WithSelector>(): Subresource<S> {
  return scaleSubresourceWithSelector(({ spec }) =>
    spec?.selector ? selectorText(spec.selector) : "",
  );
}

/** `selectorOf` returns the label selector of the counted pods as text. */
export function scaleSubresourceWithSelector<S extends Scalable>(
  selectorOf: (object: S) => string,
): Subresource<S> {
  return {
    name: "scale",
    group: "autoscaling",
    version: "v1",
    kind: "Scale",
    verbs: ["get", "patch", "update"],
    columns: SCALE_COLUMNS,
    access: {
      type: "part",
      read: (object) => scaleOf(object, selectorOf(object)),
      write: withScale,
      rules: "update",
    },
  };
}

const SCALE_COLUMNS: readonly Column<Scale>[] = [
  NAME,
  integerColumn("Desired", ({ spec }) => spec?.replicas ?? 0),
  integerColumn("Available", ({ status }) => status?.replicas ?? 0),
  AGE,
];

function scaleOf(
  { metadata, spec, status: { replicas = 0 } = {} }: Scalable,
  selector: string,
): Scale {
  return {
    kind: "Scale",
    apiVersion: "autoscaling/v1",
    metadata: {
      name: metadata.name,
      namespace: metadata.namespace,
      uid: metadata.uid,
      resourceVersion: metadata.resourceVersion,
      creationTimestamp: metadata.creationTimestamp,
    },
    spec: { replicas: spec?.replicas ?? 0 },
    status: { replicas, selector },
  };
}

function withScale<S extends Scalable>(before: S, given: KubeObject): S {
  const replicas = (given as Scale).spec?.replicas ?? 0; // Decoded as a Scale.
  if (!Number.isInteger(replicas) || replicas < 0) {
    throw new ApiError(
      "Invalid",
      `Scale.autoscaling "${before.metadata.name}" is invalid: spec.replicas: Invalid value: ${replicas}: must be greater than or equal to 0`,
    );
  }
  const { resourceVersion } = given.metadata;
  return {
    ...before,
    // Without a resource version, the write applies to the current object.
    metadata: { ...before.metadata, resourceVersion },
    spec: { ...before.spec, replicas },
  };
}
