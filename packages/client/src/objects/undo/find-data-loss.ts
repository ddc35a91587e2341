/** Finds the data that a step of an undo could destroy. The history cannot bring such data back. */
import {
  isApiError,
  isReplacingDefinition,
  type KubeObject,
  PERSISTENT_VOLUME_CLAIMS,
  qualifiedResource,
} from "@sagong/api";
import type { StatefulSet } from "@sagong/api/gen/apps-v1";
import type { PersistentVolumeClaim } from "@sagong/api/gen/core-v1";
import type { ObjectSession } from "../object-session.js";
import { CurrentObjects } from "./current-objects.js";
import type { UndoStep } from "./undo-since-types.js";

const DEFINITIONS = "customresourcedefinitions.apiextensions.k8s.io";
const LOST_WITH: Readonly<Record<string, string>> = {
  [DEFINITIONS]: "all objects of this kind",
  persistentvolumes: "the data of this volume",
  "volumesnapshotcontents.snapshot.storage.k8s.io": "the data of this snapshot",
  "volumesnapshots.snapshot.storage.k8s.io": "the data of this snapshot",
};

/** Fields that decide whether a controller deletes storage. */
const POLICY_FIELD =
  /^spec\.(?:persistentVolumeReclaimPolicy|deletionPolicy|persistentVolumeClaimRetentionPolicy\.\w+)$/;
/** Longest chain of owners that is followed. Owners can form a ring. */
const MAX_OWNERS = 5;

export class DataLossFinder {
  readonly #session: ObjectSession;
  readonly #present: CurrentObjects;
  readonly #claims = new Map<string | undefined, Promise<readonly Claim[] | undefined>>();

  constructor(session: ObjectSession) {
    this.#session = session;
    this.#present = new CurrentObjects(session);
  }

  /** A phrase for what would be lost. Undefined if the step is safe. */
  async find(step: UndoStep): Promise<string | undefined> {
    const { action, resource, object } = step;
    if (action !== "delete") return action === "revert" ? lossByRevert(step) : undefined;
    const type = qualifiedResource(resource);
    if (type === "persistentvolumeclaims") return `the data of ${claimText(object)}`;
    if (type === DEFINITIONS && isReplacingDefinition(object.metadata.name)) return undefined;
    const known = LOST_WITH[type];
    if (known !== undefined) return known;
    const { name, namespace, uid = "" } = object.metadata;
    const claims = await this.#claimsIn(type === "namespaces" ? name : namespace);
    if (type === "namespaces") {
      const data = claims?.length ? `, with the data of ${claimsText(claims)}` : "";
      return `everything in this namespace${data}`;
    }
    if (!claims) return "the data of any claim that it owns (you may not list the claims)";
    const owned = claims.filter(({ owners }) => owners.includes(uid));
    return owned.length > 0 ? `the data of ${claimsText(owned)}, which it owns` : undefined;
  }

  #claimsIn(namespace: string | undefined): Promise<readonly Claim[] | undefined> {
    const claims = this.#claims.get(namespace) ?? this.#readClaims(namespace);
    this.#claims.set(namespace, claims);
    return claims;
  }

  /** Undefined if the user may not read the claims or their owners. */
  async #readClaims(namespace: string | undefined): Promise<readonly Claim[] | undefined> {
    try {
      const { items } = await this.#session.calls.list(PERSISTENT_VOLUME_CLAIMS, { namespace });
      const claims: Claim[] = [];
      for (const object of items) claims.push({ object, owners: await this.#ownersOf(object) });
      return claims;
    } catch (error) {
      if (isApiError(error, "Forbidden")) return undefined;
      throw error;
    }
  }

  async #ownersOf({ metadata }: KubeObject, depth = 1): Promise<readonly string[]> {
    const uids: string[] = [];
    for (const owner of metadata.ownerReferences ?? []) {
      const key = { namespace: metadata.namespace, name: owner.name };
      const found = depth < MAX_OWNERS ? await this.#present.byKind(owner, key) : undefined;
      uids.push(owner.uid, ...(found ? await this.#ownersOf(found, depth + 1) : []));
    }
    return uids;
  }
}

interface Claim {
  readonly object: KubeObject;
  /** UIDs of its owners, and of their owners. */
  readonly owners: readonly string[];
}

function lossByRevert({ resource, object, changes }: UndoStep): string | undefined {
  if (changes.some(({ field, after }) => POLICY_FIELD.test(field) && after === "Delete"))
    return "data that the present policy retains";
  if (qualifiedResource(resource) !== "statefulsets.apps") return undefined;
  const { spec }: StatefulSet = object; // The resource determines the type.
  const shrinks = changes.some(
    ({ field, before, after }) => field === "spec.replicas" && Number(after) < Number(before),
  );
  const deletesClaims = spec?.persistentVolumeClaimRetentionPolicy?.whenScaled === "Delete";
  return shrinks && deletesClaims ? "the data of the replicas that are removed" : undefined;
}

function claimsText(claims: readonly Claim[]): string {
  return claims.map(({ object }) => claimText(object)).join(", ");
}

function claimText({ metadata, spec }: PersistentVolumeClaim): string {
  const size = spec?.resources?.requests?.["storage"];
  return `the claim ${metadata.name}${size === undefined ? "" : ` (${size})`}`;
}
