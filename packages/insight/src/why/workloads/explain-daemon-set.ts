/** Explains why a DaemonSet has no pods on some nodes. Pure. */
import type { Stored } from "@sagong/api";
import type { DaemonSet } from "@sagong/api/gen/apps-v1";
import type { Pod } from "@sagong/api/gen/core-v1";
import { formatCount } from "@sagong/base";
import { nodeAffinity, taintToleration } from "@sagong/scheduler/plugins";
import { type Answer, nameOf, problemAnswer } from "../answer.ts";
import { explainFinalizers } from "../explain-deletion.ts";
import type { Facts } from "../facts.ts";
import { clusterOf } from "../placement/build-cluster-view.ts";
import { checkPlacement } from "../placement/check-placement.ts";
import { explainBlockers, placementHelp } from "../placement/explain-placement.ts";
import { explainUnobservedGeneration } from "../unobserved-change.ts";
import {
  causesOrProgress,
  explainCreationFailure,
  explainFinished,
  explainReadyWorkload,
  podsOf,
  explainPodProblems,
} from "./owned-pods.ts";
import { asIntended, remarkInSurvey } from "../remarks.ts";

export function explainDaemonSet(facts: Facts, set: Stored<DaemonSet>): Answer {
  const about = nameOf("daemonset", set);
  const { status, spec, metadata } = set;
  const unseen =
    explainFinalizers(facts, { about, object: set }) ??
    explainUnobservedGeneration(facts, {
      about,
      object: set,
      observed: status?.observedGeneration,
    });
  if (unseen) return unseen;
  const {
    desiredNumberScheduled: wanted = 0,
    numberAvailable = 0,
    updatedNumberScheduled = 0,
  } = status ?? {};
  if (wanted === 0) {
    // A DaemonSet only uses these two plugins to select its nodes.
    const pod: Pod = {
      metadata: { namespace: metadata.namespace },
      ...(spec?.template.spec ? { spec: spec.template.spec } : {}),
    };
    const cluster = clusterOf(facts, pod);
    const nodes = cluster
      ? checkPlacement(pod, cluster, [taintToleration, nodeAffinity]).nodes
      : [];
    const unused = problemAnswer(about, "has no pods: no node matches its template", {
      field: "spec.template.spec",
      causes: explainBlockers(nodes),
      help: placementHelp(nodes),
    });
    // Many clusters have agents for kinds of nodes that they lack.
    return remarkInSurvey(facts, unused);
  }
  if (numberAvailable >= wanted && updatedNumberScheduled >= wanted) {
    const place = wanted === 1 ? "its node" : `each of its ${wanted} nodes`;
    return explainReadyWorkload(facts, {
      about,
      text: `has a pod ready on ${place}`,
      pods: podsOf(facts, set),
    });
  }
  if (numberAvailable >= wanted && spec?.updateStrategy?.type === "OnDelete") {
    const text = "has pods of an older template, which change when they are deleted";
    return asIntended(facts, problemAnswer(about, text, { field: "spec.updateStrategy.type" }));
  }
  const pods = podsOf(facts, set);
  const finished = explainFinished(about, pods, wanted);
  if (finished) return finished;
  const refused = pods.length < wanted ? explainCreationFailure(facts, set, about) : [];
  return problemAnswer(
    about,
    `has ${numberAvailable} of ${formatCount(wanted, "pod")} available`,
    causesOrProgress([...refused, ...explainPodProblems(facts, pods)]),
  );
}
