/**
 * Explains why a deleted namespace still exists: which objects remain, and what prevents their
 * deletion. Pure.
 */
import { qualifiedResource, type Resource, type Stored } from "@sagong/api";
import type { Namespace, Pod } from "@sagong/api/gen/core-v1";
import { ageOf } from "@sagong/api/meta";
import { formatCount } from "@sagong/base";
import { type Answer, nameOf, problemAnswer, healthyAnswer } from "./answer.ts";
import { CLEANUP_MS, explainFinalizers } from "./explain-deletion.ts";
import type { Facts } from "./facts.ts";
import { explainPod } from "./pods/explain-pod.ts";
import { mergeSimilarAnswers } from "./similar-answers.ts";
import { transientFor } from "./unobserved-change.ts";

/** Resources that never delay the deletion of a namespace. */
const PASSING = ["events", "events.events.k8s.io", "endpoints"];
const MAX_EXPLAINED = 10;

export function explainNamespace(facts: Facts, namespace: Stored<Namespace>): Answer {
  const about = nameOf("namespace", namespace);
  const { metadata, status } = namespace;
  const { name, deletionTimestamp } = metadata;
  if (deletionTimestamp === undefined) return healthyAnswer(about, "exists and accepts objects");
  const left = facts.resources
    .filter((resource) => resource.namespaced && !PASSING.includes(qualifiedResource(resource)))
    .flatMap((resource) =>
      (facts.list(resource, name) ?? []).map((object) => ({ resource, object })),
    );
  const causes = left.slice(0, MAX_EXPLAINED).map(({ resource, object }): Answer => {
    if (isPod(resource)) return explainPod(facts, object as Stored<Pod>); // The condition above checks the resource.
    const place = nameOf(resource.kind.toLowerCase(), object);
    return (
      explainFinalizers(facts, { about: place, object }) ??
      problemAnswer(place, "is about to be deleted")
    );
  });
  const age = ageOf(deletionTimestamp, facts.nowMs);
  const [failure] = (status?.conditions ?? []).filter(
    ({ type, status: is }) => is === "True" && type.endsWith("Failure"),
  );
  const held = explainFinalizers(facts, { about, object: namespace });
  if (left.length === 0 && held) return held;
  if (failure) {
    return problemAnswer(
      about,
      `was deleted ${age} ago, but some of its content cannot be found or deleted`,
      {
        field: `status.conditions[type=${failure.type}]`,
        ...(failure.message ? { evidence: [failure.message] } : {}),
        causes: mergeSimilarAnswers(causes),
        help: [
          "kubectl get apiservices: repair those that are not Available; delete one only if its program no longer exists",
        ],
      },
    );
  }
  return problemAnswer(
    about,
    `was deleted ${age} ago, but still has ${formatCount(left.length, "object")}`,
    {
      field: "spec.finalizers",
      ...transientFor(facts, deletionTimestamp, CLEANUP_MS),
      causes: mergeSimilarAnswers(causes),
      ...(left.length === 0
        ? {
            help: [
              "check that the controller manager is running (in Sagong: sagong controller-manager)",
            ],
          }
        : {}),
    },
  );
}

function isPod(resource: Resource): boolean {
  return qualifiedResource(resource) === "pods";
}
