/**
 * The relations between nodes and objects. The caller reports changes of pods, claims, volumes, attachments
 * and slices:
 *
 *   node ◀── pod ◀── secret, config map, service account, resource claim, claim ◀── volume ◀── secret
 *   node ◀── claim ◀── secret that an add-on needs
 *   node ◀── volume attachment, resource slice, pod certificate request
 *
 * Pure.
 */
import { keyText, type ObjectKey } from "@sagong/api";
import { SharedParts } from "@sagong/api/codec";
import type { PersistentVolume, PersistentVolumeClaim, Pod } from "@sagong/api/gen/core-v1";
import { SELECTED_NODE } from "@sagong/api/types";
import { podReferences } from "./pod-references.ts";

interface KnownPod {
  readonly node: string;
  readonly references: readonly string[];
}

interface KnownVolume {
  readonly claim: string;
  readonly secrets: readonly string[];
}

export class NodeGraph {
  readonly #pods = new Map<string, KnownPod>();
  /** For each object, by resource and key, counts the pods on each node that use the object. */
  readonly #users = new Map<string, Map<string, number>>();
  /** A claim that names a Secret counts like a pod of its node. */
  readonly #claims = new Map<string, KnownPod>();
  readonly #volumes = new Map<string, KnownVolume>();
  /** Maps each secret to the volumes that need it for mounting. */
  readonly #mounted = new Map<string, Set<string>>();
  /** The owning node of each node-specific object, by resource and key. */
  readonly #owned = new Map<string, string>();
  /** Pods of one template have equal references. */
  #sharedParts: SharedParts | undefined;
  readonly #secretAnnotation: string | undefined;

  /** `secretAnnotation` is the annotation of a pod or claim that names a Secret for its node. */
  constructor(secretAnnotation?: string) {
    this.#secretAnnotation = secretAnnotation;
  }

  /** Whether the object is related to the node. */
  isRelated(node: string, resource: string, key: ObjectKey): boolean {
    const text = graphKey(resource, key);
    if (resource === "pods") return this.#pods.get(text)?.node === node;
    if (resource === "persistentvolumes") return this.#isMounted(node, key.name);
    if (this.#users.get(text)?.has(node) || this.#owned.get(text) === node) return true;
    for (const volume of this.#mounted.get(text) ?? []) {
      if (this.#isMounted(node, volume)) return true;
    }
    return false;
  }

  #isMounted(node: string, volume: string): boolean {
    const claim = this.#volumes.get(volume)?.claim;
    return claim !== undefined && this.#users.get(claim)?.has(node) === true;
  }

  /** `pod` is undefined if it was deleted. */
  setPod(key: ObjectKey, pod: Pod | undefined): void {
    const text = graphKey("pods", key);
    const before = this.#pods.get(text);
    if (before) {
      for (const one of before.references) this.#count(one, before.node, -1);
      this.#pods.delete(text);
    }
    const node = pod?.spec?.nodeName;
    if (!pod || !node) return;
    const { namespace } = key;
    const references = podReferences(pod, this.#secretAnnotation).map(({ resource, name }) =>
      graphKey(resource, { namespace, name }),
    );
    for (const one of references) this.#count(one, node, 1);
    this.#pods.set(text, (this.#sharedParts ??= new SharedParts()).share({ node, references }));
  }

  /** `claim` is undefined if it was deleted. */
  setClaim(key: ObjectKey, claim: PersistentVolumeClaim | undefined): void {
    const text = graphKey("persistentvolumeclaims", key);
    const before = this.#claims.get(text);
    if (before) for (const one of before.references) this.#count(one, before.node, -1);
    this.#claims.delete(text);
    if (this.#secretAnnotation === undefined) return;
    const { [this.#secretAnnotation]: name, [SELECTED_NODE]: node } =
      claim?.metadata.annotations ?? {};
    if (!name || !node) return;
    const references = [text, graphKey("secrets", { namespace: key.namespace, name })];
    for (const one of references) this.#count(one, node, 1);
    this.#claims.set(text, { node, references });
  }

  /** `volume` is undefined if it was deleted. */
  setVolume({ name }: ObjectKey, volume: PersistentVolume | undefined): void {
    for (const secret of this.#volumes.get(name)?.secrets ?? []) {
      const volumes = this.#mounted.get(secret);
      if (volumes?.delete(name) && volumes.size === 0) this.#mounted.delete(secret);
    }
    this.#volumes.delete(name);
    const claim = volume?.spec?.claimRef;
    if (!volume || !claim?.name) return;
    const secrets = secretsOf(volume).map((key) => graphKey("secrets", key));
    for (const secret of secrets) {
      this.#mounted.getOrInsertComputed(secret, () => new Set()).add(name);
    }
    const { namespace } = claim;
    const text = graphKey("persistentvolumeclaims", { namespace, name: claim.name });
    this.#volumes.set(name, { claim: text, secrets });
  }

  /** Sets the node that owns an object. Undefined means that no node owns it. */
  setOwner(resource: string, key: ObjectKey, node: string | undefined): void {
    if (node) this.#owned.set(graphKey(resource, key), node);
    else this.#owned.delete(graphKey(resource, key));
  }

  #count(text: string, node: string, by: number): void {
    const nodes = this.#users.get(text) ?? new Map<string, number>();
    const count = (nodes.get(node) ?? 0) + by;
    if (count > 0) nodes.set(node, count);
    else nodes.delete(node);
    if (nodes.size > 0) this.#users.set(text, nodes);
    else this.#users.delete(text);
  }
}

function graphKey(resource: string, key: ObjectKey): string {
  return `${resource} ${keyText(key)}`;
}

/** Secrets that a node needs to mount the volume (pkg/api/v1/persistentvolume, VisitPVSecretNames). */
function secretsOf({ spec }: PersistentVolume): readonly ObjectKey[] {
  const { azureFile, cephfs, cinder, csi, flexVolume, iscsi, rbd, scaleIO, storageos } = spec ?? {};
  const own = spec?.claimRef?.namespace;
  const references = [
    csi?.nodePublishSecretRef,
    csi?.nodeStageSecretRef,
    csi?.nodeExpandSecretRef,
    azureFile && { name: azureFile.secretName, namespace: azureFile.secretNamespace },
    ...[cephfs, cinder, flexVolume, iscsi, rbd, scaleIO, storageos].map((one) => one?.secretRef),
  ];
  return references.flatMap((one) =>
    one?.name ? { name: one.name, namespace: one.namespace || own } : [],
  );
}
