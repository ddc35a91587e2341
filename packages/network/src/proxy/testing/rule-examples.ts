/** Creates rules for tests. Tests only specify the fields that matter to them. */
import type { NodeNetwork, RuleChange } from "../service-proxy.ts";
import { type Endpoint, ruleKey, type ServiceRule } from "../service-rule.ts";
import { NODE, POD_RANGES } from "./service-network.ts";

const NODE_NETWORK: NodeNetwork = { addresses: Object.values(NODE), podRanges: POD_RANGES };

/** Creates a rule. Default: all endpoints serve all kinds of connections. */
export function exampleRule(
  name: string,
  endpoints: readonly Endpoint[],
  rule: Partial<ServiceRule> = {},
): ServiceRule {
  return {
    service: { namespace: "default", name },
    portName: undefined,
    protocol: "TCP",
    family: "IPv4",
    isOnlyFamily: true,
    port: 80,
    clusterIp: "10.96.0.10",
    externalIps: [],
    loadBalancerIps: [],
    sourceRanges: [],
    nodePort: undefined,
    affinitySeconds: undefined,
    endpoints,
    external: { endpoints, near: endpoints, keepsSource: false },
    hasEndpoints: endpoints.length > 0,
    isOnDemand: false,
    ...rule,
  };
}

export function changeSettingRules(...rules: readonly ServiceRule[]): RuleChange {
  return {
    set: new Map(rules.map((rule) => [ruleKey(rule), rule])),
    removed: [],
    node: NODE_NETWORK,
  };
}

export function removalOf(...rules: readonly ServiceRule[]): RuleChange {
  return { set: new Map(), removed: rules.map(ruleKey), node: NODE_NETWORK };
}
