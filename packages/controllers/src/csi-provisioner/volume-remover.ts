/**
 * Calls storage drivers to delete the data of released volumes. The PersistentVolume is removed
 * after the driver has deleted its data.
 */
import { PERSISTENT_VOLUMES as VOLUMES, VOLUME_ATTACHMENTS } from "@sagong/api";
import type { PersistentVolume } from "@sagong/api/gen/core-v1";
import { ControllerService } from "@sagong/api/gen/grpc/csi";
import type { VolumeAttachment } from "@sagong/api/gen/storage-v1";
import { isAccessibleFromNode, PROVISIONED_BY } from "@sagong/api/types";
import {
  type ControllerContext,
  type EventRecorder,
  isBeingDeleted,
  patchIfUnchanged,
  QueueController,
  referenceTo,
} from "@sagong/client/controller";
import type { IndexDefinition } from "@sagong/client/informer";
import type { DriverAccess } from "../csi-drivers/driver-access.ts";
import { DriverError } from "../csi-drivers/storage-drivers.ts";
import { REMOVAL, REMOVAL_SECRET } from "./volume-request.ts";

const BY_VOLUME: IndexDefinition<VolumeAttachment> = {
  keysOf: ({ spec }) => [spec.source.persistentVolumeName ?? ""],
};
const RETRY_MS = 10_000;

export class VolumeRemover extends QueueController {
  readonly name: string = "csi-volume-remover";
  readonly #events: EventRecorder;
  readonly #drivers: DriverAccess;
  readonly #volumes;
  readonly #attachments;

  constructor(context: ControllerContext, events: EventRecorder, drivers: DriverAccess) {
    super(context, "csi_volumes");
    this.#events = events;
    this.#drivers = drivers;
    this.#volumes = context.informer(VOLUMES);
    this.#attachments = context.informer(VOLUME_ATTACHMENTS);
  }

  start(): void {
    this.#volumes.onChange((now) => {
      if (now) this.queue.add(now.metadata.name);
    });
    this.#attachments.onChange((now, before) => {
      if (!now && before) this.queue.add(before.spec.source.persistentVolumeName ?? "");
    });
    this.#drivers.onChange(() => {
      for (const { metadata } of this.#volumes.list()) this.queue.add(metadata.name);
    });
  }

  /**
   * Removes a released volume in three steps. First deletes the object, which its finalizer keeps
   * in place. Then asks the driver to delete the data. Finally removes the finalizer.
   */
  protected async reconcile(name: string): Promise<void> {
    const volume = this.#volumes.get(name);
    const { csi, persistentVolumeReclaimPolicy: policy } = volume?.spec ?? {};
    const { annotations = {}, finalizers = [], uid } = volume?.metadata ?? {};
    if (!volume || !csi || !finalizers.includes(REMOVAL)) return;
    if (annotations[PROVISIONED_BY] !== csi.driver || !this.#drivers.isManagedDriver(csi.driver))
      return;
    const { client } = this.context;
    const { phase } = volume.status ?? {};
    if (!isBeingDeleted(volume)) {
      if (policy === "Delete" && phase === "Released")
        await client.delete(VOLUMES, { name }, { preconditions: { uid } });
      return; // The new version triggers the next run.
    }
    // The informer also reports deleted attachments, so the volume is checked again.
    if (phase === "Bound" || this.#attachments.index(BY_VOLUME).get(name).length > 0) return;
    try {
      if (policy === "Delete") await this.#removeData(volume, csi);
    } catch (error) {
      if (!(error instanceof DriverError)) throw error;
      const about = referenceTo(VOLUMES, volume);
      const { message } = error;
      this.#events.record({ about, type: "Warning", reason: "VolumeFailedDelete", message });
      return this.queue.addAfter(name, RETRY_MS);
    }
    const left = finalizers.filter((one) => one !== REMOVAL);
    await patchIfUnchanged(client, VOLUMES, volume, { metadata: { finalizers: left } });
  }

  /** Lets the driver delete the volume's data. Rejects with `DriverError`. */
  async #removeData(
    volume: PersistentVolume,
    {
      driver: name,
      volumeHandle: volumeId,
    }: { readonly driver: string; readonly volumeHandle: string },
  ): Promise<void> {
    const { annotations = {} } = volume.metadata;
    const driver = await this.#drivers.find(name, (node) => isAccessibleFromNode(volume, node));
    const secrets = await this.#drivers.secret({
      name: annotations[REMOVAL_SECRET.name],
      namespace: annotations[REMOVAL_SECRET.namespace],
    });
    await this.#drivers.call(driver, ControllerService.methods.deleteVolume, { volumeId, secrets });
  }
}
