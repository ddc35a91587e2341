/**
 * Earlier templates of a daemon set or stateful set, stored as ControllerRevisions for `kubectl
 * rollout history` and `undo`. Decides which revision is current and which ones can be deleted.
 * Pure.
 */
import type { KubeObject, Stored } from "@sagong/api";
import { compactJson, compareIntegers, equalTrees, sortFields, increment } from "@sagong/api/codec";
import type { ControllerRevision } from "@sagong/api/gen/apps-v1";
import type { PodTemplateSpec } from "@sagong/api/gen/core-v1";
import type { LabelSelector, ObjectMeta } from "@sagong/api/gen/meta-v1";
import { applyPodDefaults } from "@sagong/api/kinds";
import { safeEncode } from "@sagong/api/meta";
import { VOLUME } from "@sagong/api/types";
import { compareText, encodeUtf8, isRecord } from "@sagong/base";

/** Common fields of daemon sets and stateful sets. */
export interface RevisionedWorkload extends KubeObject {
  readonly spec?:
    | {
        readonly template: PodTemplateSpec;
        readonly selector: LabelSelector;
        readonly revisionHistoryLimit?: number | undefined;
      }
    | undefined;
  readonly status?: { readonly collisionCount?: number | undefined } | undefined;
}

export type RevisionPlan =
  | { readonly kind: "keep"; readonly revision: Stored<ControllerRevision> }
  /** An earlier template is used again, so its revision becomes the newest. */
  | {
      readonly kind: "renew";
      readonly revision: Stored<ControllerRevision>;
      readonly number: number;
    }
  | { readonly kind: "create"; readonly number: number };

const DEFAULT_LIMIT = 10;

/** Plans the change that puts the owner's current template into the newest revision. */
export function planRevision(
  { spec }: RevisionedWorkload,
  revisions: readonly Stored<ControllerRevision>[],
): RevisionPlan {
  const sorted = revisions.toSorted(byRevision);
  const newest = sorted.at(-1)?.revision ?? 0;
  const same = sorted.findLast((one) => equalTemplates(templateOf(one), spec?.template));
  if (!same) return { kind: "create", number: increment(newest) };
  if (same.revision === newest) return { kind: "keep", revision: same };
  return { kind: "renew", revision: same, number: increment(newest) };
}

/** The oldest unused revisions beyond the owner's limit. */
export function surplusRevisions(
  { spec }: RevisionedWorkload,
  {
    revisions,
    live,
  }: { revisions: readonly Stored<ControllerRevision>[]; live: ReadonlySet<string> },
): readonly Stored<ControllerRevision>[] {
  const old = revisions.filter(({ metadata }) => !live.has(metadata.name));
  const surplus = old.length - (spec?.revisionHistoryLimit ?? DEFAULT_LIMIT);
  return old.toSorted(byRevision).slice(0, Math.max(0, surplus));
}

/**
 * The strategic merge patch that restores a template. kubectl sends it unchanged. kubectl and
 * kube-controller-manager compare its bytes with the patch that they would write; any difference
 * would restart all pods.
 */
export function templatePatchOf(template: PodTemplateSpec | undefined): ControllerRevision["data"] {
  return { spec: { template: sortFields({ ...template, $patch: "replace" }) } };
}

/** Hash for the name of a revision, the same as kube-controller-manager uses for stateful sets. */
export function revisionHash(data: Stored<ControllerRevision>["data"], collisionCount = 0): string {
  return safeEncode(fnv1(encodeUtf8(compactJson(data) + String(collisionCount))));
}

export function templateOf({ data }: ControllerRevision): PodTemplateSpec {
  const spec = data?.["spec"];
  const template = isRecord(spec) ? spec["template"] : undefined;
  if (!isRecord(template)) return {};
  const { $patch: _replace, ...rest } = template;
  return rest; // `dataOf` and Kubernetes' own controllers write this form.
}

/**
 * Whether both templates create the same pods. Earlier versions, and Kubernetes before 1.34, wrote
 * some fields differently.
 */
export function equalTemplates(
  a: PodTemplateSpec | undefined,
  b: PodTemplateSpec | undefined,
): boolean {
  return equalTrees(normalizeTemplate(a), normalizeTemplate(b));
}

/** The template with all pod defaults, and without empty metadata. */
function normalizeTemplate(template: PodTemplateSpec = {}): unknown {
  const { metadata, spec } = applyPodDefaults(template);
  const volumes = spec?.volumes?.map((stored) => {
    const volume = VOLUME.complete?.(stored) ?? stored;
    const claim = volume.ephemeral?.volumeClaimTemplate;
    if (!claim) return volume;
    const volumeClaimTemplate = { ...claim, metadata: withoutTimestamp(claim.metadata) };
    return { ...volume, ephemeral: { ...volume.ephemeral, volumeClaimTemplate } };
  });
  return { metadata: withoutTimestamp(metadata), spec: { ...spec, volumes } };
}

/** Go writes an unset time as null. */
function withoutTimestamp({ creationTimestamp: _unset, ...metadata }: ObjectMeta = {}): ObjectMeta {
  return metadata;
}

function byRevision(a: Stored<ControllerRevision>, b: Stored<ControllerRevision>): number {
  return compareIntegers(a.revision, b.revision) || compareText(a.metadata.name, b.metadata.name);
}

function fnv1(bytes: Uint8Array): number {
  let hash = 0x811c9dc5;
  for (const byte of bytes) hash = Math.imul(hash, 0x01000193) ^ byte;
  return hash >>> 0;
}
