/**
 * Roles and bindings in memory, indexed by subject. A decision only examines the bindings of the
 * user and the user's groups, independent of the total number. The caller reports every change of
 * the objects. Pure.
 *
 * P1 Every subject of a known binding is in the index of the binding's namespace, or of the cluster.
 */
import type { AccessAttributes, ObjectKey, User } from "@sagong/api";
import type { AccessRules, Authorizer, Decision } from "@sagong/api/access";
import type { ClusterRole, PolicyRule, Role, RoleBinding, Subject } from "@sagong/api/gen/rbac-v1";
import { ruleAllows } from "@sagong/api/types";

/** A binding without a namespace is a cluster role binding. */
type Binding = Pick<RoleBinding, "metadata" | "roleRef" | "subjects">;

interface BindingIndex {
  /** Bindings by user name. Service accounts are indexed by their user name too. */
  readonly users: Map<string, Set<Binding>>;
  readonly groups: Map<string, Set<Binding>>;
}

/** The rules of a user, and the names of bound roles that do not exist. */
export interface HeldRules {
  readonly rules: readonly PolicyRule[];
  readonly missing: readonly string[];
}

const CLUSTER = "";

export class RbacPolicy implements Authorizer {
  /** Roles by namespace and name. Cluster roles have no namespace. */
  readonly #roles = new Map<string, ClusterRole | Role>();
  readonly #bindings = new Map<string, Binding>();
  /** Indexes by namespace. */
  readonly #indexes = new Map<string, BindingIndex>();

  // ── Roles and bindings ───────────────────────────────────────────────────────────────────────

  hasRole(key: ObjectKey): boolean {
    return this.#roles.has(mapKeyOf(key));
  }

  hasBinding(key: ObjectKey): boolean {
    return this.#bindings.has(mapKeyOf(key));
  }

  /** `role` is undefined if it was deleted. */
  setRole(key: ObjectKey, role: ClusterRole | Role | undefined): void {
    if (role) this.#roles.set(mapKeyOf(key), role);
    else this.#roles.delete(mapKeyOf(key));
  }

  /** `binding` is undefined if it was deleted. */
  setBinding(key: ObjectKey, binding: Binding | undefined): void {
    const text = mapKeyOf(key);
    const { namespace = CLUSTER } = key;
    const before = this.#bindings.get(text);
    const index = this.#indexes.get(namespace) ?? { users: new Map(), groups: new Map() };
    for (const [map, name] of before ? indexEntriesOf(before, index) : []) {
      const bindings = map.get(name);
      if (bindings?.delete(before as Binding) && bindings.size === 0) map.delete(name);
    }
    if (binding) {
      for (const [map, name] of indexEntriesOf(binding, index)) {
        const bindings = map.get(name);
        if (bindings) bindings.add(binding);
        else map.set(name, new Set([binding]));
      }
      this.#bindings.set(text, binding);
    } else this.#bindings.delete(text);
    if (index.users.size + index.groups.size === 0) this.#indexes.delete(namespace);
    else this.#indexes.set(namespace, index);
  }

  // ── Permissions ──────────────────────────────────────────────────────────────────────────────

  decide(user: User, attributes: AccessAttributes): Decision {
    const missing = new Set<string>();
    for (const namespace of scopesOf(attributes.namespace)) {
      for (const binding of this.#bindingsOf(user, namespace)) {
        const role = this.#roleOf(binding);
        if (!role) missing.add(missingRoleText(binding));
        else if (role.rules?.some((rule) => ruleAllows(rule, attributes))) {
          const reason = `RBAC: allowed by ${bindingText(binding, user)}`;
          const grantedAt = Math.max(
            Number(binding.metadata.resourceVersion),
            Number(role.metadata.resourceVersion),
          );
          return grantedAt > 0
            ? { verdict: "allow", reason, grantedAt }
            : { verdict: "allow", reason };
        }
      }
    }
    return { verdict: "none", reason: missing.size === 0 ? "" : `RBAC: ${listText(missing)}` };
  }

