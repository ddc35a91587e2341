/**
  * Lets storage drivers create the volumes of claims if the driver is installed without its own sidecar
 * (external-provisioner). The volume controller binds claims and volumes. `volume-remover.ts` lets the
 * drivers delete volumes.

 *
 * The controller calls the driver again with the same volume name until the driver has reported a
 * final result, even if the claim is gone by then. Therefore a claim gets only one volume, and no
 * volume exists without an object. Only a restart of the controller loses this state. The source of a
 * copy is kept for the same time.
 */
import {
  ifNew,
  keyOf,
  keyText,
  PERSISTENT_VOLUME_CLAIMS as CLAIMS,
  PERSISTENT_VOLUMES as VOLUMES,
  STORAGE_CLASSES,
  VOLUME_SNAPSHOT_CONTENTS,
  VOLUME_SNAPSHOTS,
} from "@sagong/api";
import type { Node, PersistentVolumeClaim } from "@sagong/api/gen/core-v1";
import { ControllerCapability, ControllerService } from "@sagong/api/gen/grpc/csi";
import type { StorageClass } from "@sagong/api/gen/storage-v1";
import {
  classNameOf,
  NODES_WITHOUT_ROOM,
  SELECTED_NODE,
  STORAGE_PROVISIONER,
  waitsForConsumer,
} from "@sagong/api/types";
import {
  type Controller,
  type ControllerContext,
  type EventRecorder,
  isBeingDeleted,
  patchIfUnchanged,
  referenceTo,
  type WorkQueue,
} from "@sagong/client/controller";
import type { IndexDefinition } from "@sagong/client/informer";
import { StatusCode } from "@sagong/rpc";
import { DriverAccess, type FoundDriver } from "../csi-drivers/driver-access.ts";
import { DriverError, type StorageDrivers } from "../csi-drivers/storage-drivers.ts";
import { SecretTemplateError } from "../volume-snapshot/secret-reference.ts";
import { type ContentPlan, planContent } from "./content-source.ts";
import { VolumeRemover } from "./volume-remover.ts";
import {
  validateCreatedVolume,
  volumeNameOf,
  volumeOf,
  volumeRequest,
  volumeSecrets,
} from "./volume-request.ts";

const UNBOUND: IndexDefinition<PersistentVolumeClaim> = {
  keysOf: ({ spec }) => (spec?.volumeName ? [] : [""]),
};
/** Pending claims, indexed by the source claim that they clone. */
const COPIES: IndexDefinition<PersistentVolumeClaim> = {
  keysOf: (claim) => {
    const key = cloneSourceKey(claim);
    return key !== undefined && claim.status?.phase === "Pending" ? [key] : [];
  },
};
const RETRY_MS = 10_000;
/** The scheduler avoids a node for this long after the node's driver had no room. */
const AVOIDED_MS = 60_000;
/** Finalizer of a claim that is being copied. external-provisioner uses the same name. */
export const CLONE_PROTECTION = "provisioner.storage.kubernetes.io/cloning-protection";

/** Input of a CreateVolume call. Every retry uses the same input. */
interface ProvisionInput {
  readonly claim: PersistentVolumeClaim;
  readonly storageClass: StorageClass;
  readonly content: ContentPlan;
}

export class CsiProvisioner implements Controller {
  readonly name: string = "csi-provisioner";
  readonly #context: ControllerContext;
  readonly #events: EventRecorder;
  readonly #drivers: DriverAccess;
  readonly #claimQueue: WorkQueue;
  readonly #remover: VolumeRemover;
  readonly #claims;
  readonly #volumes;
  readonly #classes;
  readonly #snapshots;
  readonly #contents;
  /** Calls that have no final result from the driver yet, by claim key. */
  readonly #open = new Map<string, ProvisionInput>();
  /** Per claim key, the time after which full nodes may be tried again. */
  readonly #avoidedUntilMs = new Map<string, number>();

  constructor(shared: ControllerContext, events: EventRecorder, calls: StorageDrivers) {
    const context = shared.as("storage-driver-controller");
    this.#context = context;
    this.#events = events;
    this.#drivers = new DriverAccess(context, calls);
    this.#claims = context.informer(CLAIMS);
    this.#volumes = context.informer(VOLUMES);
    this.#classes = context.informer(STORAGE_CLASSES);
    this.#snapshots = context.informer(VOLUME_SNAPSHOTS);
    this.#contents = context.informer(VOLUME_SNAPSHOT_CONTENTS);
    this.#claimQueue = context.workQueue("csi_claims", (key) => this.#provision(key));
    this.#remover = new VolumeRemover(context, events, this.#drivers);
  }

