/**
 * kube-apiserver's `--audit-policy-file`, which defines how much of each request is recorded. The
 * first matching rule decides. Without a matching rule, nothing is recorded. Pure.
 */
import type { User } from "@sagong/api";
import { parseKubernetesYaml, writeJson } from "@sagong/api/codec";

export const AUDIT_LEVELS = ["None", "Metadata", "Request", "RequestResponse"] as const;
export type AuditLevel = (typeof AUDIT_LEVELS)[number];
const STAGES = ["RequestReceived", "ResponseStarted", "ResponseComplete", "Panic"] as const;
export type AuditStage = (typeof STAGES)[number];

export interface AuditDecision {
  readonly level: AuditLevel;
  readonly omitStages: ReadonlySet<string>;
  readonly omitManagedFields: boolean;
}

/** The properties of a request that rules can match. */
export interface AuditedRequest {
  /** Undefined if authentication failed. */
  readonly user: User | undefined;
  readonly verb: string;
  readonly path: string;
  /** Undefined if the path does not belong to a resource. */
  readonly info:
    | {
        readonly group: string;
        readonly resource: string;
        readonly subresource: string | undefined;
        readonly namespace: string | undefined;
        readonly name: string | undefined;
      }
    | undefined;
}

/** An invalid policy. The message names the field. */
export class AuditSettingsError extends Error {
  override readonly name: string = "AuditSettingsError";
}

type Texts = readonly string[];

interface GroupResources {
  readonly group: string;
  readonly resources: Texts;
  readonly resourceNames: Texts;
}

interface Rule extends AuditDecision {
  readonly users: Texts;
  readonly userGroups: Texts;
  readonly verbs: Texts;
  readonly namespaces: Texts;
  readonly resources: readonly GroupResources[];
  readonly nonResourceURLs: Texts;
}

export class AuditPolicy {
  readonly #rules: readonly Rule[];

  private constructor(rules: readonly Rule[]) {
    this.#rules = rules;
  }

  /** Throws `AuditSettingsError`. */
  static parse(text: string): AuditPolicy {
    const policy = asRecord(parsePolicyYaml(text));
    if (policy["kind"] !== "Policy" || policy["apiVersion"] !== "audit.k8s.io/v1")
      throw new AuditSettingsError("kind: expected Policy of audit.k8s.io/v1");
    const omitted = stagesOf(policy["omitStages"], "omitStages");
    const omitManagedFields = policy["omitManagedFields"] === true;
    const rules = parseList(policy["rules"], "rules").map((given, i): Rule => {
      const rule = asRecord(given);
      const at = `rules[${i}]`;
      const texts = (name: string): Texts => parseStringList(rule[name], `${at}.${name}`);
      const read = {
        level: levelOf(rule["level"], `${at}.level`),
        omitStages: new Set([...omitted, ...stagesOf(rule["omitStages"], `${at}.omitStages`)]),
        omitManagedFields: rule["omitManagedFields"]
          ? true
          : rule["omitManagedFields"] !== false && omitManagedFields,
        users: texts("users"),
        userGroups: texts("userGroups"),
        verbs: texts("verbs"),
        namespaces: texts("namespaces"),
        resources: parseList(rule["resources"], `${at}.resources`).map((one, j) =>
          groupResourcesOf(asRecord(one), `${at}.resources[${j}]`),
        ),
        nonResourceURLs: texts("nonResourceURLs"),
      };
      checkPaths(read, `${at}.nonResourceURLs`);
      return read;
    });
    if (rules.length === 0) throw new AuditSettingsError("rules: expected at least one rule");
    return new AuditPolicy(rules);
  }

  /** The recording level of a request; undefined if nothing is recorded. */
  decide(request: AuditedRequest): AuditDecision | undefined {
    const rule = this.#rules.find((one) => ruleMatchesRequest(one, request));
    return rule?.level === "None" ? undefined : rule;
  }
}

