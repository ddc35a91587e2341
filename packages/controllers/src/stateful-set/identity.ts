/**
 * Derives the identity of a stateful set's pod from its ordinal: name, labels, host name and
 * volumes. Pure.
 */
import type { Stored } from "@sagong/api";
import type { ControllerRevision, StatefulSet } from "@sagong/api/gen/apps-v1";
import type { Pod, PodTemplateSpec, Volume } from "@sagong/api/gen/core-v1";
import { templateOf, type DesiredPod } from "@sagong/client/controller";

/** Pod label: the name of the revision from which the pod was created. */
const REVISION_LABEL = "controller-revision-hash";
const POD_NAME_LABEL = "statefulset.kubernetes.io/pod-name";
const POD_INDEX_LABEL = "apps.kubernetes.io/pod-index";

/** The pod's ordinal. Undefined if the pod's name does not belong to the set. */
export function ordinalOf(
  { metadata: { name = "" } }: StatefulSet,
  pod: Stored<Pod>,
): number | undefined {
  const own = pod.metadata.name;
  if (!own.startsWith(`${name}-`)) return undefined;
  const digits = own.slice(name.length + 1);
  // Leading zeros are not allowed, because one ordinal would then have two names.
  return /^(?:0|[1-9]\d{0,9})$/.test(digits) ? Number(digits) : undefined;
}

export function firstOrdinalOf({ spec }: StatefulSet): number {
  return spec?.ordinals?.start ?? 0;
}

export function podNameOf({ metadata }: StatefulSet, ordinal: number): string {
  return `${metadata.name}-${ordinal}`;
}

export function claimNameOf(
  set: StatefulSet,
  { template, ordinal }: { readonly template: string; readonly ordinal: number },
): string {
  return `${template}-${podNameOf(set, ordinal)}`;
}

export function revisionOf({ metadata }: Pod): string | undefined {
  return metadata.labels?.[REVISION_LABEL];
}

/** The labels by which a service can select one pod. */
export function identityLabels(set: StatefulSet, ordinal: number): Record<string, string> {
  return { [POD_NAME_LABEL]: podNameOf(set, ordinal), [POD_INDEX_LABEL]: String(ordinal) };
}

/** The label with the index does not count, as in Kubernetes: old pods lack it. */
export function hasIdentity({ metadata }: Stored<Pod>): boolean {
  return metadata.labels?.[POD_NAME_LABEL] === metadata.name;
}

/** Builds the pod with this ordinal from the template in the revision. */
export function podOf(
  set: StatefulSet,
  {
    ordinal,
    revision,
  }: { readonly ordinal: number; readonly revision: Stored<ControllerRevision> },
): DesiredPod {
  const name = podNameOf(set, ordinal);
  const { metadata, spec = { containers: [] } } = templateOf(revision);
  const labels = {
    ...metadata?.labels,
    ...identityLabels(set, ordinal),
    [REVISION_LABEL]: revision.metadata.name,
  };
  const subdomain = set.spec?.serviceName;
  const template: PodTemplateSpec = {
    metadata: { ...metadata, labels },
    spec: {
      ...spec,
      hostname: name,
      ...(subdomain ? { subdomain } : {}),
      volumes: [...claimVolumes(set, ordinal), ...otherVolumes(set, spec.volumes)],
    },
  };
  return { name, template };
}

function claimVolumes(set: StatefulSet, ordinal: number): Volume[] {
  return (set.spec?.volumeClaimTemplates ?? []).map(({ metadata: { name = "" } }) => {
    const claimName = claimNameOf(set, { template: name, ordinal });
    return { name, persistentVolumeClaim: { claimName } };
  });
}

/**
 * The template's volumes, except those that have the same name as a claim. The claim takes
 * precedence.
 */
function otherVolumes({ spec }: StatefulSet, volumes: readonly Volume[] = []): Volume[] {
  const claims = new Set(spec?.volumeClaimTemplates?.map(({ metadata }) => metadata.name));
  return volumes.filter(({ name }) => !claims.has(name));
}
