/**
 * Decides whether a webhook, policy or binding applies to a write. Resource rules are evaluated
 * once per kind of write. Names and labels are checked for each object (k8s.io/apiserver,
 * plugin/webhook/predicates and plugin/policy/matching).
 */
import type { ResourceCatalogue, ResourceIdentity } from "@sagong/api";
import type {
  MatchResources,
  NamedRuleWithOperations,
} from "@sagong/api/gen/admissionregistration-v1";
import type { LabelSelector } from "@sagong/api/gen/meta-v1";
import { isReview, type KindDefinition } from "@sagong/api/kinds";
import { type LabelMatcher, labelMatcher } from "@sagong/api/selectors";
import { WriteKindCache, type KindOfWrite } from "../write-kind-cache.ts";
import type { VersionedAttributes } from "./versioned-attributes.ts";

/** A match between a rule and a version of the written resource. */
interface RuleMatch {
  readonly view: KindDefinition;
  /** The names of matching objects. An empty list matches all objects. */
  readonly names: readonly string[];
}

interface RuleMatches {
  readonly included: readonly RuleMatch[];
  readonly excluded: readonly RuleMatch[];
}

export class WriteMatcher {
  readonly #places: WriteKindCache<RuleMatches>;
  readonly #ofNamespace: LabelMatcher | undefined;
  readonly #ofObject: LabelMatcher | undefined;

  constructor(match: MatchResources, catalogue: ResourceCatalogue) {
    const { resourceRules = [], excludeResourceRules = [], matchPolicy } = match;
    this.#ofNamespace = matcherUnlessEmpty(match.namespaceSelector);
    this.#ofObject = matcherUnlessEmpty(match.objectSelector);
    this.#places = new WriteKindCache((write) => {
      const views =
        matchPolicy === "Exact" ? [write.kind] : equivalentKindsOf(write.kind, catalogue);
      const whole = { view: write.kind, names: [] };
      return {
        included:
          resourceRules.length === 0 ? [whole] : findRuleMatches(resourceRules, views, write),
        excluded: findRuleMatches(excludeResourceRules, views, write),
      };
    });
  }

  /** Whether any write of this kind can match. */
  mayMatch(write: KindOfWrite): boolean {
    return this.#places.of(write).included.length > 0;
  }

  /**
   * Converts the object to the version that the webhook or policy must see, and returns that
   * version. Returns undefined if the write does not match.
   */
  async matchAndConvert(attributes: VersionedAttributes): Promise<KindDefinition | undefined> {
    const { included, excluded } = this.#places.of(attributes.write);
    const fits = ({ names }: RuleMatch): boolean =>
      names.length === 0 || names.includes(attributes.name);
    const place = included.find(fits);
    if (!place || excluded.some(fits)) return undefined;
    if (this.#ofObject && !attributes.labels.some(this.#ofObject)) return undefined;
    if (this.#ofNamespace && !(await this.#matchesNamespaceSelector(attributes))) return undefined;
    if (place.view !== attributes.request.kind) await attributes.convertTo(place.view);
    return place.view;
  }

  async #matchesNamespaceSelector(attributes: VersionedAttributes): Promise<boolean> {
    if (attributes.namespace === "") return true;
    return this.#ofNamespace?.(await attributes.namespaceLabels()) ?? true;
  }
}

/** A label matcher; undefined if the selector matches everything. */
function matcherUnlessEmpty(selector: LabelSelector = {}): LabelMatcher | undefined {
  const { matchLabels = {}, matchExpressions = [] } = selector;
  const isEmpty = Object.keys(matchLabels).length === 0 && matchExpressions.length === 0;
  return isEmpty ? undefined : labelMatcher(selector);
}

/** Returns all matches of the rules. Matches for the requested version come first. */
function findRuleMatches(
  rules: readonly NamedRuleWithOperations[],
  views: readonly KindDefinition[],
  write: KindOfWrite,
): readonly RuleMatch[] {
  const [own, ...others] = views;
  const places = (view: KindDefinition, rule: NamedRuleWithOperations): RuleMatch[] =>
    ruleMatchesWrite(rule, view, write) ? [{ view, names: rule.resourceNames ?? [] }] : [];
  return [
    ...rules.flatMap((rule) => (own ? places(own, rule) : [])),
    ...rules.flatMap((rule) => others.flatMap((view) => places(view, rule))),
  ];
}

function ruleMatchesWrite(
  rule: NamedRuleWithOperations,
  { group, version, resource, namespaced }: KindDefinition,
  { operation, subresource = "" }: KindOfWrite,
): boolean {
  const { operations = [], apiGroups = [], apiVersions = [], resources = [], scope = "*" } = rule;
  return (
    (scope === "*" || scope === (namespaced ? "Namespaced" : "Cluster")) &&
    includesOrWildcard(operations, operation) &&
    includesOrWildcard(apiGroups, group) &&
    includesOrWildcard(apiVersions, version) &&
    resources.some((text) => {
      const [name = "", part = ""] = text.split("/", 2);
      return includesOrWildcard([name], resource) && includesOrWildcard([part], subresource);
    })
  );
}

function includesOrWildcard(items: readonly string[], value: string): boolean {
  return items.includes("*") || items.includes(value);
}

/**
 * Finds the other versions and names of the same resource. Resources are equivalent if they share
 * their storage (EquivalentResourceRegistry).
 */
function equivalentKindsOf(
  kind: KindDefinition,
  catalogue: ResourceCatalogue,
): readonly KindDefinition[] {
  const isSame = (one: ResourceIdentity): boolean =>
    one.group === kind.group && one.version === kind.version && one.resource === kind.resource;
  const others = catalogue.all.flatMap((one) =>
    !isReview(one) && one.storage.folder === kind.storage.folder && !isSame(one) ? [one] : [],
  );
  return [kind, ...others];
}
