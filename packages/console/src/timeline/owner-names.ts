/** Infers a pod's workload from the pod's name, because listing all pods is expensive. Pure. */

export interface NamedObject {
  readonly kind: string;
  readonly name: string;
}

/** Kubernetes generates names without vowels, and without characters that look alike. */
const GENERATED = "[bcdfghjklmnpqrstvwxz2456789]";
const PATTERNS: readonly { readonly kind: string; readonly name: RegExp }[] = [
  { kind: "Deployment", name: new RegExp(`^(.+)-${GENERATED}{1,10}-${GENERATED}{5}$`) },
  { kind: "DaemonSet", name: new RegExp(`^(.+)-${GENERATED}{5}$`) },
  { kind: "StatefulSet", name: /^(.+)-\d+$/ },
];
const REPLICA_SET = new RegExp(`^(.+)-${GENERATED}{1,10}$`);

/** The object itself and its possible owners. */
export function possibleOwners({ kind, name }: NamedObject): readonly NamedObject[] {
  const owners: readonly (NamedObject | undefined)[] =
    kind === "Pod"
      ? PATTERNS.map((pattern) => matchOwner(pattern.kind, pattern.name, name))
      : kind === "ReplicaSet"
        ? [matchOwner("Deployment", REPLICA_SET, name)]
        : [];
  return [{ kind, name }, ...owners.filter((owner) => owner !== undefined)];
}

function matchOwner(kind: string, pattern: RegExp, name: string): NamedObject | undefined {
  const [, owner] = pattern.exec(name) ?? [];
  return owner === undefined ? undefined : { kind, name: owner };
}
