/**
 * Evaluates whether a rule of a role allows a request (k8s.io/kubernetes
 * pkg/apis/rbac/v1/evaluation_helpers.go). Pure.
 */
import type { AccessAttributes } from "../user.ts";
import type { PolicyRule } from "../gen/rbac-v1.ts";

export const RBAC_WILDCARD = "*";

export function ruleAllows(rule: PolicyRule, attributes: AccessAttributes): boolean {
  if (!includesOrWildcard(rule.verbs, attributes.verb)) return false;
  if (attributes.path !== undefined) return pathMatches(rule.nonResourceURLs, attributes.path);
  return (
    includesOrWildcard(rule.apiGroups, attributes.group) &&
    resourceMatches(rule.resources, attributes.resource) &&
    nameMatches(rule.resourceNames, attributes.name)
  );
}

function includesOrWildcard(values: readonly string[] | undefined, wanted: string): boolean {
  return values !== undefined && (values.includes(wanted) || values.includes(RBAC_WILDCARD));
}

/**
 * `*` matches every resource and subresource. `*` followed by `/scale` matches that subresource of
 * every resource.
 */
function resourceMatches(resources: readonly string[] | undefined, wanted: string): boolean {
  if (resources === undefined) return false;
  if (resources.includes(wanted) || resources.includes(RBAC_WILDCARD)) return true;
  const slash = wanted.indexOf("/");
  return slash >= 0 && resources.includes(`${RBAC_WILDCARD}${wanted.slice(slash)}`);
}

/** A rule with resource names does not allow requests without a name, such as lists and creations. */
function nameMatches(names: readonly string[] | undefined, wanted = ""): boolean {
  return names === undefined || names.length === 0 || names.includes(wanted);
}

function pathMatches(paths: readonly string[] | undefined, wanted: string): boolean {
  return paths?.some((path) => pathCovers(path, wanted)) ?? false;
}

/** A trailing star matches any remaining text, including empty text. */
export function pathCovers(path: string, wanted: string): boolean {
  return (
    path === wanted ||
    (path.endsWith(RBAC_WILDCARD) && wanted.startsWith(path.replace(/(?<!\*)\*+$/, "")))
  );
}
