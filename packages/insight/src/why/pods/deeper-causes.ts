/**
 * Finds causes of a container's failure outside its pod: deleted claims and secrets, services that
 * do not answer, and missing permissions. Pure.
 */
import { PERSISTENT_VOLUME_CLAIMS, type Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { explainMissingPermission, explainRefusedRequests } from "../access/explain-account.ts";
import { type Answer, problemAnswer, VERDICTS } from "../answer.ts";
import type { Facts } from "../facts.ts";
import { findDeletionRequest } from "../broken-reference.ts";
import { explainFailingTargets, type PodFailure } from "./links/explain-targets.ts";
import { explainFailingClaims, explainMissingPullSecrets } from "./links/next-start.ts";
import { agoText } from "../moment-text.ts";
import { dataReferencesOf, explainMissingReferences } from "./missing-references.ts";
import { isProtocolMismatch } from "./probe-text.ts";

/** Fields of the failures in which the program still runs, or was stopped by a probe. */
const OF_THE_PROGRAM = /(?:Probe|initContainers\[\d+\])$/;
/** Maximum age of a claim's deletion that explains a failure. */
const RECENT_MS = 60 * 60 * 1_000;

/** Adds the causes to the answer about a container. A proven cause replaces all guesses. */
export function withDeeperCauses(
  facts: Facts,
  pod: Stored<Pod>,
  { answer, ...failure }: Omit<PodFailure, "evidence"> & { readonly answer: Answer },
): Answer {
  const { field = "", evidence = [], causes: known = [], text } = answer;
  const { isTransient: _isTransient, ...lasting } = answer;
  if (evidence.some(isProtocolMismatch)) return lasting;
  const hasExited = answer.exitCode !== undefined && !field.endsWith(".memory");
  const hasRun = hasExited || (OF_THE_PROGRAM.test(field) && !text.startsWith(VERDICTS.notStarted));
  const isUnready = !hasExited && !answer.isTransient && field.endsWith("Probe");
  const found = hasRun
    ? [
        ...explainLostData(facts, pod),
        ...(isUnready
          ? explainRefusedRequests(facts, pod)
          : explainMissingPermission(facts, pod, evidence)),
        ...explainFailingTargets(facts, pod, { ...failure, evidence }),
      ]
    : field.endsWith(".image")
      ? explainMissingPullSecrets(facts, pod).map((one) => judgePullSecret(one, evidence))
      : [];
  if (found.length === 0) return answer;
  const all = [...found, ...known];
  const proven = all.filter(({ isGuess }) => !isGuess);
  const isProven = proven.some(({ isWell }) => !isWell);
  return isProven ? { ...lasting, causes: proven } : { ...answer, causes: all };
}

/** A pull secret only matters if the registry has refused access. */
function judgePullSecret(answer: Answer, evidence: readonly string[]): Answer {
  const isRefused = /auth|denied|forbidden|credential|\b40[13]\b/i.test(evidence.join("\n"));
  return isRefused ? answer : { ...answer, isGuess: true };
}

function explainLostData(facts: Facts, pod: Stored<Pod>): readonly Answer[] {
  const references = dataReferencesOf(pod);
  const replaced = references.flatMap(({ resource, namespace, name }) => {
    if (resource !== PERSISTENT_VOLUME_CLAIMS) return [];
    const claim = facts.get(PERSISTENT_VOLUME_CLAIMS, { namespace, name });
    if (!claim || claim.metadata.deletionTimestamp) return [];
    const deletion = findDeletionRequest(facts, resource, { namespace, name });
    if (!deletion || facts.nowMs - deletion.ms > RECENT_MS) return [];
    const text = `was deleted ${agoText(facts.nowMs - deletion.ms)} by ${deletion.author} and created again, so its volume may lack the old data`;
    const help = ["restore the data from a backup or a snapshot"];
    return problemAnswer(`persistentvolumeclaim/${name}`, text, { help });
  });
  return [
    ...explainFailingClaims(facts, pod, references).flatMap(({ causes = [] }) => causes),
    ...explainMissingReferences(facts, pod),
    ...replaced,
  ];
}
