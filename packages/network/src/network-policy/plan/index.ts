/** The connections that network policies allow. Pure. */
export { usesHostNetwork } from "./pod-facts.js";
export { policyRules } from "./policy-rules.js";
export { evaluatePolicies, type PolicyLookup } from "./predict-decision.js";
export { TrafficPlan } from "./traffic-plan.js";
export type {
  Peer,
  PodSelection,
  PolicyRules,
  PortMatch,
  PortRange,
  Protocol,
  TrafficRule,
} from "./traffic-rules.js";