  start(): void {
    const tryUnbound = (): void => {
      for (const claim of this.#claims.index(UNBOUND).get(""))
        this.#claimQueue.add(keyText(keyOf(claim)));
    };
    this.#claims.onChange((now, before) => {
      if (now) this.#claimQueue.add(keyText(keyOf(now)));
      // Other claims may be waiting to copy this one.
      if (now?.status?.phase !== before?.status?.phase) tryUnbound();
      // The source claim may be terminating, and this may have been the last copy that blocked it.
      for (const key of before ? COPIES.keysOf(before) : []) this.#claimQueue.add(key);
    });
    this.#snapshots.onChange(tryUnbound);
    this.#classes.onChange(tryUnbound);
    this.#drivers.onChange(tryUnbound);
    this.#remover.start();
  }

  async close(): Promise<void> {
    await Promise.all([this.#claimQueue.close(), this.#remover.close()]);
  }

  async #provision(key: string): Promise<void> {
    await this.#removeCloneFinalizer(key);
    await this.#resetFullNodes(key);
    const open = this.#open.get(key);
    const wish = open ?? this.#provisionInputOf(this.#claims.get(key));
    if (!wish) return;
    try {
      await this.#createVolume(key, wish);
    } catch (error) {
      if (!(error instanceof DriverError) && !(error instanceof SecretTemplateError)) throw error;
      this.#recordFailure(wish, error.message);
      return this.#claimQueue.addAfter(key, RETRY_MS);
    }
    const copied = cloneSourceKey(wish.claim);
    if (copied !== undefined) this.#claimQueue.add(copied);
    // A new claim may have the same name by now.
    if (open) this.#claimQueue.add(key);
  }

  /** Removes the finalizer of a deleted claim after all its copies are complete. */
  async #removeCloneFinalizer(key: string): Promise<void> {
    const claim = this.#claims.get(key);
    const { finalizers = [] } = claim?.metadata ?? {};
    if (!claim || !isBeingDeleted(claim) || !finalizers.includes(CLONE_PROTECTION)) return;
    const isCopied = [...this.#open.values()].some((wish) => cloneSourceKey(wish.claim) === key);
    if (isCopied || this.#claims.index(COPIES).get(key).length > 0) return;
    await this.#setFinalizers(
      claim,
      finalizers.filter((one) => one !== CLONE_PROTECTION),
    );
  }

  /** Adds the finalizer to a claim before the driver copies it. */
  async #addCloneFinalizer(key: string): Promise<void> {
    const claim = this.#claims.get(key);
    const { finalizers = [] } = claim?.metadata ?? {};
    if (!claim || isBeingDeleted(claim) || finalizers.includes(CLONE_PROTECTION)) return;
    await this.#setFinalizers(claim, [...finalizers, CLONE_PROTECTION]);
  }

  async #setFinalizers(claim: PersistentVolumeClaim, finalizers: readonly string[]): Promise<void> {
    await patchIfUnchanged(this.#context.client, CLAIMS, claim, { metadata: { finalizers } });
  }

  /** The input for the driver. Undefined if the claim needs no volume from a driver, or not yet. */
  #provisionInputOf(claim: PersistentVolumeClaim | undefined): ProvisionInput | undefined {
    const storageClass = claim && this.#classes.get(classNameOf(claim) ?? "");
    if (!storageClass || claim.spec?.volumeName || isBeingDeleted(claim)) return undefined;
    const { provisioner } = storageClass;
    // The volume controller sets this annotation when the claim needs a new volume.
    const { annotations = {} } = claim.metadata;
    const isPlaced = !waitsForConsumer(storageClass) || annotations[SELECTED_NODE] !== undefined;
    const isAsked = annotations[STORAGE_PROVISIONER[0]] === provisioner && isPlaced;
    if (!isAsked || !this.#drivers.isManagedDriver(provisioner)) return undefined;
    if (this.#volumes.get(volumeNameOf(claim))) return undefined;
    const content = this.#contentOf(claim, storageClass);
    if (content.kind === "wait") this.#recordFailure({ claim, storageClass }, content.why);
    const isReady = content.kind === "empty" || content.kind === "filled";
    return isReady ? { claim, storageClass, content } : undefined;
  }

  #contentOf(claim: PersistentVolumeClaim, storageClass: StorageClass): ContentPlan {
    const { namespace } = claim.metadata;
    const key = keyText({ namespace, name: claim.spec?.dataSource?.name ?? "" });
    const snapshot = this.#snapshots.get(key);
    const sourceClaim = this.#claims.get(key);
    return planContent({
      claim,
      storageClass,
      snapshot,
      content: this.#contents.get(snapshot?.status?.boundVolumeSnapshotContentName ?? ""),
      sourceClaim,
      sourceVolume: this.#volumes.get(sourceClaim?.spec?.volumeName ?? ""),
    });
  }

  /**
   * Calls the driver and creates the PersistentVolume. Rejects with `DriverError` or
   * `SecretTemplateError`.
   */
  async #createVolume(key: string, asked: ProvisionInput): Promise<void> {
    const { claim, storageClass, content } = asked;
    const { createVolume } = ControllerService.methods;
    const secrets = volumeSecrets(claim, storageClass);
    const selected = this.#drivers.node(claim.metadata.annotations?.[SELECTED_NODE]);
    const driver = await this.#driverFor(asked, selected);
    const about = referenceTo(CLAIMS, claim);
    const message = `External provisioner is provisioning volume for claim "${key}"`;
    this.#events.record({ about, type: "Normal", reason: "Provisioning", message });
    const wish = {
      claim,
      storageClass,
      source: content.kind === "filled" ? content.source : undefined,
      topology: this.#drivers.topologyOf(selected ? { ...driver, node: selected } : driver),
    };
    const request = volumeRequest(wish, await this.#drivers.secret(secrets.provisioner));
    const copied = cloneSourceKey(claim);
    if (copied !== undefined) await this.#addCloneFinalizer(copied);
    this.#open.set(key, asked);
    const { volume: made } = await this.#drivers
      .call(driver, createVolume, request)
      .catch(async (error: unknown) => {
        if (!(error instanceof DriverError)) throw error;
        // If the volume is tied to a node, the driver may have room on another node.
        const isFull =
          error.code === StatusCode.resourceExhausted && request.accessibilityRequirements;
        if (error.isFinal || (isFull && selected)) this.#open.delete(key);
        if (isFull && selected) await this.#deselectNode(key, claim, selected.metadata.name);
        throw error;
      });
    if (!made) throw new DriverError("the driver's answer to CreateVolume has no volume");
    const error = validateCreatedVolume(made, request);
    if (error !== undefined) {
      // The retry uses the same volume name, so the wrong volume must be deleted first.
      const { volumeId } = made;
      const { deleteVolume } = ControllerService.methods;
      await this.#drivers.call(driver, deleteVolume, { volumeId, secrets: request.secrets });
      throw new DriverError(error);
    }
    const volume = volumeOf(wish, made, secrets);
    // The volume may have been created before this process was restarted.
    await ifNew(this.#context.client.create(VOLUMES, volume));
    this.#open.delete(key);
    const done = `Successfully provisioned volume ${volume.metadata.name}`;
    this.#events.record({ about, type: "Normal", reason: "ProvisioningSucceeded", message: done });
  }

  /**
   * Finds the driver on the selected node, or else on any other node. Rejects with `DriverError` if
   * the driver cannot create such a volume.
   */
  async #driverFor(
    { storageClass, content }: ProvisionInput,
    selected: Node | undefined,
  ): Promise<FoundDriver> {
    const driver = await this.#drivers.find(
      storageClass.provisioner,
      (node) => node.metadata.name === selected?.metadata.name,
    );
    if (!driver.capabilities.has(ControllerCapability.CREATE_DELETE_VOLUME))
      throw new DriverError(
        "CSI driver does not support dynamic provisioning of volumes: controller CREATE_DELETE_VOLUME capability is not reported",
      );
    if (content.kind === "filled" && !driver.capabilities.has(content.capability))
      throw new DriverError(content.lacking);
    return driver;
  }

  /** Lets the scheduler choose another node for the claim's pod. */
  async #deselectNode(
    key: string,
    { metadata }: PersistentVolumeClaim,
    node: string,
  ): Promise<void> {
    const claim = this.#claims.get(key);
    if (!claim || claim.metadata.uid !== metadata.uid) return;
    const { annotations = {} } = claim.metadata;
    const full = new Set([...(annotations[NODES_WITHOUT_ROOM]?.split(",") ?? []), node]);
    this.#avoidedUntilMs.set(key, this.#context.clock.monotonicMs() + AVOIDED_MS);
    this.#claimQueue.addAfter(key, AVOIDED_MS);
    const changes = { [SELECTED_NODE]: null, [NODES_WITHOUT_ROOM]: [...full].join(",") };
    await patchIfUnchanged(this.#context.client, CLAIMS, claim, {
      metadata: { annotations: changes },
    });
  }

  /** Nodes without room may be tried again after some time, or after a restart of this controller. */
  async #resetFullNodes(key: string): Promise<void> {
    const claim = this.#claims.get(key);
    const restMs = (this.#avoidedUntilMs.get(key) ?? 0) - this.#context.clock.monotonicMs();
    if (claim && restMs > 0) return this.#claimQueue.addAfter(key, restMs);
    this.#avoidedUntilMs.delete(key);
    if (claim?.metadata.annotations?.[NODES_WITHOUT_ROOM] === undefined) return;
    const annotations = { [NODES_WITHOUT_ROOM]: null };
    await patchIfUnchanged(this.#context.client, CLAIMS, claim, { metadata: { annotations } });
  }

  #recordFailure({ claim, storageClass }: Omit<ProvisionInput, "content">, why: string): void {
    const { metadata } = storageClass;
    const about = referenceTo(CLAIMS, claim);
    const message = `failed to provision volume with StorageClass "${metadata.name}": ${why}`;
    this.#events.record({ about, type: "Warning", reason: "ProvisioningFailed", message });
  }
}

/** Key of the source claim that this claim clones. */
function cloneSourceKey({ metadata, spec }: PersistentVolumeClaim): string | undefined {
  const { kind, apiGroup = "", name = "" } = spec?.dataSource ?? {};
  const isClaim = kind === CLAIMS.kind && apiGroup === CLAIMS.group;
  return isClaim ? keyText({ namespace: metadata.namespace, name }) : undefined;
}
