/**
 * Lets storage drivers create and delete the snapshots of VolumeSnapshotContents if the driver is
 * installed without its own sidecar (kubernetes-csi/external-snapshotter pkg/sidecar-controller).
 * The volume snapshot controller creates the contents.
 *
 * The controller annotates a content before it calls the driver. While the annotation exists, the
 * driver may still create the snapshot, and the content is kept until the result is known.
 */
import {
  PERSISTENT_VOLUMES,
  type Stored,
  VOLUME_SNAPSHOT_CLASSES as CLASSES,
  VOLUME_SNAPSHOT_CONTENTS as CONTENTS,
} from "@sagong/api";
import type { PersistentVolume, SecretReference } from "@sagong/api/gen/core-v1";
import {
  ControllerCapability,
  ControllerService,
  CreateSnapshotRequest,
  ListSnapshotsRequest,
  Snapshot,
} from "@sagong/api/gen/grpc/csi";
import type {
  VolumeSnapshotContent,
  VolumeSnapshotContentStatus,
} from "@sagong/api/gen/snapshot-v1";
import {
  BEING_CREATED,
  BEING_DELETED,
  CONTENT_PROTECTION,
  entriesOf,
  isAccessibleFromNode,
  MANAGED_BY,
  SECRET_NAME,
  SECRET_NAMESPACE,
} from "@sagong/api/types";
import {
  type ControllerContext,
  type EventRecorder,
  isBeingDeleted,
  ObjectController,
  patchIfUnchanged,
  referenceTo,
  writeStatus,
} from "@sagong/client/controller";
import type { IndexDefinition } from "@sagong/client/informer";
import { DriverAccess, type FoundDriver } from "../csi-drivers/driver-access.ts";
import { DriverError, type StorageDrivers } from "../csi-drivers/storage-drivers.ts";

const BY_HANDLE: IndexDefinition<PersistentVolume> = {
  keysOf: ({ spec }) => (spec?.csi ? [`${spec.csi.driver} ${spec.csi.volumeHandle}`] : []),
};
/** Delay before retrying a refused call, and before checking an unfinished snapshot again. */
const RETRY_MS = 10_000;
const UNREADY_MS = 2_000;
const NS_PER_SECOND = 1e9;
const NS_PER_MS = 1e6;
const PREFIX = "csi.storage.k8s.io/";
const MERGE = { type: "merge" } as const;

export class CsiSnapshotter extends ObjectController<VolumeSnapshotContent> {
  readonly name: string = "csi-snapshotter";
  readonly #events: EventRecorder;
  readonly #drivers: DriverAccess;
  readonly #classes;
  readonly #volumes;

  constructor(shared: ControllerContext, events: EventRecorder, calls: StorageDrivers) {
    const context = shared.as("storage-driver-controller");
    super(context, context.informer(CONTENTS), "csi_snapshots");
    this.#events = events;
    this.#drivers = new DriverAccess(context, calls);
    this.#classes = context.informer(CLASSES);
    this.#volumes = context.informer(PERSISTENT_VOLUMES);
  }

  override start(): void {
    super.start();
    this.#drivers.onChange(() => this.enqueueAll());
  }

