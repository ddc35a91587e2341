/** Creates and deletes the local volumes of simulated nodes. No folder exists for them. */
import {
  ifFound,
  ifNew,
  keyOf,
  keyText,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  STORAGE_CLASSES,
  type Stored,
} from "@sagong/api";
import type { PersistentVolume, PersistentVolumeClaim, Pod } from "@sagong/api/gen/core-v1";
import {
  classNameOf,
  LOCAL_PROVISIONER,
  localVolume,
  nodeOfVolume,
  SELECTED_NODE,
  volumeClaimNames,
} from "@sagong/api/types";
import { type ControllerContext, WorkQueue } from "@sagong/client/controller";
import { nodeNumberOf } from "./node-object.ts";

const PATH_PREFIX = "/simulated/";

export class SimulatedVolumes {
  readonly #context: ControllerContext;
  readonly #signal: AbortSignal;
  readonly #claims;
  readonly #volumes;
  readonly #classes;
  readonly #selected: WorkQueue;
  readonly #released: WorkQueue;
  /** Names of the nodes whose pods wait for a claim, by the claim's key. */
  readonly #waiting = new Map<string, Set<string>>();

  constructor(context: ControllerContext, signal: AbortSignal) {
    this.#context = context;
    this.#signal = signal;
    this.#claims = context.informer(PERSISTENT_VOLUME_CLAIMS);
    this.#volumes = context.informer(PERSISTENT_VOLUMES);
    this.#classes = context.informer(STORAGE_CLASSES);
    this.#selected = new WorkQueue((key) => this.#provision(key), context);
    this.#released = new WorkQueue((name) => this.#delete(name), context);
  }

  /** `onClaimChange` gets the name of each node on which a pod waits for the changed claim. */
  start(onClaimChange: (nodeName: string) => void): void {
    this.#claims.onChange((_now, _before, latest) => {
      const key = keyText(keyOf(latest));
      this.#selected.add(key);
      for (const nodeName of this.#waiting.get(key) ?? []) onClaimChange(nodeName);
      this.#waiting.delete(key);
    });
    this.#classes.onChange(() => {
      for (const claim of this.#claims.list()) this.#selected.add(keyText(keyOf(claim)));
    });
    this.#volumes.onChange((now) => {
      if (now && shouldDelete(now)) this.#released.add(now.metadata.name);
    });
  }

  async close(): Promise<void> {
    await Promise.all([this.#selected.close(), this.#released.close()]);
  }

  /** Selects the pod's node for its unbound claims. Returns whether all its claims are bound. */
  async prepare(pod: Stored<Pod>): Promise<boolean> {
    const nodeName = pod.spec?.nodeName ?? "";
    const unbound = volumeClaimNames(pod)
      .map((name) => keyText({ namespace: pod.metadata.namespace, name }))
      .filter((key) => this.#claims.get(key)?.status?.phase !== "Bound");
    for (const key of unbound)
      this.#waiting.set(key, (this.#waiting.get(key) ?? new Set<string>()).add(nodeName));
    for (const claim of unbound.flatMap((key) => this.#claims.get(key) ?? [])) {
      const { annotations, resourceVersion } = claim.metadata;
      // The scheduler selects the node, except for a pod that names its node itself.
      if (claim.spec?.volumeName || annotations?.[SELECTED_NODE] !== undefined) continue;
      const patch = { metadata: { resourceVersion, annotations: { [SELECTED_NODE]: nodeName } } };
      const options = { type: "merge", signal: this.#signal } as const;
      await this.#context.client.patch(PERSISTENT_VOLUME_CLAIMS, keyOf(claim), patch, options);
    }
    return unbound.length === 0;
  }

  async #provision(key: string): Promise<void> {
    const claim = this.#claims.get(key);
    const volume = claim && this.#volumeFor(claim);
    if (!volume) return;
    // If the volume exists, the claim is about to be bound.
    await ifNew(this.#context.client.create(PERSISTENT_VOLUMES, volume, { signal: this.#signal }));
  }

  /** Undefined if the claim needs no volume from a simulated node. */
  #volumeFor(claim: Stored<PersistentVolumeClaim>): PersistentVolume | undefined {
    const nodeName = claim.metadata.annotations?.[SELECTED_NODE] ?? "";
    if (claim.spec?.volumeName || nodeNumberOf(nodeName) === undefined) return undefined;
    const { provisioner, reclaimPolicy } = this.#classes.get(classNameOf(claim) ?? "") ?? {};
    if (provisioner !== LOCAL_PROVISIONER) return undefined;
    const name = `pvc-${claim.metadata.uid}`;
    const volume = localVolume({ name, path: PATH_PREFIX + name, nodeName, claim, reclaimPolicy });
    return { ...volume, spec: { ...volume.spec, volumeMode: claim.spec?.volumeMode } };
  }

  async #delete(name: string): Promise<void> {
    const volume = this.#volumes.get(name);
    if (!volume || !shouldDelete(volume)) return;
    const options = { preconditions: { uid: volume.metadata.uid }, signal: this.#signal };
    await ifFound(this.#context.client.delete(PERSISTENT_VOLUMES, { name }, options));
  }
}

function shouldDelete(volume: Stored<PersistentVolume>): boolean {
  const { metadata, spec, status } = volume;
  return (
    status?.phase === "Released" &&
    metadata.deletionTimestamp === undefined &&
    spec?.persistentVolumeReclaimPolicy === "Delete" &&
    spec.local?.path === PATH_PREFIX + metadata.name &&
    nodeNumberOf(nodeOfVolume(volume)) !== undefined
  );
}
