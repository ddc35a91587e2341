/** Enforcement of network policies. */
export { type RunningNetworkPolicies, startNetworkPolicies } from "./start-network-policies.ts";
