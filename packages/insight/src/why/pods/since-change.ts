/** Tells the latest change of ready pods, and what they have logged since. Judges nothing. Pure. */
import type { Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { formatCount } from "@sagong/base";
import { type Answer, healthyAnswer, nameOf, withCauses } from "../answer.ts";
import type { Facts } from "../facts.ts";
import { latestPodChange, RECENT_MS } from "./recent-change.ts";
import { countedLineText } from "../logs/error-tally.ts";

const TAIL = { tailLines: 2_000, limitBytes: 4 * 1024 * 1024, keepsAll: true };
const SHOWN_KINDS = 3;

/** The youngest pod stands for all. Empty without a recent change. */
export function noteLatestChange(facts: Facts, pods: readonly Stored<Pod>[]): readonly Answer[] {
  const createdMs = (one: Pod): number => Date.parse(one.metadata.creationTimestamp ?? "");
  const [pod] = pods
    .filter(
      ({ status, metadata }) =>
        status?.containerStatuses?.some(({ state }) => state?.running) &&
        !metadata.deletionTimestamp,
    )
    .toSorted((a, b) => createdMs(b) - createdMs(a));
  // A survey cannot read the history of every workload.
  if (!pod || (facts.isSurvey && facts.nowMs - createdMs(pod) > RECENT_MS)) return [];
  const found = latestPodChange(facts, pod);
  if (!found) return [];
  const logs = (pod.status?.containerStatuses ?? [])
    .filter(({ state }) => state?.running)
    .flatMap(({ name }) => describeNewLines(facts, pod, name, found.atMs) ?? []);
  return [withCauses({ ...found.remark, changedAtMs: found.atMs }, logs)];
}

function describeNewLines(
  facts: Facts,
  pod: Stored<Pod>,
  container: string,
  changedMs: number,
): Answer | undefined {
  const { namespace = "", name } = pod.metadata;
  const kinds = facts.errors({ namespace, pod: name, container, ...TAIL });
  const added = kinds.filter(({ firstMs = Number.NaN }) => firstMs >= changedMs);
  if (added.length === 0) return undefined;
  const text =
    added.length < kinds.length
      ? `has logged ${formatCount(added.length, "new kind")} of line since then in its container ${container}`
      : `has logged ${formatCount(added.length, "kind")} of line since then in its container ${container}, with no earlier lines to compare`;
  // The latest kind is shown with the most frequent ones, which would hide it.
  const frequent = added.slice(0, -1).toSorted((a, b) => a.count - b.count);
  const shown = [...frequent, ...added.slice(-1)].slice(-SHOWN_KINDS);
  return { ...healthyAnswer(nameOf("pod", pod), text), evidence: shown.map(countedLineText) };
}
