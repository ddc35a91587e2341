/**
 * Conditions that describe a terminating namespace's remaining content, worded as in Kubernetes.
 * Pure.
 */
import type { KubeObject, Resource } from "@sagong/api";
import type { NamespaceCondition } from "@sagong/api/gen/core-v1";
import { timeText } from "@sagong/api/meta";

export interface ContentDeletionResult {
  /** Objects that existed at the last check, per resource. */
  readonly left: { readonly resource: Resource; readonly items: readonly KubeObject[] }[];
  readonly failures: string[];
  /** Reasons why the content of an aggregated API is unknown, by `group/version`. */
  unknown: Readonly<Record<string, string>>;
}

type ConditionFields = Pick<NamespaceCondition, "status" | "reason" | "message">;

/** Updates the conditions of this controller and keeps all others. */
export function contentConditions(
  before: readonly NamespaceCondition[],
  { left, failures, unknown }: ContentDeletionResult,
  nowMs: number,
): NamespaceCondition[] {
  const wanted = new Map<string, ConditionFields>([
    ["NamespaceDeletionDiscoveryFailure", discoveryCondition(unknown)],
    ["NamespaceDeletionGroupVersionParsingFailure", PARSED],
    [
      "NamespaceDeletionContentFailure",
      failures.length === 0 ? DELETED : deletionFailure(failures),
    ],
    ["NamespaceContentRemaining", left.length === 0 ? REMOVED : remainingContent(left)],
    ["NamespaceFinalizersRemaining", finalizersCondition(left)],
  ]);
  const now = timeText(nowMs);
  const own = [...wanted].map(([type, words]): NamespaceCondition => {
    const old = before.find((one) => one.type === type);
    const since = old?.status === words.status ? (old.lastTransitionTime ?? now) : now;
    return { type, ...words, lastTransitionTime: since };
  });
  return [...before.filter(({ type }) => !wanted.has(type)), ...own];
}

const DISCOVERED: ConditionFields = {
  status: "False",
  reason: "ResourcesDiscovered",
  message: "All resources successfully discovered",
};
const PARSED: ConditionFields = {
  status: "False",
  reason: "ParsedGroupVersions",
  message: "All legacy kube types successfully parsed",
};
const DELETED: ConditionFields = {
  status: "False",
  reason: "ContentDeleted",
  message: "All content successfully deleted, may be waiting on finalization",
};
const REMOVED: ConditionFields = {
  status: "False",
  reason: "ContentRemoved",
  message: "All content successfully removed",
};
const NO_FINALIZERS: ConditionFields = {
  status: "False",
  reason: "ContentHasNoFinalizers",
  message: "All content-preserving finalizers finished",
};

function discoveryCondition(unknown: ContentDeletionResult["unknown"]): ConditionFields {
  const message = discoveryFailure(unknown);
  if (message === undefined) return DISCOVERED;
  const count = Object.keys(unknown).length;
  return {
    status: "True",
    reason: "DiscoveryFailed",
    message: `Discovery failed for some groups, ${count} failing: ${message}`,
  };
}

/** The message about unknown APIs, worded as in client-go. Undefined if all APIs are known. */
export function discoveryFailure(unknown: ContentDeletionResult["unknown"]): string | undefined {
  const texts = Object.entries(unknown).map(([place, why]) => `${place}: ${why}`);
  if (texts.length === 0) return undefined;
  return `unable to retrieve the complete list of server APIs: ${texts.toSorted().join(", ")}`;
}

function deletionFailure(failures: readonly string[]): ConditionFields {
  return {
    status: "True",
    reason: "ContentDeletionFailed",
    message: `Failed to delete all resource types, ${failures.length} remaining: ${failures.join(", ")}`,
  };
}

function remainingContent(left: ContentDeletionResult["left"]): ConditionFields {
  const counts = left.map(({ resource, items }) => {
    const name =
      resource.group === "" ? `${resource.resource}.` : `${resource.resource}.${resource.group}`;
    return `${name} has ${items.length} resource instances`;
  });
  return {
    status: "True",
    reason: "SomeResourcesRemain",
    message: `Some resources are remaining: ${counts.toSorted().join(", ")}`,
  };
}

function finalizersCondition(left: ContentDeletionResult["left"]): ConditionFields {
  const counts = new Map<string, number>();
  for (const { items } of left) {
    for (const finalizer of items.flatMap(({ metadata }) => metadata.finalizers ?? [])) {
      counts.set(finalizer, (counts.get(finalizer) ?? 0) + 1);
    }
  }
  if (counts.size === 0) return NO_FINALIZERS;
  const texts = [...counts].map(([name, count]) => `${name} in ${count} resource instances`);
  return {
    status: "True",
    reason: "SomeFinalizersRemain",
    message: `Some content in the namespace has finalizers remaining: ${texts.toSorted().join(", ")}`,
  };
}
