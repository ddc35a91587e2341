/** Derives the minimal permissions that controllers need from the kinds that they declare. Pure. */
import { EVENTS, LEASES, type Resource, SECRETS } from "@sagong/api";
import type { PolicyRule } from "@sagong/api/gen/rbac-v1";
import { CUSTOM_RESOURCE_DEFINITIONS } from "@sagong/api/kinds";
import type { Controller } from "../controller/controller.ts";
import { resourceOf } from "../controller/owned-kinds.ts";
import { watchesOf } from "../controller/watch.ts";
import { MUTATING, VALIDATING, webhooksOf } from "../webhooks/webhook-configurations.ts";

/** Permissions on the objects that the controllers use, in all namespaces. */
export function controllerRules(controllers: readonly Controller[]): readonly PolicyRule[] {
  const rights = new RbacRuleBuilder();
  for (const { kind, options } of controllers) {
    // The finalizer is part of the object itself. The controller removes it even if `cleanup` no
    // longer exists.
    rights.add(kind, ["get", "list", "watch", "patch"]);
    rights.add({ ...kind, resource: `${kind.resource}/status` }, ["patch"]);
    const { owns = [], reads = [] } = options;
    for (const one of owns.map(resourceOf)) {
      rights.add(one, ["get", "list", "watch", "create", "patch", "delete"]);
    }
    // In some clusters, setting `blockOwnerDeletion` requires permission to change the owner's
    // finalizers.
    if (owns.length > 0) {
      rights.add({ ...kind, resource: `${kind.resource}/finalizers` }, ["update"]);
    }
    for (const one of reads.map(resourceOf)) rights.add(one, ["get"]);
    for (const { watched } of watchesOf(options)) {
      rights.add(resourceOf(watched), ["get", "list", "watch"]);
    }
  }
  rights.add(EVENTS, ["create", "patch"]);
  const further = controllers.flatMap(({ options }) => options.rights ?? []);
  return [...rights.rules, ...further, ...webhookRules(controllers)];
}

/** Permissions to publish the webhooks' CA certificate to the API server. */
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

/** Permissions to store the webhook certificate in a secret in the controllers' namespace. */
export function certificateRules(secrets: readonly string[]): readonly PolicyRule[] {
  const place = { apiGroups: [SECRETS.group], resources: [SECRETS.resource] };
  return [
    { ...place, verbs: ["create"] },
    { ...place, resourceNames: secrets, verbs: ["get", "update"] },
  ];
}

/** Permissions for leader election in the controllers' namespace. */
export function electionRules(leases: readonly string[]): readonly PolicyRule[] {
  const place = { apiGroups: [LEASES.group], resources: [LEASES.resource] };
  return [
    { ...place, verbs: ["create"] }, // A new object has no name yet that a rule could compare.
    { ...place, resourceNames: leases, verbs: ["get", "list", "watch", "update"] },
  ];
}

/** Collects verbs per resource, and turns them into RBAC rules with one API group each. */
class RbacRuleBuilder {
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
