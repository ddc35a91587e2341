/**
 * The one judge of data loss: finds the claims, volumes, snapshots and data folders that go with a set
 * of writes.
 *
 * DL1 The judge follows namespaces, definitions, nodes, chains of owners, the retention policies of
 *     stateful sets, reclaim policies and deletion policies. An unreadable owner saves nothing.
 * DL2 The judge does not know which pods a rollout, an eviction or a smaller deployment ends. A
 *     caller that knows passes them as deleted, and so learns of their ephemeral volumes.
 */
import { isReplacingDefinition, type KubeObject, type ObjectKey, type Resource } from "@sagong/api";
import { dataFoldersOf } from "@sagong/api/extensions";
import type { CustomResourceDefinition } from "@sagong/api/gen/apiextensions-v1";
import type { StatefulSet } from "@sagong/api/gen/apps-v1";
import type { PersistentVolume, Pod } from "@sagong/api/gen/core-v1";
import type { VolumeSnapshotContent } from "@sagong/api/gen/snapshot-v1";
import { nodeNamesOfVolume } from "@sagong/api/types";

export interface DataWrite {
  readonly resource: Resource;
  readonly key: ObjectKey;
  /** Undefined for a deletion. */
  readonly after?: KubeObject | undefined;
}

export interface DataHolder {
  readonly resource: Resource;
  readonly object: KubeObject;
}

export interface DataLoss extends DataHolder {
  /** For example `with its owner pod/web-1`. Empty if only a write of the object itself says so. */
  readonly cause: string;
  /** Whether the data belongs to an ephemeral volume, which is meant to end with its pod. */
  readonly isEphemeral?: boolean;
  /** Whether the files stay on a machine that leaves. The object is a volume, or a node with data folders. */
  readonly isStranded?: boolean;
}

export interface KindReference {
  readonly apiVersion: string;
  readonly kind: string;
}

export interface DataLossCase {
  readonly writes: readonly DataWrite[];
  /** The claims, volumes and snapshots to judge, as they are before the writes. */
  readonly holders: readonly DataHolder[];
  /** An object before the writes. Undefined if it is missing or unreadable. */
  readonly read: (kind: KindReference, key: ObjectKey) => Promise<KubeObject | undefined>;
  /** Whether more writes may follow. Then a second owner saves nothing. */
  readonly isPartial?: boolean;
}

export async function judgeDataLoss(of: DataLossCase): Promise<readonly DataLoss[]> {
  const judge = new Judge(of);
  const losses: DataLoss[] = [];
  for (const { resource, object } of of.holders) {
    if (object.metadata.deletionTimestamp !== undefined) continue;
    const cause = await judge.causeOf(resource, object);
    if (cause !== undefined)
      losses.push({ resource, object, cause, isEphemeral: await judge.isEphemeral(object) });
    else if (judge.isStranded(object))
      losses.push({ resource, object, cause: onNodesText(object), isStranded: true });
  }
  for (const { resource, key, after } of of.writes) {
    if (after || !isKind(resource, NODE)) continue;
    const object = await of.read({ apiVersion: "v1", kind: NODE.kind }, key);
    const folders = dataFoldersOf(object).join(", ");
    if (object && folders)
      losses.push({ resource, object, cause: `in ${folders}`, isStranded: true });
  }
  return losses;
}

/** Undefined if the objects of this kind hold no data. */
export function dataKindOf({
  group,
  kind,
}: GroupKind): "claim" | "volume" | "snapshot" | undefined {
  return DATA_KINDS[`${group}/${kind}`];
}

/** Whether a stateful set deletes the claims of a replica that `next` lacks. Undefined: the set goes. */
export function deletesClaims(set: StatefulSet, next: StatefulSet | undefined): boolean {
  const policy = (next ?? set).spec?.persistentVolumeClaimRetentionPolicy;
  return (next ? policy?.whenScaled : policy?.whenDeleted) === "Delete";
}

const DATA_KINDS: Readonly<Record<string, "claim" | "volume" | "snapshot">> = {
  "/PersistentVolumeClaim": "claim",
  "/PersistentVolume": "volume",
  "snapshot.storage.k8s.io/VolumeSnapshotContent": "snapshot",
  "snapshot.storage.k8s.io/VolumeSnapshot": "snapshot",
};

/** Longest chain of owners that is followed. Owners can form a ring. */
const MAX_OWNERS = 8;
const NUMBERED = /^(.*)-(0|[1-9]\d*)$/;
const CLAIM = { group: "", kind: "PersistentVolumeClaim" };
const VOLUME = { group: "", kind: "PersistentVolume" };
const SNAPSHOT = { group: "snapshot.storage.k8s.io", kind: "VolumeSnapshot" };
const CONTENT = { ...SNAPSHOT, kind: "VolumeSnapshotContent" };
const NODE = { group: "", kind: "Node" };
const POD = { group: "", kind: "Pod" };
const SET = { group: "apps", kind: "StatefulSet" };
const DEFINITION = { apiVersion: "apiextensions.k8s.io/v1", kind: "CustomResourceDefinition" };

