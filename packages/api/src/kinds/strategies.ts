/** Strategies and rules that several kinds share. */
import { equalTrees } from "../codec/json-tree.ts";
import type { PodTemplateSpec } from "../gen/core-v1.ts";
import { dnsLabelError } from "../meta/names.ts";
import type { KubeObject } from "../resource.ts";
import { podWarnings } from "../types/pod-warnings.ts";
import type { KindValidationRules, WriteStrategy } from "./kind-definition.ts";

export interface WithSpecAndStatus extends KubeObject {
  readonly spec?: unknown;
  readonly status?: unknown;
}

/**
 * The strategy for objects that belong completely to their clients. The server sets only the
 * metadata.
 */
export function clientOwnedStrategy<S extends KubeObject>(): WriteStrategy<S> {
  return {
    createsOnUpdate: false,
    updatesUnconditionally: true,
    returnsDeleted: false,
    generationOf: () => undefined,
    prepareCreate: (object) => object,
    prepareUpdate: (object) => object,
    prepareStatus: (object) => object,
    prepareDelete: (object) => object,
    graceSeconds: () => undefined,
    isHeld: () => false,
  };
}

/**
 * The strategy for objects whose spec and status are written separately. `fresh` is the status of a
 * new object.
 */
export function specAndStatusStrategy<S extends WithSpecAndStatus>(
  fresh: S["status"] = {},
): WriteStrategy<S> {
  return {
    ...clientOwnedStrategy<S>(),
    prepareCreate: (object) => ({ ...object, status: fresh }),
    prepareUpdate: (object, before) => ({ ...object, status: before.status }),
  };
}

/**
 * Restores labels, annotations, finalizers and owner references. Used by kinds whose status writes
 * must not change these fields.
 */
export function withMetadataOf<S extends KubeObject>(now: S, { metadata }: KubeObject): S {
  const { labels, annotations, finalizers, ownerReferences } = metadata;
  const kept = { ...now.metadata, labels, annotations, finalizers, ownerReferences };
  return { ...now, metadata: kept };
}

/**
 * The strategy for objects that a controller reconciles. The generation lets the controller report
 * which spec it has processed.
 */
export function workloadStrategy<S extends WithSpecAndStatus>(
  fresh: S["status"] = {},
): WriteStrategy<S> {
  return { ...specAndStatusStrategy<S>(fresh), generationOf: ({ spec }) => spec };
}

interface WithPodTemplate extends KubeObject {
  readonly spec?: { readonly template?: PodTemplateSpec | undefined } | undefined;
}

/** Warnings about a controller's pod template. Repeated only if the spec changes. */
export function templateWarnings(
  now: WithPodTemplate,
  before: WithPodTemplate | undefined,
  at = "spec.template.",
): string[] {
  const template = now.spec?.template;
  if (!template || equalTrees(now.spec, before?.spec)) return [];
  return podWarnings(template, at);
}

/**
 * Warnings for controllers that create pods. The name is checked on creation, and the template
 * whenever the spec changes.
 */
export function workloadWarnings(
  now: WithPodTemplate,
  before: WithPodTemplate | undefined,
): string[] {
  return [...(before ? [] : podNameWarnings(now)), ...templateWarnings(now, before)];
}

/** Warns if a controller's name is not a valid host name, because its pods are named after it. */
export function podNameWarnings({ metadata: { name = "" } }: KubeObject): string[] {
  const error = dnsLabelError(name);
  if (error === undefined) return [];
  return [
    `metadata.name: this is used in Pod names and hostnames, which can result in surprising behavior; a DNS label is recommended: [${error}]`,
  ];
}

/** Warns about the history limit of a controller that keeps old templates. */
export function historyWarnings({
  spec,
}: {
  readonly spec?: { readonly revisionHistoryLimit?: number | undefined } | undefined;
}): string[] {
  if ((spec?.revisionHistoryLimit ?? 0) >= 0) return [];
  return [
    "spec.revisionHistoryLimit: a negative value retains all historical revisions; a value >= 0 is recommended",
  ];
}

export const NO_WARNINGS = (): readonly string[] => [];

/** Rules that check only the metadata that every object has. */
export const METADATA_ONLY: KindValidationRules<KubeObject> = {
  nameForm: "subdomain",
  anyFinalizer: false,
  always: () => {},
  create: () => {},
  update: () => {},
  status: () => {},
};