  protected async reconcileObject(
    content: Stored<VolumeSnapshotContent>,
    name: string,
  ): Promise<void> {
    if (!this.#drivers.isManagedDriver(content.spec.driver)) return;
    const { annotations = {} } = content.metadata;
    if (isBeingDeleted(content)) {
      const isUnbound = content.spec.source.snapshotHandle && !content.spec.volumeSnapshotRef.uid;
      const isAllowed = !annotations[BEING_CREATED] && annotations[BEING_DELETED];
      if (isUnbound || isAllowed) await this.#remove(content);
      return;
    }
    if (content.status?.readyToUse) {
      if (annotations[BEING_CREATED]) await this.#patchMetadata(content, { [BEING_CREATED]: null });
      return;
    }
    const isTaken = content.spec.source.volumeHandle !== undefined;
    try {
      const snapshot = isTaken ? await this.#createSnapshot(content) : await this.#find(content);
      const wanted = this.#statusOf(content, snapshot);
      await writeStatus(this.context.client, CONTENTS, { object: content, wanted });
      if (isTaken) await this.#patchMetadata(content, { [BEING_CREATED]: null });
      if (!snapshot.readyToUse) this.queue.addAfter(name, UNREADY_MS);
    } catch (error) {
      if (!(error instanceof DriverError)) throw error;
      const failure = isTaken ? NOT_TAKEN : NOT_FOUND;
      await this.#recordFailure(content, failure, error);
      this.queue.addAfter(name, RETRY_MS);
    }
  }

  /** Lets the driver create the snapshot. Rejects with `DriverError`. */
  async #createSnapshot(content: VolumeSnapshotContent): Promise<Snapshot> {
    const { driver: name, source, volumeSnapshotRef, volumeSnapshotClassName } = content.spec;
    const sourceVolumeId = source.volumeHandle ?? "";
    const parameters = this.#classes.get(volumeSnapshotClassName ?? "")?.parameters ?? {};
    const [volume] = this.#volumes.index(BY_HANDLE).get(`${name} ${sourceVolumeId}`);
    const driver = await this.#drivers.find(
      name,
      (node) => !volume || isAccessibleFromNode(volume, node),
    );
    if (!driver.capabilities.has(ControllerCapability.CREATE_DELETE_SNAPSHOT))
      throw new DriverError(
        `CSI driver ${name} does not support snapshots: controller CREATE_DELETE_SNAPSHOT capability is not reported`,
      );
    const request = CreateSnapshotRequest.create({
      sourceVolumeId,
      name: `snapshot-${volumeSnapshotRef.uid}`,
      secrets: await this.#drivers.secret(secretOf(content)),
      parameters: entriesOf(parameters).filter(({ key }) => !key.startsWith(PREFIX)),
    });
    const isLocal = volume?.spec?.nodeAffinity !== undefined;
    const labels = isLocal ? { [MANAGED_BY]: driver.node.metadata.name } : undefined;
    await this.#patchMetadata(content, { [BEING_CREATED]: "yes" }, labels);
    try {
      const { createSnapshot } = ControllerService.methods;
      const { snapshot } = await this.#drivers.call(driver, createSnapshot, request);
      if (snapshot) return snapshot;
      throw new DriverError("the driver's answer to CreateSnapshot has no snapshot");
    } catch (error) {
      if (!(error instanceof DriverError)) throw error;
      if (error.isFinal) await this.#patchMetadata(content, { [BEING_CREATED]: null });
      const why = `failed to take snapshot of the volume ${sourceVolumeId}: ${JSON.stringify(error.message)}`;
      throw new DriverError(why, error.code);
    }
  }

  /**
   * Finds a snapshot that already exists in the driver. If the driver cannot list snapshots, the
   * snapshot is assumed to exist.
   */
  async #find(content: VolumeSnapshotContent): Promise<Snapshot> {
    const snapshotId = content.spec.source.snapshotHandle ?? "";
    const driver = await this.#driverOf(content);
    if (!driver.capabilities.has(ControllerCapability.LIST_SNAPSHOTS))
      return Snapshot.create({ snapshotId, readyToUse: true });
    const secrets = await this.#drivers.secret(secretOf(content));
    const request = ListSnapshotsRequest.create({ snapshotId, secrets });
    const { listSnapshots } = ControllerService.methods;
    const { entries } = await this.#drivers.call(driver, listSnapshots, request);
    const found = entries.find(({ snapshot }) => snapshot?.snapshotId === snapshotId)?.snapshot;
    if (found) return found;
    throw new DriverError(`can not find snapshot for snapshotID ${snapshotId}`);
  }

  #statusOf(
    { status = {} }: VolumeSnapshotContent,
    { snapshotId, sizeBytes, readyToUse, creationTime }: Snapshot,
  ): VolumeSnapshotContentStatus {
    const { seconds, nanos } = creationTime ?? { seconds: 0, nanos: 0 };
    const madeNs = seconds * NS_PER_SECOND + nanos || this.context.clock.wallMs() * NS_PER_MS;
    return {
      ...status,
      readyToUse,
      snapshotHandle: status.snapshotHandle ?? snapshotId,
      creationTime: status.creationTime ?? madeNs,
      restoreSize: status.restoreSize ?? (sizeBytes > 0 ? sizeBytes : undefined),
      error: undefined,
    };
  }

  async #recordFailure(
    content: Stored<VolumeSnapshotContent>,
    { reason, what }: typeof NOT_TAKEN,
    error: DriverError,
  ): Promise<void> {
    const message = `${what}: ${error.message}`;
    if (content.status?.error?.message === message) return;
    const wanted = {
      ...content.status,
      readyToUse: false,
      error: { time: this.context.nowText(), message },
    };
    await writeStatus(this.context.client, CONTENTS, { object: content, wanted });
    this.#recordEvent(content, reason, message);
  }

  async #remove(content: Stored<VolumeSnapshotContent>): Promise<void> {
    const { deletionPolicy } = content.spec;
    const { name, finalizers = [] } = content.metadata;
    if (!finalizers.includes(CONTENT_PROTECTION)) return;
    const { snapshotHandle: snapshotId } = content.status ?? {};
    try {
      if (deletionPolicy === "Delete" && snapshotId !== undefined) {
        const driver = await this.#driverOf(content);
        const secrets = await this.#drivers.secret(secretOf(content));
        const { deleteSnapshot } = ControllerService.methods;
        await this.#drivers.call(driver, deleteSnapshot, { snapshotId, secrets });
      }
    } catch (error) {
      if (!(error instanceof DriverError)) throw error;
      this.#recordEvent(
        content,
        "SnapshotDeleteError",
        `Failed to delete snapshot: ${error.message}`,
      );
      return this.queue.addAfter(name, RETRY_MS);
    }
    const left = finalizers.filter((one) => one !== CONTENT_PROTECTION);
    await patchIfUnchanged(this.context.client, CONTENTS, content, {
      metadata: { finalizers: left },
    });
  }

  /** Finds the driver. If the snapshot is local to one node, uses the driver on that node. */
  #driverOf({ metadata, spec }: VolumeSnapshotContent): Promise<FoundDriver> {
    const place = metadata.labels?.[MANAGED_BY];
    return this.#drivers.find(spec.driver, (node) => !place || node.metadata.name === place);
  }

  async #patchMetadata(
    { metadata: { name = "", uid } }: VolumeSnapshotContent,
    annotations: Readonly<Record<string, string | null>>,
    labels?: object,
  ): Promise<void> {
    const patch = { metadata: { uid, annotations, ...(labels ? { labels } : {}) } };
    await this.context.client.patch(CONTENTS, { name }, patch, MERGE);
  }

  #recordEvent(content: VolumeSnapshotContent, reason: string, message: string): void {
    this.#events.record({
      about: referenceTo(CONTENTS, content),
      type: "Warning",
      reason,
      message,
    });
  }
}

const NOT_TAKEN = { reason: "SnapshotCreationFailed", what: "Failed to create snapshot" };
const NOT_FOUND = {
  reason: "SnapshotContentCheckandUpdateFailed",
  what: "Failed to check and update snapshot content",
};

function secretOf({ metadata: { annotations = {} } }: VolumeSnapshotContent): SecretReference {
  return { name: annotations[SECRET_NAME], namespace: annotations[SECRET_NAMESPACE] };
}
