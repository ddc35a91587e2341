/** The least rights that controllers need, from the kinds that they declare. Pure. */
import { EVENTS, LEASES, type Resource, SECRETS } from "@sagong/api";
import type { PolicyRule } from "@sagong/api/gen/rbac-v1";
import { CUSTOM_RESOURCE_DEFINITIONS } from "@sagong/api/kinds";
import type { Controller } from "../controller/controller.js";
import { resourceOf } from "../controller/owned-kinds.js";
import { MUTATING, VALIDATING, webhooksOf } from "../webhooks/webhook-configurations.js";

/** Rights for the objects of the controllers, in all namespaces. */
export function controllerRules(controllers: readonly Controller[]): readonly PolicyRule[] {
  const rights = new Rights();
  for (const { kind, options } of controllers) {
    // The finalizer is part of the object itself. It is also removed if `cleanup` no longer exists.
    rights.add(kind, ["get", "list", "watch", "patch"]);
    rights.add({ ...kind, resource: `${kind.resource}/status` }, ["patch"]);
    const { owns = [], reads = [] } = options;
    for (const one of owns.map(resourceOf)) {
      rights.add(one, ["get", "list", "watch", "create", "patch", "delete"]);
    }
    // Some clusters only let an object block the deletion of its owner if the author may change the owner's finalizers.
    if (owns.length > 0) {
      rights.add({ ...kind, resource: `${kind.resource}/finalizers` }, ["update"]);
    }
    for (const one of reads.map(resourceOf)) rights.add(one, ["get"]);
  }
  rights.add(EVENTS, ["create", "patch"]);
  return [...rights.rules, ...webhookRules(controllers)];
}

/** Rights to tell the API server which certificate the webhooks have. */
function webhookRules(controllers: readonly Controller[]): readonly PolicyRule[] {
  const names = controllers.filter((one) => webhooksOf(one).length > 0).map(({ name }) => name);
  const converted = controllers.filter(({ kind }) => kind.conversion);
  const definitions = converted.map(({ kind }) => kind.definition.metadata.name ?? "");
  const rules = [
    {
      apiGroups: [CUSTOM_RESOURCE_DEFINITIONS.group],
      resources: [CUSTOM_RESOURCE_DEFINITIONS.resource],
      resourceNames: definitions,
      verbs: ["get", "patch"],
    },
    {
      apiGroups: [VALIDATING.group],
      resources: [VALIDATING.resource, MUTATING.resource],
      resourceNames: names,
      verbs: ["get", "patch"],
    },
  ];
  return rules.filter(({ resourceNames }) => resourceNames.length > 0);
}

/** Rights to keep the certificate of the webhooks in a secret, in the namespace of the controllers. */
export function certificateRules(secret: string): readonly PolicyRule[] {
  const place = { apiGroups: [SECRETS.group], resources: [SECRETS.resource] };
  return [
    { ...place, verbs: ["create"] },
    { ...place, resourceNames: [secret], verbs: ["get", "update"] },
  ];
}

/** Rights for the election of a leader, in the namespace of the controllers. */
export function electionRules(lease: string): readonly PolicyRule[] {
  const place = { apiGroups: [LEASES.group], resources: [LEASES.resource] };
  return [
    { ...place, verbs: ["create"] }, // A new object has no name yet that a rule could compare.
    { ...place, resourceNames: [lease], verbs: ["get", "list", "watch", "update"] },
  ];
}

/** Verbs by resource, as rules with one group each. */
class Rights {
  readonly #verbs = new Map<string, { readonly resource: Resource; readonly verbs: Set<string> }>();

  add(resource: Resource, verbs: readonly string[]): void {
    const key = `${resource.group}/${resource.resource}`;
    const known = this.#verbs.get(key) ?? { resource, verbs: new Set() };
    for (const verb of verbs) known.verbs.add(verb);
    this.#verbs.set(key, known);
  }

  get rules(): readonly PolicyRule[] {
    const rules = new Map<
      string,
      { group: string; resources: string[]; verbs: readonly string[] }
    >();
    for (const { resource, verbs } of this.#verbs.values()) {
      const key = `${resource.group} ${[...verbs].join()}`;
      const rule = rules.get(key) ?? { group: resource.group, resources: [], verbs: [...verbs] };
      rule.resources.push(resource.resource);
      rules.set(key, rule);
    }
    return Array.from(rules.values(), ({ group, resources, verbs }) => {
      return { apiGroups: [group], resources, verbs };
    });
  }
}
