/**
 * Searches the long logs of an object's running containers. Healthy programs log errors too, so the
 * findings are only remarks. Pure.
 */
import {
  DAEMON_SETS,
  DEPLOYMENTS,
  JOBS,
  PODS,
  qualifiedResource,
  REPLICA_SETS,
  type Resource,
  SERVICES,
  STATEFUL_SETS,
  type Stored,
} from "@sagong/api";
import type { Pod, Service } from "@sagong/api/gen/core-v1";
import { formatCount } from "@sagong/base";
import { type Answer, healthyAnswer, nameOf, withCauses } from "./answer.ts";
import type { Facts } from "./facts.ts";
import { agoText } from "./moment-text.ts";
import { matchedPods } from "./services/service-pods.ts";
import { subjectOf } from "./subjects.ts";
import { explainPodProblems, podsOf } from "./workloads/owned-pods.ts";
import { countedLineText, type LoggedError } from "./logs/error-tally.ts";
import { noteLatestChange } from "./pods/since-change.ts";
import { explainLoggedTargets } from "./pods/links/explain-targets.ts";
import { asDoubt } from "./remarks.ts";

const MAX_CONTAINERS = 4;
/** The containers share these two limits. */
const MAX_LINES = 120_000;
const MAX_BYTES = 18 * 1024 * 1024;
const SHOWN_ERRORS = 3;

export function withLoggedErrors(
  facts: Facts,
  answer: Answer,
  { resource, object }: { readonly resource: Resource; readonly object: Stored },
): Answer {
  if (!facts.searchesLogs) return answer;
  // In a survey, the workload behind a service has the note.
  if (facts.isSurvey && resource.kind === SERVICES.kind) return answer;
  const pods = podsBehind(facts, resource, object);
  const notes = answer.isWell ? noteLatestChange(facts, pods) : [];
  if (facts.isSurvey) return withCauses(answer, notes);
  // The answer about a crash has its log already.
  const running = pods.flatMap((pod) =>
    (pod.status?.containerStatuses ?? [])
      .filter(({ state, restartCount }) => state?.running && (answer.isWell || restartCount === 0))
      .map(({ name, ready }) => ({ pod, container: name, ready })),
  );
  const searched = running
    .toSorted((a, b) => Number(a.ready) - Number(b.ready))
    .slice(0, MAX_CONTAINERS);
  const skipped = running.length - searched.length;
  if (skipped > 0) facts.noteUnchecked(`the logs of ${formatCount(skipped, "more container")}`);
  const share = { tailLines: MAX_LINES / searched.length, limitBytes: MAX_BYTES / searched.length };
  const remarks = searched.flatMap(({ pod, container }) => {
    const { namespace = "", name } = pod.metadata;
    const errors = facts.errors({ namespace, pod: name, container, ...share, isWhole: true });
    return errors.length === 0 ? [] : describeErrors(facts, { pod, container }, errors);
  });
  return withCauses(answer, [...notes, ...remarks]);
}

function podsBehind(facts: Facts, resource: Resource, object: Stored): readonly Stored<Pod>[] {
  const is = (other: Resource): boolean => qualifiedResource(other) === qualifiedResource(resource);
  // The resource determines the type.
  if (is(PODS)) return [object as Stored<Pod>];
  if (is(SERVICES)) return matchedPods(facts, object as Service);
  if ([REPLICA_SETS, STATEFUL_SETS, DAEMON_SETS, JOBS].some(is)) return podsOf(facts, object);
  if (!is(DEPLOYMENTS)) return [];
  return facts.owned(REPLICA_SETS, object).flatMap((set) => podsOf(facts, set));
}

function describeErrors(
  facts: Facts,
  { pod, container }: { readonly pod: Stored<Pod>; readonly container: string },
  errors: readonly LoggedError[],
): Answer {
  // The latest error is shown with the rarest ones, which frequent errors would hide.
  const rarest = errors.slice(0, -1).toSorted((a, b) => b.count - a.count);
  const shown = [...rarest, ...errors.slice(-1)].slice(-SHOWN_ERRORS);
  const agoMs = facts.nowMs - (errors.at(-1)?.atMs ?? Number.NaN);
  const when = Number.isNaN(agoMs) ? "" : `, last ${agoText(Math.max(0, agoMs))}`;
  const text = `has logged errors in its container ${container}${when}`;
  const targets = explainLoggedTargets(facts, pod, {
    evidence: errors.map(({ line }) => line),
    chain: [pod.metadata.uid],
    explainPods: explainPodProblems,
  });
  return {
    ...healthyAnswer(nameOf("pod", pod), text),
    ...(targets.length > 0 && { causes: targets.map(asDoubt) }),
    isDoubt: true,
    evidence: shown.map(countedLineText),
    subject: subjectOf(PODS, pod.metadata),
  };
}
