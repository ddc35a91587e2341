/**
 * Volumes that this node creates for claims: folders below its data directory, each with a
 * PersistentVolume of type local. Owns `<dataDir>/volumes`.
 *
 * NV1 a volume is mounted only after its claim names it: if two were created for one claim, only
 * one is used.
 * NV2 a folder is removed only after the API server reports its volume as released, and before the
 * PersistentVolume is deleted.
 * NV3 only folders with a path from `volumeFolder()` are created, used or removed, whatever an object says.
 * NV4 a folder is created only with its volume. A claim whose files are missing gets no pod.
 * NV5 a claim gets no new volume while this node has the files of a lost claim with the same name.
 * The Node object lists such claims, so that the scheduler sends them to no other node.
 */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import {
  ifFound,
  isApiError,
  keyOf,
  keyText,
  type KubeObject,
  NODES,
  type ObjectKey,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  type Resource,
  STORAGE_CLASSES,
  type Stored,
} from "@sagong/api";
import type { PersistentVolume, PersistentVolumeClaim } from "@sagong/api/gen/core-v1";
import type { StorageClass } from "@sagong/api/gen/storage-v1";
import {
  amountOf,
  bindingPatch,
  classNameOf,
  isBoundTo,
  LOCAL_PROVISIONER,
  localVolume,
  LOST_CLAIMS,
  nodeOfVolume,
  PROVISIONED_BY,
  SELECTED_NODE,
  selectsVolumes,
} from "@sagong/api/types";
import { type Clock, type Logger, quoteIfNeeded } from "@sagong/base";
import { removeTreeSync } from "@sagong/base/real";
import type { ObjectClient } from "@sagong/client";
import { type EventRecorder, referenceTo, WorkQueue } from "@sagong/client/controller";
import { Informer } from "@sagong/client/informer";
import type { NodeAddOns } from "../add-ons.ts";
import { VolumeError } from "../pod/volumes/volume-context.ts";
import { forgetVolumeFiles, requireVolumeFiles } from "../pod/volumes/volume-files.ts";
import { listFilledFolders, recordVolumeClaim } from "./left-folders.ts";
import { makeVolumeFolder, ownVolumeFolder, volumeFolder } from "./volume-folder.ts";

/** Maximum attempts to bind a claim that others are changing. */
const MAX_TRIES = 5;

/** Time between two looks at the folders of lost claims, which a user may move or delete. */
const LOST_CHECK_MS = 5_000;

/** Ends when a user moves the files, which changes no object. */
class LeftFilesError extends VolumeError {}

export interface LocalProvisionerDependencies {
  readonly client: ObjectClient;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly events: EventRecorder;
  readonly addOns?: NodeAddOns | undefined;
}

export class LocalProvisioner {
  readonly claims: Informer<PersistentVolumeClaim>;
  readonly #nodeName: string;
  readonly #dataDir: string;
  readonly #client: ObjectClient;
  readonly #events: EventRecorder;
  readonly #addOns: NodeAddOns | undefined;
  readonly #volumes: Informer<PersistentVolume>;
  readonly #released: WorkQueue;
  readonly #waiting: WorkQueue;
  readonly #lost: WorkQueue;
  readonly #closing = new AbortController();

  constructor(
    { nodeName, dataDir }: { readonly nodeName: string; readonly dataDir: string },
    dependencies: LocalProvisionerDependencies,
  ) {
    this.#nodeName = nodeName;
    this.#dataDir = resolve(dataDir);
    this.#client = dependencies.client;
    this.#events = dependencies.events;
    this.#addOns = dependencies.addOns;
    this.#volumes = new Informer({ resource: PERSISTENT_VOLUMES }, dependencies);
    this.#released = new WorkQueue((name) => this.#remove(name), dependencies);
    this.claims = new Informer({ resource: PERSISTENT_VOLUME_CLAIMS }, dependencies);
    this.#waiting = new WorkQueue((key) => this.#provisionBeforeBinding(key), dependencies);
    this.#lost = new WorkQueue(() => this.#publishLostClaims(), dependencies);
  }