type GroupKind = Pick<Resource, "group" | "kind">;

class Judge {
  readonly #of: DataLossCase;
  readonly #deleted = new Set<string>();
  readonly #written = new Map<string, KubeObject>();
  readonly #sets: readonly DataWrite[];
  readonly #definitions: readonly string[];

  constructor(of: DataLossCase) {
    this.#of = of;
    for (const { resource, key, after } of of.writes) {
      if (after) this.#written.set(idOf(resource, key), after);
      else this.#deleted.add(idOf(resource, key));
    }
    this.#sets = of.writes.filter(({ resource, after }) => after && isKind(resource, SET));
    this.#definitions = of.writes
      .filter(({ resource, after }) => !after && resource.kind === DEFINITION.kind)
      .map(({ key }) => key.name)
      .filter((name) => !isReplacingDefinition(name));
  }

  /** Undefined if the object stays. */
  async causeOf(kind: GroupKind, object: KubeObject, depth = 0): Promise<string | undefined> {
    const { namespace } = object.metadata;
    if (namespace && this.#deleted.has(idOf({ group: "", kind: "Namespace" }, { name: namespace })))
      return `with namespace/${namespace}`;
    const id = idOf(kind, object.metadata);
    const after = this.#written.get(id) ?? object;
    return (
      (isKind(kind, CLAIM) ? await this.#byScaling(object) : undefined) ??
      (isKind(kind, POD) && this.#isSurplus(object) ? "with its replica" : undefined) ??
      (isKind(kind, POD) ? this.#byNode(object) : undefined) ??
      (isKind(kind, VOLUME) ? await this.#byReclaiming(object, after, depth) : undefined) ??
      (isKind(kind, CONTENT) ? await this.#bySnapshot(after, depth) : undefined) ??
      (await this.#byDefinition(kind)) ??
      (depth < MAX_OWNERS ? await this.#byOwners(after, depth) : undefined) ??
      (this.#deleted.has(id) ? "" : undefined)
    );
  }

  /** Whether the object is the claim of a pod's ephemeral volume, or the volume of such a claim. */
  async isEphemeral(object: PersistentVolume): Promise<boolean> {
    const { namespace, name } = object.spec?.claimRef ?? {};
    const claim = name
      ? await this.#of.read({ apiVersion: "v1", kind: CLAIM.kind }, { namespace, name })
      : object;
    return (claim?.metadata.ownerReferences ?? []).some(
      (owner) =>
        owner.kind === POD.kind &&
        owner.controller === true &&
        claim?.metadata.name?.startsWith(`${owner.name}-`),
    );
  }

  /** Whether the object is the volume of a claim, and all of its nodes go. */
  isStranded(object: PersistentVolume): boolean {
    const nodes = object.spec?.claimRef ? nodeNamesOfVolume(object) : [];
    return nodes.length > 0 && nodes.every((name) => this.#deleted.has(idOf(NODE, { name })));
  }

  #byNode({ spec }: Pod): string | undefined {
    const name = spec?.nodeName;
    return name && this.#deleted.has(idOf(NODE, { name })) ? `with node/${name}` : undefined;
  }

  async #bySnapshot(content: KubeObject, depth: number): Promise<string | undefined> {
    const { spec } = content as Partial<VolumeSnapshotContent>; // The kind determines the type.
    const { namespace, name = "" } = spec?.volumeSnapshotRef ?? {};
    if (spec?.deletionPolicy !== "Delete" || !this.#mayReach(namespace)) return undefined;
    const key = { namespace, name };
    const kind = { apiVersion: `${SNAPSHOT.group}/v1`, kind: SNAPSHOT.kind };
    const snapshot = (await this.#of.read(kind, key)) ?? { metadata: key };
    if ((await this.causeOf(SNAPSHOT, snapshot, depth + 1)) === undefined) return undefined;
    return `with volumesnapshot/${name}, because its deletion policy is Delete`;
  }

  /** Whether a write can affect a namespace. Other namespaces are not read. */
  #mayReach(namespace: string | undefined): boolean {
    return this.#of.writes.some(({ key }) => !key.namespace || key.namespace === namespace);
  }

  async #byScaling({ metadata }: KubeObject): Promise<string | undefined> {
    const { namespace } = metadata;
    for (const { key, after } of this.#sets) {
      const next = after as StatefulSet; // Only writes of stateful sets are in the list.
      const ordinal = ordinalOfClaim(next, metadata.name ?? "");
      if (key.namespace !== namespace || ordinal === undefined || hasReplica(next, ordinal))
        continue;
      const set = await this.#of.read({ apiVersion: "apps/v1", kind: SET.kind }, key);
      if (!deletesClaims(set ?? next, next)) continue;
      // The claim of a replica that left earlier stays.
      const pod = { namespace, name: `${key.name}-${ordinal}` };
      const isLeaving =
        (set && hasReplica(set, ordinal)) ||
        (await this.#of.read({ apiVersion: "v1", kind: POD.kind }, pod));
      if (isLeaving)
        return `with its replica, because statefulset/${key.name} has whenScaled: Delete`;
    }
    return undefined;
  }

  #isSurplus({ metadata: { namespace, name = "" } }: KubeObject): boolean {
    const [, set = "", digits] = NUMBERED.exec(name) ?? [];
    const next = this.#written.get(idOf(SET, { namespace, name: set }));
    return next !== undefined && !hasReplica(next, Number(digits));
  }

  async #byReclaiming(
    before: PersistentVolume,
    { spec }: PersistentVolume,
    depth: number,
  ): Promise<string | undefined> {
    const policy = spec?.persistentVolumeReclaimPolicy ?? "Retain";
    if (policy === "Retain" || !spec?.claimRef?.uid) return undefined;
    const because = `because its reclaim policy is ${policy}`;
    if (before.status?.phase === "Released")
      return before.spec?.persistentVolumeReclaimPolicy === policy ? undefined : because;
    const { namespace, name = "" } = spec.claimRef;
    if (!this.#mayReach(namespace)) return undefined;
    const key = { namespace, name };
    const claim = await this.#of.read({ apiVersion: "v1", kind: CLAIM.kind }, key);
    const goes =
      claim?.metadata.deletionTimestamp === undefined
        ? (await this.causeOf(CLAIM, claim ?? { metadata: key }, depth + 1)) !== undefined
        : before.spec?.persistentVolumeReclaimPolicy !== policy;
    return goes ? `with persistentvolumeclaim/${name}, ${because}` : undefined;
  }

  async #byDefinition(kind: GroupKind): Promise<string | undefined> {
    for (const name of this.#definitions) {
      if (!name.endsWith(`.${kind.group}`)) continue;
      // The kind determines the type.
      const found = (await this.#of.read(DEFINITION, { name })) as
        | CustomResourceDefinition
        | undefined;
      if (!found || found.spec.names.kind === kind.kind) return "with its definition";
    }
    return undefined;
  }

  async #byOwners({ metadata }: KubeObject, depth: number): Promise<string | undefined> {
    let cause: string | undefined;
    for (const reference of metadata.ownerReferences ?? []) {
      const { apiVersion, kind, name, uid } = reference;
      const group = apiVersion.includes("/") ? (apiVersion.split("/")[0] ?? "") : "";
      const key = { namespace: metadata.namespace, name };
      const found = await this.#of.read(reference, key);
      const owner = found?.metadata.uid === uid ? found : undefined;
      const goes =
        (await this.causeOf({ group, kind }, owner ?? { metadata: key }, depth + 1)) !==
          undefined ||
        (!owner && this.#deleted.has(idOf({ group, kind }, { name })));
      if (goes) cause ??= `with its owner ${kind.toLowerCase()}/${name}`;
      else if (owner && !this.#of.isPartial) return undefined;
    }
    return cause;
  }
}

function idOf(
  { group, kind }: GroupKind,
  { namespace = "", name }: KubeObject["metadata"],
): string {
  return `${group}/${kind}/${namespace}/${name}`;
}

function onNodesText(volume: PersistentVolume): string {
  return `on ${nodeNamesOfVolume(volume)
    .map((name) => `node/${name}`)
    .join(", ")}`;
}

function isKind(a: GroupKind, b: GroupKind): boolean {
  return a.group === b.group && a.kind === b.kind;
}

function hasReplica({ spec }: StatefulSet, ordinal: number): boolean {
  const first = spec?.ordinals?.start ?? 0;
  return ordinal >= first && ordinal < first + (spec?.replicas ?? 1);
}

/** Undefined if the claim is from no template of the set. */
function ordinalOfClaim({ metadata, spec }: StatefulSet, claim: string): number | undefined {
  const [, prefix, digits] = NUMBERED.exec(claim) ?? [];
  const templates = spec?.volumeClaimTemplates ?? [];
  const isOwn = templates.some((one) => `${one.metadata.name}-${metadata.name}` === prefix);
  return isOwn ? Number(digits) : undefined;
}