  rulesOf(user: User, namespace: string): AccessRules {
    const { rules, missing } = this.rulesHeldBy(user, namespace);
    return {
      resourceRules: rules.flatMap(({ verbs, apiGroups = [], resources = [], resourceNames }) =>
        resources.length === 0
          ? []
          : { verbs, apiGroups, resources, ...(resourceNames ? { resourceNames } : {}) },
      ),
      nonResourceRules: rules.flatMap(({ verbs, nonResourceURLs = [] }) =>
        nonResourceURLs.length === 0 ? [] : { verbs, nonResourceURLs },
      ),
      incomplete: false,
      ...(missing.length > 0 ? { evaluationError: listText(missing) } : {}),
    };
  }

  /**
   * Returns all of the user's rules in the namespace. An empty `namespace` means the whole cluster.
   */
  rulesHeldBy(user: User, namespace: string = CLUSTER): HeldRules {
    const rules: PolicyRule[] = [];
    const missing = new Set<string>();
    for (const scope of scopesOf(namespace)) {
      for (const binding of new Set(this.#bindingsOf(user, scope))) {
        const role = this.#roleOf(binding);
        if (role) rules.push(...(role.rules ?? []));
        else missing.add(missingRoleText(binding));
      }
    }
    return { rules, missing: [...missing] };
  }

  /**
   * Yields the user's bindings. A binding that names several of the user's groups is yielded
   * several times.
   */
  *#bindingsOf({ name, groups }: User, namespace: string): Generator<Binding> {
    const index = this.#indexes.get(namespace);
    if (!index) return;
    yield* index.users.get(name) ?? [];
    for (const group of groups) yield* index.groups.get(group) ?? [];
  }

  #roleOf({ metadata: { namespace }, roleRef: { kind, name } }: Binding): Role | undefined {
    if (kind === "ClusterRole") return this.#roles.get(mapKeyOf({ name }));
    return namespace === undefined ? undefined : this.#roles.get(mapKeyOf({ namespace, name }));
  }
}

/** Names never contain a slash. */
function mapKeyOf({ namespace = CLUSTER, name }: ObjectKey): string {
  return `${namespace}/${name}`;
}

function scopesOf(namespace: string | undefined): readonly string[] {
  return namespace ? [CLUSTER, namespace] : [CLUSTER];
}

function* indexEntriesOf(
  { subjects = [], metadata: { namespace } }: Binding,
  { users, groups }: BindingIndex,
): Generator<readonly [Map<string, Set<Binding>>, string]> {
  for (const subject of subjects) {
    if (subject.kind === "Group") yield [groups, subject.name];
    // A service account without any namespace is invalid.
    else if (subject.kind === "User" || subject.namespace || namespace)
      yield [users, userNameOf(subject, namespace)];
  }
}

/**
 * Returns the subject's user name. A service account without a namespace gets the binding's
 * namespace.
 */
function userNameOf({ kind, name, namespace }: Subject, own = ""): string {
  return kind === "ServiceAccount" ? `system:serviceaccount:${namespace || own}:${name}` : name;
}

// ── Kubernetes' messages (pkg/registry/rbac/validation/rule.go) ──────────────────────────────────

function bindingText({ metadata, roleRef, subjects = [] }: Binding, user: User): string {
  const { name = "", namespace } = metadata;
  const source =
    namespace === undefined
      ? `ClusterRoleBinding ${JSON.stringify(name)}`
      : `RoleBinding ${JSON.stringify(`${name}/${namespace}`)}`;
  const subject = subjects.find(({ kind, ...named }) =>
    kind === "Group"
      ? user.groups.includes(named.name)
      : userNameOf({ kind, ...named }, namespace) === user.name,
  );
  return `${source} of ${roleRef.kind} ${JSON.stringify(roleRef.name)} to ${subjectText(subject, namespace)}`;
}

function subjectText(subject: Subject | undefined, own = ""): string {
  const { kind = "", name = "", namespace } = subject ?? {};
  const full = kind === "ServiceAccount" ? `${name}/${namespace || own}` : name;
  return `${kind} ${JSON.stringify(full)}`;
}

function missingRoleText({ roleRef: { kind, name } }: Binding): string {
  return `${kind.toLowerCase()}.rbac.authorization.k8s.io ${JSON.stringify(name)} not found`;
}

function listText(texts: Iterable<string>): string {
  const all = [...texts];
  return all.length === 1 ? (all[0] ?? "") : `[${all.join(", ")}]`;
}
