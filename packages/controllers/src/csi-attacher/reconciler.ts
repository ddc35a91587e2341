/**
 * Calls storage drivers to attach and detach volumes, for drivers installed without their own
 * sidecar (kubernetes-csi/external-attacher). The attach-detach controller creates the
 * VolumeAttachments that say which node needs which volume.
 *
 * A1 The attachment records the volume and node IDs before the driver is called. Its finalizer is
 *    removed after the driver has detached the volume, even if the node and the volume are gone by
 *    then.
 */
import { PERSISTENT_VOLUMES, type Stored, VOLUME_ATTACHMENTS as ATTACHMENTS } from "@sagong/api";
import { ControllerCapability, ControllerService } from "@sagong/api/gen/grpc/csi";
import type { VolumeAttachment, VolumeAttachmentStatus } from "@sagong/api/gen/storage-v1";
import { capabilityOf, csiVolumeOf, entriesOf } from "@sagong/api/types";
import {
  type ControllerContext,
  isBeingDeleted,
  patchIfUnchanged,
  QueueController,
  writeStatus,
} from "@sagong/client/controller";
import { DriverAccess } from "../csi-drivers/driver-access.ts";
import { DriverError, type StorageDrivers } from "../csi-drivers/storage-drivers.ts";

/** Annotations of a VolumeAttachment. The first one is also used by external-attacher. */
const NODE_ID = "csi.alpha.kubernetes.io/node-id";
const VOLUME_ID = "sagong.dev/volume-id";
const RETRY_MS = 10_000;

export class CsiAttacher extends QueueController {
  readonly name: string = "csi-attacher";
  readonly #drivers: DriverAccess;
  readonly #attachments;
  readonly #volumes;

  constructor(shared: ControllerContext, calls: StorageDrivers) {
    const context = shared.as("storage-driver-controller");
    super(context, "csi_attachments");
    this.#drivers = new DriverAccess(context, calls);
    this.#attachments = context.informer(ATTACHMENTS);
    this.#volumes = context.informer(PERSISTENT_VOLUMES);
  }

  start(): void {
    this.#attachments.onChange((now, before) => {
      if (!now) return;
      const isSame = isBeingDeleted(now) === (before && isBeingDeleted(before));
      // Writing a failure to the status must not trigger an immediate retry.
      if (!isSame || now.status?.attached !== before?.status?.attached)
        this.queue.add(now.metadata.name);
    });
    this.#drivers.onChange(() => {
      for (const { metadata } of this.#attachments.list()) this.queue.add(metadata.name);
    });
  }

  protected async reconcile(name: string): Promise<void> {
    const attachment = this.#attachments.get(name);
    if (!attachment || !this.#drivers.isManagedDriver(attachment.spec.attacher)) return;
    const isOver = isBeingDeleted(attachment);
    if (isOver ? !hasAttacherFinalizer(attachment) : attachment.status?.attached) return;
    try {
      if (isOver) await this.#detach(attachment);
      else await this.#updateStatus(attachment, await this.#attach(attachment));
    } catch (error) {
      if (!(error instanceof DriverError)) throw error;
      await this.#recordFailure(attachment, error.message);
      this.queue.addAfter(name, RETRY_MS);
    }
  }

  /** Attaches the volume. Rejects with `DriverError`. */
  async #attach(attachment: VolumeAttachment): Promise<VolumeAttachmentStatus> {
    const { attacher, nodeName, source } = attachment.spec;
    const volume = this.#volumes.get(source.persistentVolumeName ?? "");
    const asked = volume && csiVolumeOf(volume);
    if (!asked)
      throw new DriverError(
        `volume ${source.persistentVolumeName} does not belong to a CSI driver`,
      );
    const driver = await this.#drivers.find(attacher, ({ metadata }) => metadata.name === nodeName);
    const { PUBLISH_UNPUBLISH_VOLUME, PUBLISH_READONLY } = ControllerCapability;
    if (!driver.capabilities.has(PUBLISH_UNPUBLISH_VOLUME)) return { attached: true };
    const nodeId = this.#drivers.nodeIdOf(attacher, nodeName);
    if (nodeId === undefined)
      throw new DriverError(`CSI driver ${attacher} is not registered at node ${nodeName}`);
    const secrets = await this.#drivers.secret(volume.spec?.csi?.controllerPublishSecretRef);
    await this.#addFinalizer(attachment, { [NODE_ID]: nodeId, [VOLUME_ID]: asked.handle });
    const { publishContext } = await this.#drivers.call(
      driver,
      ControllerService.methods.controllerPublishVolume,
      {
        volumeId: asked.handle,
        nodeId,
        volumeCapability: capabilityOf(asked, { isExact: false }),
        readonly: asked.isReadOnly && driver.capabilities.has(PUBLISH_READONLY),
        secrets,
        volumeContext: entriesOf(asked.attributes),
      },
    );
    const attachmentMetadata = Object.fromEntries(
      publishContext.map(({ key, value }) => [key, value]),
    );
    return { attached: true, attachmentMetadata };
  }

  /** Detaches the volume. Rejects with `DriverError`. */
  async #detach(attachment: VolumeAttachment): Promise<void> {
    const { attacher, nodeName, source } = attachment.spec;
    const { annotations = {}, finalizers = [] } = attachment.metadata;
    const volume = this.#volumes.get(source.persistentVolumeName ?? "");
    const driver = await this.#drivers.find(attacher, ({ metadata }) => metadata.name === nodeName);
    await this.#drivers.call(driver, ControllerService.methods.controllerUnpublishVolume, {
      volumeId: annotations[VOLUME_ID] ?? "",
      nodeId: annotations[NODE_ID] ?? "",
      secrets: await this.#drivers.secret(volume?.spec?.csi?.controllerPublishSecretRef),
    });
    const left = finalizers.filter((one) => one !== finalizerOf(attachment));
    const metadata = { finalizers: left };
    await patchIfUnchanged(this.context.client, ATTACHMENTS, attachment, { metadata });
  }

  async #addFinalizer(
    attachment: VolumeAttachment,
    annotations: Readonly<Record<string, string>>,
  ): Promise<void> {
    if (hasAttacherFinalizer(attachment)) return;
    const { finalizers = [] } = attachment.metadata;
    const metadata = { annotations, finalizers: [...finalizers, finalizerOf(attachment)] };
    await patchIfUnchanged(this.context.client, ATTACHMENTS, attachment, { metadata });
  }

  async #recordFailure(attachment: Stored<VolumeAttachment>, message: string): Promise<void> {
    const field = isBeingDeleted(attachment) ? "detachError" : "attachError";
    const { status = { attached: false } } = attachment;
    if (status[field]?.message === message) return;
    const failure = { time: this.context.nowText(), message };
    await this.#updateStatus(attachment, { ...status, [field]: failure });
  }

  async #updateStatus(
    attachment: Stored<VolumeAttachment>,
    wanted: VolumeAttachmentStatus,
  ): Promise<void> {
    await writeStatus(this.context.client, ATTACHMENTS, { object: attachment, wanted });
  }
}

function hasAttacherFinalizer(attachment: VolumeAttachment): boolean {
  return attachment.metadata.finalizers?.includes(finalizerOf(attachment)) ?? false;
}

/** The finalizer that external-attacher uses, so that external-attacher can take over. */
function finalizerOf({ spec }: VolumeAttachment): string {
  const driver = spec.attacher.replaceAll(/[^a-zA-Z0-9-]/g, "-");
  return `external-attacher/${driver}${driver.endsWith("-") ? "X" : ""}`;
}
