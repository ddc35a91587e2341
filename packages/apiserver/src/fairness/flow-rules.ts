/**
 * Finds a request's flow schema. The first match wins, in order of precedence and then name. Pure.
 */
import type { User } from "@sagong/api";
import type {
  FlowSchema,
  NonResourcePolicyRule,
  PolicyRulesWithSubjects,
  ResourcePolicyRule,
  Subject,
} from "@sagong/api/gen/flowcontrol-v1";
import { compareText } from "@sagong/base";

export interface FlowRequest {
  readonly user: User;
  readonly verb: string;
  readonly path: string;
  /** Undefined if the path does not belong to a resource. */
  readonly info:
    | {
        readonly group: string;
        readonly resource: string;
        readonly subresource: string | undefined;
        readonly namespace: string | undefined;
      }
    | undefined;
}

export function sortByPrecedence(schemas: readonly FlowSchema[]): readonly FlowSchema[] {
  const precedence = ({ spec }: FlowSchema): number => spec?.matchingPrecedence ?? 0;
  return schemas.toSorted(
    (a, b) =>
      precedence(a) - precedence(b) || compareText(a.metadata.name ?? "", b.metadata.name ?? ""),
  );
}

export function schemaMatchesRequest({ spec }: FlowSchema, request: FlowRequest): boolean {
  return (spec?.rules ?? []).some((rule) => matchesRule(rule, request));
}

/**
 * Returns the flow's distinguisher. Requests with the same schema and the same distinguisher form
 * one flow.
 */
export function distinguisherOf({ spec }: FlowSchema, { user, info }: FlowRequest): string {
  const type = spec?.distinguisherMethod?.type;
  if (type === "ByUser") return user.name;
  return type === "ByNamespace" ? (info?.namespace ?? "") : "";
}

/** Whether the schema can match requests of this user. */
export function canMatchUser({ spec }: FlowSchema, user: User): boolean {
  return (spec?.rules ?? []).some(({ subjects }) =>
    subjects.some((one) => matchesSubject(one, user)),
  );
}

function matchesRule(rule: PolicyRulesWithSubjects, request: FlowRequest): boolean {
  const { subjects, resourceRules = [], nonResourceRules = [] } = rule;
  if (!subjects.some((subject) => matchesSubject(subject, request.user))) return false;
  return request.info
    ? resourceRules.some((one) => matchesResourceRule(one, request))
    : nonResourceRules.some((one) => matchesNonResourceRule(one, request));
}

function matchesSubject(
  { kind, user, group, serviceAccount }: Subject,
  { name, groups }: User,
): boolean {
  if (kind === "User") return user?.name === "*" || user?.name === name;
  if (kind === "Group") return group?.name === "*" || groups.includes(group?.name ?? "");
  if (!serviceAccount) return false;
  const prefix = `system:serviceaccount:${serviceAccount.namespace}:`;
  return serviceAccount.name === "*"
    ? name.startsWith(prefix)
    : name === `${prefix}${serviceAccount.name}`;
}

function has(values: readonly string[], value: string): boolean {
  return values.includes(value) || values.includes("*");
}

function matchesResourceRule(rule: ResourcePolicyRule, { verb, info }: FlowRequest): boolean {
  if (!info || !has(rule.verbs, verb) || !has(rule.apiGroups, info.group)) return false;
  const { resource, subresource, namespace } = info;
  if (!has(rule.resources, subresource === undefined ? resource : `${resource}/${subresource}`))
    return false;
  if (namespace === undefined) return rule.clusterScope === true;
  return has(rule.namespaces ?? [], namespace);
}

function matchesNonResourceRule(rule: NonResourcePolicyRule, { verb, path }: FlowRequest): boolean {
  return (
    has(rule.verbs, verb) &&
    rule.nonResourceURLs.some(
      (url) =>
        url === "*" || url === path || (url.endsWith("/*") && path.startsWith(url.slice(0, -1))),
    )
  );
}
