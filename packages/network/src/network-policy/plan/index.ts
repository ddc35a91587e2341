/** The connections that network policies allow. Pure. */
export { usesHostNetwork } from "./pod-facts.ts";
export { policyRules } from "./policy-rules.ts";
export { evaluatePolicies, type PolicyLookup } from "./predict-decision.ts";
export { TrafficPlan } from "./traffic-plan.ts";
export type {
  Peer,
  PodSelection,
  PolicyRules,
  PortMatch,
  PortRange,
  Protocol,
  TrafficRule,
} from "./traffic-rules.ts";