  /** Starts removing released volumes, and creating the volumes that a scheduler is waiting for. */
  start(): void {
    this.claims.onChange((now) => {
      if (now && this.#isSelectedForNode(now)) this.#waiting.add(keyText(keyOf(now)));
    });
    this.claims.start();
    this.#volumes.onChange((now, before) => {
      if (!now && before && this.#isOwn(before)) this.#lost.add(this.#nodeName);
      if (!now || !this.#isOwn(now)) return;
      if (this.#shouldDelete(now)) this.#released.add(now.metadata.name);
      recordVolumeClaim(this.#dataDir, now);
    });
    this.#volumes.start();
    void this.#volumes.synced().then(() => this.#lost.add(this.#nodeName));
  }

  async close(): Promise<void> {
    this.#closing.abort(new Error("closed"));
    await Promise.all([this.#volumes.close(), this.claims.close()]);
    await Promise.all([this.#released.close(), this.#waiting.close(), this.#lost.close()]);
  }

  /**
   * Returns the volume that a claim is bound to. Creates it if the claim's class requires this.
   * Rejects with `VolumeError`.
   */
  async volumeForClaim(key: ObjectKey): Promise<Stored<PersistentVolume>> {
    for (let tries = 1; tries <= MAX_TRIES; tries++) {
      const claim = await this.#find(PERSISTENT_VOLUME_CLAIMS, key);
      if (!claim) throw new VolumeError(`persistentvolumeclaim "${key.name}" not found`);
      const name = claim.spec?.volumeName || (await this.#provisionAndBind(claim));
      if (name === undefined) continue;
      const volume = await this.#find(PERSISTENT_VOLUMES, { name });
      if (!volume) throw new VolumeError(`persistentvolume "${name}" not found`);
      if (!isBoundTo(volume, claim))
        throw new VolumeError(`persistentvolumeclaim "${key.name}" is not bound to "${name}" yet`);
      const { local } = volume.spec ?? {};
      if (!local) return volume;
      const path = ownVolumeFolder(this.#dataDir, volume) ?? local.path;
      requireVolumeFiles(this.#dataDir, key, path, this.#addOns?.podRules);
      return { ...volume, spec: { ...volume.spec, local: { ...local, path } } };
    }
    throw new VolumeError(`persistentvolumeclaim "${key.name}" changes too often to be bound`);
  }

  /**
   * Returns the name of the claim's volume, if that is a local volume that an administrator has
   * created and has made larger than the claim says. Reads only the caches.
   */
  findGrownVolume(key: ObjectKey): string | undefined {
    const claim = this.claims.get(keyText(key));
    const volume = this.#volumes.get(claim?.spec?.volumeName ?? "");
    if (!volume?.spec?.local || volume.metadata.annotations?.[PROVISIONED_BY] === LOCAL_PROVISIONER)
      return undefined;
    const size = amountOf(volume.spec.capacity?.["storage"]);
    return size > amountOf(claim?.status?.capacity?.["storage"]) ? volume.metadata.name : undefined;
  }

  #isSelectedForNode({ metadata, spec }: PersistentVolumeClaim): boolean {
    return metadata.annotations?.[SELECTED_NODE] === this.#nodeName && !spec?.volumeName;
  }

  /**
   * Creates the volume of a claim before its pod is bound to this node. kube-scheduler binds the pod
   * only after the controller has bound the claim to the volume. Sagong's scheduler does not wait.
   */
  async #provisionBeforeBinding(key: string): Promise<void> {
    const claim = this.claims.get(key);
    if (!claim || !this.#isSelectedForNode(claim)) return;
    const storageClass = await this.#find(STORAGE_CLASSES, { name: classNameOf(claim) ?? "" });
    if (storageClass?.provisioner !== LOCAL_PROVISIONER) return;
    try {
      await this.#create(claim, storageClass);
    } catch (error) {
      if (!(error instanceof VolumeError)) throw error;
      const about = referenceTo(PERSISTENT_VOLUME_CLAIMS, claim);
      const reason = "ProvisioningFailed";
      this.#events.record({ about, type: "Warning", reason, message: error.message });
      if (error instanceof LeftFilesError) throw error; // The queue tries again.
    }
  }

  /**
   * Creates a volume, binds the claim to it and returns its name. Returns undefined if the claim has
   * changed since it was read, for example by the controller.
   */
  async #provisionAndBind(claim: PersistentVolumeClaim): Promise<string | undefined> {
    const storageClass = await this.#find(STORAGE_CLASSES, { name: classNameOf(claim) ?? "" });
    const name = await this.#create(claim, storageClass);
    const patch = bindingPatch(claim, name);
    try {
      if (patch)
        await this.#client.patch(PERSISTENT_VOLUME_CLAIMS, keyOf(claim), patch, {
          type: "merge",
          signal: this.#closing.signal,
        });
    } catch (error) {
      if (!isApiError(error, "Conflict", "NotFound")) throw error;
      return undefined;
    }
    return name;
  }

  /** Creates a volume for the claim, if it does not exist, and returns its name. */
  async #create(
    claim: PersistentVolumeClaim,
    storageClass: StorageClass | undefined,
  ): Promise<string> {
    this.#requireProvisionable(claim, storageClass);
    const { signal } = this.#closing;
    const name = `pvc-${claim.metadata.uid}`;
    const path = volumeFolder(this.#dataDir, name);
    if (path === undefined) throw new VolumeError(`"${name}" is not a valid name for a volume`);
    if (!existsSync(path)) await this.#refuseBesideLeftFiles(claim, path);
    await makeVolumeFolder(path);
    const { reclaimPolicy, mountOptions } = storageClass ?? {};
    const nodeName = this.#nodeName;
    const node = await this.#client.get(NODES, { name: nodeName }, { signal });
    const nodeLabels = node.metadata.labels;
    const place = { name, path, nodeName, nodeLabels };
    const volume = localVolume({ ...place, claim, reclaimPolicy, mountOptions });
    try {
      await this.#client.create(PERSISTENT_VOLUMES, volume, { signal });
      const message = `Successfully provisioned volume ${name}`;
      const about = referenceTo(PERSISTENT_VOLUME_CLAIMS, claim);
      this.#events.record({ about, type: "Normal", reason: "ProvisioningSucceeded", message });
    } catch (error) {
      // "AlreadyExists" means that the object was created before this agent was restarted.
      if (!isApiError(error, "AlreadyExists")) throw error;
    }
    return name;
  }

  async #publishLostClaims(): Promise<void> {
    const key = { name: this.#nodeName };
    const lost = listFilledFolders(this.#dataDir).flatMap(({ name, claim }) =>
      this.#volumes.get(name) ? [] : (claim ?? []),
    );
    if (lost.length > 0) this.#lost.addAfter(key.name, LOST_CHECK_MS);
    const node = await this.#find(NODES, key);
    if (!node || (node.metadata.annotations?.[LOST_CLAIMS] ?? "") === lost.join()) return;
    const patch = { metadata: { annotations: { [LOST_CLAIMS]: lost.join() || null } } };
    await this.#client.patch(NODES, key, patch, { type: "merge", signal: this.#closing.signal });
  }

  async #refuseBesideLeftFiles(claim: PersistentVolumeClaim, path: string): Promise<void> {
    const { namespace, name } = claim.metadata;
    for (const left of listFilledFolders(this.#dataDir)) {
      if (left.claim !== `${namespace}/${name}`) continue;
      if (await this.#find(PERSISTENT_VOLUMES, { name: left.name })) continue;
      const [from, to, aside] = [left.path, path, `${left.path}.old`].map(quoteIfNeeded);
      throw new LeftFilesError(
        `claim "${name}" has files on ${this.#nodeName} from before a restore of the cluster: use them with \`mv ${from} ${to}\`, or start empty with \`mv ${from} ${aside}\``,
      );
    }
  }

  #requireProvisionable(claim: PersistentVolumeClaim, storageClass?: StorageClass): void {
    const { metadata, spec } = claim;
    const about = `persistentvolumeclaim "${metadata.name}"`;
    const selected = metadata.annotations?.[SELECTED_NODE] ?? this.#nodeName;
    if (storageClass?.provisioner !== LOCAL_PROVISIONER || selected !== this.#nodeName)
      throw new VolumeError(`${about} is not bound to a volume`);
    if (spec?.volumeMode === "Block")
      throw new VolumeError(
        `${about}: class "${storageClass.metadata.name}" does not support Block volumes`,
      );
    if (selectsVolumes(claim))
      throw new VolumeError(`${about}: a claim with a selector gets no new volume`);
    if (spec?.dataSource || spec?.dataSourceRef)
      throw new VolumeError(
        `${about}: snapshots and copies are not supported, volumes start empty`,
      );
  }

  #shouldDelete(volume: Stored<PersistentVolume>): boolean {
    const { spec, status } = volume;
    return (
      status?.phase === "Released" &&
      spec?.persistentVolumeReclaimPolicy === "Delete" &&
      this.#isOwn(volume)
    );
  }

  #isOwn(volume: Stored<PersistentVolume>): boolean {
    return (
      ownVolumeFolder(this.#dataDir, volume) !== undefined &&
      nodeOfVolume(volume) === this.#nodeName
    );
  }

  async #remove(name: string): Promise<void> {
    const volume = await this.#find(PERSISTENT_VOLUMES, { name });
    if (!volume || !this.#shouldDelete(volume)) return;
    const path = volumeFolder(this.#dataDir, name);
    if (path === undefined) return;
    removeTreeSync(path);
    forgetVolumeFiles(path);
    this.#addOns?.onVolumeRemoved?.(path);
    const { signal } = this.#closing;
    const preconditions = { uid: volume.metadata.uid };
    await ifFound(this.#client.delete(PERSISTENT_VOLUMES, { name }, { preconditions, signal }));
  }

  #find<T extends KubeObject>(
    resource: Resource<T>,
    key: ObjectKey,
  ): Promise<Stored<T> | undefined> {
    return ifFound(this.#client.get(resource, key, { signal: this.#closing.signal }));
  }
}
