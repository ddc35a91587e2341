/**
 * Warns about existing pods when their namespace gets a stricter level. The pods continue to run,
 * unless they are host processes. Pure.
 */
import type { Stored } from "@sagong/api";
import { PROCESS_HANDLER } from "@sagong/api/extensions";
import type { Pod } from "@sagong/api/gen/core-v1";
import { hasEnded } from "@sagong/api/types";
import { addToGroup } from "@sagong/base";
import { findViolations } from "./find-violations.ts";
import { type LevelVersion, levelVersionText } from "./pod-policy.ts";
import type { PodOrTemplate } from "./violation.ts";

/** Maximum number of checked pods (defaultNamespaceMaxPodsToCheck). */
const MAX_PODS = 3_000;

export function existingPodWarnings(
  pods: readonly Stored<Pod>[],
  {
    namespace,
    enforce,
    privileges,
  }: Pick<PodOrTemplate, "privileges"> & {
    readonly namespace: string;
    readonly enforce: LevelVersion;
  },
): readonly string[] {
  const checked = sortOnePerOwnerFirst(pods).slice(0, MAX_PODS);
  const found = new Map<string, string[]>();
  for (const { metadata, spec } of checked) {
    const violations = spec ? findViolations({ metadata, spec, privileges }, enforce) : [];
    if (violations.length === 0) continue;
    const why = violations.map(({ reason }) => reason).join(", ");
    addToGroup(found, why, metadata.name);
  }
  const [all, some] = [pods.length, checked.length];
  const quoted = `${JSON.stringify(namespace)} violate the new PodSecurity enforce level`;
  return [
    ...(some < all
      ? [
          `new PodSecurity enforce level only checked against the first ${some} of ${all} existing pods`,
        ]
      : []),
    ...(found.size > 0
      ? [`existing pods in namespace ${quoted} "${levelVersionText(enforce)}"`]
      : []),
    ...[...found].map(([why, names]) => `${namesText(names.toSorted())}: ${why}`).toSorted(),
    ...hostProcessWarnings(pods),
  ];
}

/** Only the status shows that a node has chosen host processes for a pod. */
function hostProcessWarnings(pods: readonly Stored<Pod>[]): readonly string[] {
  const isOnHost = ({ status }: Pod): boolean =>
    [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])].some(
      ({ containerID }) => containerID?.startsWith(`${PROCESS_HANDLER}://`),
    );
  const names = pods
    .filter((pod) => isOnHost(pod) && !hasEnded(pod))
    .map(({ metadata }) => metadata.name);
  if (names.length === 0) return [];
  return [`nodes will stop the pods that run as host processes: ${namesText(names.toSorted())}`];
}

/** Moves one pod per owner to the front, because an owner's other pods are similar. */
function sortOnePerOwnerFirst(pods: readonly Stored<Pod>[]): readonly Stored<Pod>[] {
  const seen = new Set<string>();
  const first: Stored<Pod>[] = [];
  const others: Stored<Pod>[] = [];
  for (const pod of pods) {
    const owner = pod.metadata.ownerReferences?.find(({ controller }) => controller)?.uid;
    (owner !== undefined && seen.has(owner) ? others : first).push(pod);
    if (owner !== undefined) seen.add(owner);
  }
  return [...first, ...others];
}

function namesText([first = "", ...others]: readonly string[]): string {
  if (others.length === 0) return first;
  return `${first} (and ${others.length} other ${others.length === 1 ? "pod" : "pods"})`;
}
