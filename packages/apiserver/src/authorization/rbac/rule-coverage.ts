/**
 * Finds the rules that a user lacks. Users may grant only permissions that they hold themselves
 * (k8s.io/component-helpers auth/rbac/validation, k8s.io/kubernetes pkg/registry/rbac/validation).
 * Pure.
 */
import { runWithoutPauses, type Steps } from "@sagong/api";
import type { PolicyRule } from "@sagong/api/gen/rbac-v1";
import { RBAC_WILDCARD, pathCovers } from "@sagong/api/types";

/** A rule for a single action: each list has at most one value. */
type SingleRule = PolicyRule;

/** The missing rules, combined by resource. */
export function findUncoveredRules(
  wanted: readonly PolicyRule[],
  held: readonly PolicyRule[],
): readonly PolicyRule[] {
  return runWithoutPauses(findUncoveredInSteps(wanted, held));
}

/** Like `findUncoveredRules()`, with a step for each action. */
export function* findUncoveredInSteps(
  wanted: readonly PolicyRule[],
  held: readonly PolicyRule[],
): Steps<readonly PolicyRule[]> {
  const missing: SingleRule[] = [];
  for (const one of wanted.flatMap(splitRule)) {
    if (!held.some((rule) => covers(rule, one))) missing.push(one);
    yield;
  }
  return mergeVerbs(missing);
}

/** The number of combinations of verb, group, resource and name, or of verb and path. */
export function countActions(rules: readonly PolicyRule[]): number {
  return rules.reduce((sum, { verbs, apiGroups = [], resources = [], ...rule }) => {
    const objects = apiGroups.length * resources.length * (rule.resourceNames?.length || 1);
    return sum + verbs.length * (objects + (rule.nonResourceURLs?.length ?? 0));
  }, 0);
}

function splitRule(rule: PolicyRule): readonly SingleRule[] {
  const { verbs, apiGroups = [], resources = [], resourceNames = [], nonResourceURLs = [] } = rule;
  const names =
    resourceNames.length === 0 ? [{}] : resourceNames.map((name) => ({ resourceNames: [name] }));
  const ofResources = apiGroups.flatMap((group) =>
    resources.flatMap((resource) =>
      verbs.flatMap((verb) =>
        names.map((name) => ({
          apiGroups: [group],
          resources: [resource],
          verbs: [verb],
          ...name,
        })),
      ),
    ),
  );
  const ofPaths = nonResourceURLs.flatMap((path) =>
    verbs.map((verb) => ({ nonResourceURLs: [path], verbs: [verb] })),
  );
  return [...ofResources, ...ofPaths];
}

function covers(rule: PolicyRule, one: SingleRule): boolean {
  const { resourceNames: names = [] } = rule;
  const [name] = one.resourceNames ?? [];
  return (
    has(rule.verbs, one.verbs) &&
    has(rule.apiGroups, one.apiGroups) &&
    hasResource(rule.resources, one.resources?.[0]) &&
    (names.length === 0 || (name !== undefined && names.includes(name))) &&
    (one.nonResourceURLs ?? []).every((path) =>
      rule.nonResourceURLs?.some((held) => pathCovers(held, path)),
    )
  );
}

function has(held: readonly string[] = [], wanted: readonly string[] = []): boolean {
  return held.includes(RBAC_WILDCARD) || wanted.every((one) => held.includes(one));
}

function hasResource(held: readonly string[] = [], wanted: string | undefined): boolean {
  if (wanted === undefined || held.includes(RBAC_WILDCARD) || held.includes(wanted)) return true;
  const slash = wanted.indexOf("/");
  return slash >= 0 && held.includes(`${RBAC_WILDCARD}${wanted.slice(slash)}`);
}

function mergeVerbs(rules: readonly SingleRule[]): readonly PolicyRule[] {
  const byObject = new Map<string, PolicyRule & { readonly verbs: string[] }>();
  for (const { verbs, ...object } of rules) {
    const key = JSON.stringify(object);
    const known = object.nonResourceURLs ? undefined : byObject.get(key);
    if (known) known.verbs.push(...verbs);
    else
      byObject.set(object.nonResourceURLs ? `${key}${verbs[0]}` : key, {
        ...object,
        verbs: [...verbs],
      });
  }
  return [...byObject.values()];
}

/** Formats a rule like kube-apiserver: `{APIGroups:["apps"], Resources:["deployments"], Verbs:["get" "list"]}`. */
export function ruleText(rule: PolicyRule): string {
  const fields = [
    ["APIGroups", rule.apiGroups],
    ["Resources", rule.resources],
    ["NonResourceURLs", rule.nonResourceURLs],
    ["ResourceNames", rule.resourceNames],
    ["Verbs", rule.verbs],
  ] as const;
  const texts = fields.flatMap(([name, values]) =>
    values && values.length > 0 ? `${name}:${quotedList(values)}` : [],
  );
  return `{${texts.join(", ")}}`;
}

/** Formats a list like Go's %q. */
export function quotedList(values: readonly string[]): string {
  return `[${values.map((value) => JSON.stringify(value)).join(" ")}]`;
}