function ruleMatchesRequest(rule: Rule, { user, verb, path, info }: AuditedRequest): boolean {
  const { users, userGroups, verbs, namespaces, resources, nonResourceURLs } = rule;
  if (users.length > 0 && !users.includes(user?.name ?? "")) return false;
  if (userGroups.length > 0 && !user?.groups.some((group) => userGroups.includes(group)))
    return false;
  if (verbs.length > 0 && !verbs.includes(verb)) return false;
  if (namespaces.length > 0 || resources.length > 0) {
    if (!info) return false;
    if (namespaces.length > 0 && !namespaces.includes(info.namespace ?? "")) return false;
    return resources.length === 0 || resources.some((one) => matchesGroupResources(one, info));
  }
  if (nonResourceURLs.length === 0) return true;
  return !info && nonResourceURLs.some((one) => matchesPath(one, path));
}

function matchesGroupResources(
  { group, resources, resourceNames }: GroupResources,
  info: NonNullable<AuditedRequest["info"]>,
): boolean {
  const { resource, subresource, name = "" } = info;
  if (group !== "*" && group !== info.group) return false;
  if (resources.length === 0) return true;
  if (resourceNames.length > 0 && !resourceNames.includes(name)) return false;
  const whole = subresource === undefined ? resource : `${resource}/${subresource}`;
  return resources.some(
    (one) =>
      one === "*" ||
      one === whole ||
      one === `${resource}/*` ||
      (subresource !== undefined && one === `*/${subresource}`),
  );
}

function matchesPath(wanted: string, path: string): boolean {
  return wanted.endsWith("*") ? path.startsWith(wanted.slice(0, -1)) : wanted === path;
}

function checkPaths({ nonResourceURLs: urls, resources, namespaces }: Rule, at: string): void {
  for (const url of urls) {
    if (url !== "*" && !url.startsWith("/"))
      throw error(at, url, "non-resource URL rules must begin with a '/' character");
    if (url.slice(0, -1).includes("*"))
      throw error(at, url, "wildcards '*' must be the final character of the rule");
  }
  if (urls.length > 0 && resources.length + namespaces.length > 0)
    throw error(at, urls, "rules cannot apply to both regular resources and non-resource URLs");
}

function groupResourcesOf(given: Tree, at: string): GroupResources {
  const { group = "" } = given;
  if (typeof group !== "string" || group.includes("/"))
    throw error(`${at}.group`, group, "expected the name of a group, without a version");
  const resources = parseStringList(given["resources"], `${at}.resources`);
  const resourceNames = parseStringList(given["resourceNames"], `${at}.resourceNames`);
  if (resourceNames.length > 0 && resources.length === 0) {
    const why = "using resourceNames requires at least one resource";
    throw error(`${at}.resourceNames`, resourceNames, why);
  }
  return { group, resources, resourceNames };
}

type Tree = Readonly<Record<string, unknown>>;

function levelOf(value: unknown, at: string): AuditLevel {
  const level = AUDIT_LEVELS.find((one) => one === value);
  if (level) return level;
  throw error(at, value, `expected one of ${AUDIT_LEVELS.join(", ")}`);
}

function stagesOf(value: unknown, at: string): Texts {
  const stages = parseStringList(value, at);
  const unknown = stages.find((stage) => !STAGES.some((one) => one === stage));
  if (unknown === undefined) return stages;
  throw error(at, unknown, `allowed stages are ${STAGES.join(",")}`);
}

function parseStringList(value: unknown, at: string): Texts {
  const list = parseList(value, at);
  const wrong = list.find((one) => typeof one !== "string");
  if (wrong !== undefined) throw error(at, wrong, "expected texts");
  return list as Texts; // Checked above.
}

function parseList(value: unknown, at: string): readonly unknown[] {
  if (value === undefined || value === null) return [];
  if (Array.isArray(value)) return value as readonly unknown[];
  throw error(at, value, "expected a list");
}

function asRecord(value: unknown): Tree {
  return Object(value) as Tree; // `Object()` accepts any value.
}

function parsePolicyYaml(text: string): unknown {
  try {
    return parseKubernetesYaml(text);
  } catch (error) {
    throw new AuditSettingsError(String(error));
  }
}

function error(at: string, value: unknown, why: string): AuditSettingsError {
  return new AuditSettingsError(`${at}: Invalid value: ${writeJson(value)}: ${why}`);
}
