/** Explains policies that cut off a pod whose settings name no service. That may be intended. Pure. */
import type { Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { type Answer, nameOf, problemAnswer } from "../../answer.ts";
import type { Facts } from "../../facts.ts";
import { LOOKUP_FAILURE } from "../../logs/error-tally.ts";
import { judgeSuspicion, lastErrors } from "../../logs/recent-errors.ts";
import { explainBlockedDns, policiesFor } from "../../services/blocked-connections.ts";
import { isFromCompose } from "./pod-targets.ts";

const CONNECT_FAILURE = /dial \w+ .*timeout|connect(?:ion)? (?:timed out|ETIMEDOUT)/i;

export function explainClosedEgress(facts: Facts, pod: Stored<Pod>): readonly Answer[] {
  // A Compose file separates its networks on purpose.
  if (isFromCompose(pod)) return [];
  const suspicion = explainBlockedDns(facts, pod, true)[0] ?? explainNoEgress(facts, pod);
  if (!suspicion) return [];
  const errors = lastErrors(facts, pod).filter(
    ({ line }) => LOOKUP_FAILURE.test(line) || CONNECT_FAILURE.test(line),
  );
  return [judgeSuspicion(facts, suspicion, errors)];
}

/** Needs no address of the cluster's DNS, which the user of one namespace cannot read. */
function explainNoEgress(facts: Facts, pod: Stored<Pod>): Answer | undefined {
  const policies = policiesFor(facts, pod, "egress");
  const [first] = policies;
  if (!first || policies.some(({ spec }) => (spec?.egress ?? []).length > 0)) return undefined;
  const about = nameOf("networkpolicy", first);
  const cause = problemAnswer(about, "allows no egress, not even for DNS", {
    field: "spec.egress",
    help: [`add to ${about} egress rules for UDP and TCP port 53, and for what the pod needs`],
  });
  return problemAnswer(nameOf("pod", pod), "cannot open connections", { causes: [cause] });
}
