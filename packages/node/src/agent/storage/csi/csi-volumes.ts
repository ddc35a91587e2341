/**
 * Volumes of storage drivers for the pods of this node. A volume is attached (the agent waits for
 * this), staged once per node, published for each pod, expanded, and released when the pod has
 * ended (pkg/volume/csi).
 *
 *   VolumeAttachment ▶ NodeStageVolume ▶ NodePublishVolume ▶ … ▶ NodeUnpublishVolume ▶ NodeUnstageVolume
 *
 * CV1 every driver that may have mounted a volume is told to unmount it, whatever fails in between.
 * CV2 the Node's status lists a volume as in use from before its staging until after its unstaging,
 * so that it is not detached in between.
 */
import { createHash } from "node:crypto";
import { lstatSync, mkdirSync, readlinkSync, rmdirSync, unlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import {
  CSI_DRIVERS,
  ifFound,
  ignoreApiError,
  NODES,
  SECRETS,
  VOLUME_ATTACHMENTS,
} from "@sagong/api";
import type { Pod, SecretReference } from "@sagong/api/gen/core-v1";
import { type Entry, NodeCapability, NodeService, UsageUnit } from "@sagong/api/gen/grpc/csi";
import type { CSIDriver, VolumeAttachment } from "@sagong/api/gen/storage-v1";
import {
  capabilityOf,
  volumeContextOf,
  type CsiVolume,
  entriesOf,
  needsGroupChange,
} from "@sagong/api/types";
import { type Clock, delay, KeyMutex } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import {
  attachmentName,
  isAttachable,
  uniqueVolumeName as recordKey,
} from "@sagong/client/controller";
import { applyFsGroup } from "../../pod/volumes/fs-group.ts";
import { type PublishRequest, VolumeError } from "../../pod/volumes/volume-context.ts";
import { isMounted } from "../../runtime/mounts.ts";
import type { ClaimUsage } from "../../stats/claim-usage.ts";
import type { CsiDriver } from "./csi-driver.ts";
import type { CsiDrivers } from "./csi-drivers.ts";
import { type CsiRecord, CsiRecords } from "./csi-records.ts";

export interface CsiVolumesDependencies {
  readonly client: ObjectClient;
  readonly clock: Clock;
  readonly nodeName: string;
  readonly drivers: CsiDrivers;
  readonly signal: AbortSignal;
}

/** Maximum wait for an attachment. After that, an error is reported and the volume is tried again. */
const ATTACH_MS = 10_000;
const POLL_MS = 200;

export class CsiVolumes {
  readonly #dataDir: string;
  readonly #dependencies: CsiVolumesDependencies;
  readonly #records: CsiRecords;
  readonly #mutex = new KeyMutex();
  /**
   * Mount paths that this agent has published. After a restart, drivers are called again, which is
   * harmless.
   */
  readonly #published = new Set<string>();

  constructor(dataDir: string, dependencies: CsiVolumesDependencies) {
    this.#dataDir = dataDir;
    this.#dependencies = dependencies;
    this.#records = new CsiRecords(join(dataDir, "csi-volumes.json"));
  }

  /** Mounts a volume for a pod and returns the path. Rejects with `VolumeError`. */
  async publish(request: PublishRequest): Promise<string> {
    const { volume, podDir } = request;
    // Same path as in the kubelet: some drivers read the pod's uid from it.
    const place = join(podDir, "volumes", "kubernetes.io~csi", volume.name);
    const target = join(place, "mount");
    const { client, signal, drivers } = this.#dependencies;
    const described = await ifFound(client.get(CSI_DRIVERS, { name: volume.driver }, { signal }));
    if (this.#published.has(target) && !described?.spec.requiresRepublish) return target;
    const mode = volume.isInline ? "Ephemeral" : "Persistent";
    const modes = described?.spec.volumeLifecycleModes ?? [mode];
    if (!modes.includes(mode))
      throw new VolumeError(
        `volume mode "${mode}" not supported by driver ${volume.driver} (only supports ${JSON.stringify(modes)})`,
      );
    const driver = drivers.get(volume.driver);
    await this.#mutex.run(recordKey(volume), () =>
      this.#publish({ ...request, target, driver, described }),
    );
    this.#published.add(target);
    return target;
  }

  holdsResourcesOf({ metadata: { uid = "" } }: Pod): boolean {
    return this.#records.list().some(([, { targets }]) => uid in targets);
  }

  /**
   * Releases the volumes of a pod that has ended. Rejects if the call to a driver must be retried.
   */
  async release(podUid: string): Promise<void> {
    for (const [key, { targets }] of this.#records.list()) {
      if (podUid in targets) await this.#mutex.run(key, () => this.#release(key, podUid));
    }
  }

  /** Releases the volumes of pods that are no longer on this node. */
  async releaseOthers(uids: ReadonlySet<string>): Promise<void> {
    const holders = this.#records.list().flatMap(([, { targets }]) => Object.keys(targets));
    for (const uid of new Set(holders)) if (!uids.has(uid)) await this.release(uid);
  }

  /**
   * Returns the usage of a volume. `link` is a symbolic link to the mount path. Returns undefined
   * if the volume belongs to no driver or the driver does not report usage.
   */
  async usageOf(link: string): Promise<ClaimUsage | undefined> {
    const target = readlinkSync(link);
    const found = this.#records
      .list()
      .find(([, { targets }]) => Object.values(targets).some((paths) => paths.includes(target)));
    if (!found) return undefined;
    const [, { driver: name, handle: volumeId, stagingPath = "" }] = found;
    const driver = this.#dependencies.drivers.get(name);
    if (!(await driver.hasCapability(NodeCapability.GET_VOLUME_STATS))) return undefined;
    const { usage } = await driver.call(NodeService.methods.nodeGetVolumeStats, {
      volumeId,
      volumePath: target,
      stagingTargetPath: stagingPath,
    });
    const none = { available: 0, total: 0, used: 0 };
    const bytes = usage.find(({ unit }) => unit === UsageUnit.BYTES) ?? none;
    const inodes = usage.find(({ unit }) => unit === UsageUnit.INODES) ?? none;
    return {
      availableBytes: bytes.available,
      capacityBytes: bytes.total,
      usedBytes: bytes.used,
      inodes: inodes.total,
      inodesFree: inodes.available,
      inodesUsed: inodes.used,
    };
  }

  /**
   * Expands a persistent volume on the node. Resolves with false if the driver needs no node-side
   * expansion.
   */
  async expand(volume: CsiVolume, target: string, requiredBytes: number): Promise<boolean> {
    const driver = this.#dependencies.drivers.get(volume.driver);
    if (!(await driver.hasCapability(NodeCapability.EXPAND_VOLUME))) return false;
    await driver.call(NodeService.methods.nodeExpandVolume, {
      volumeId: volume.handle,
      volumePath: target,
      stagingTargetPath: this.#records.get(recordKey(volume))?.stagingPath ?? "",
      capacityRange: { requiredBytes, limitBytes: 0 },
      volumeCapability: capabilityOf(volume, { isExact: await this.#supportsMultiWriter(driver) }),
      secrets: await this.#secretsOf(volume.secrets.expand),
    });
    return true;
  }

  async #publish(
    request: PublishRequest & {
      readonly target: string;
      readonly driver: CsiDriver;
      readonly described: CSIDriver | undefined;
    },
  ): Promise<void> {
    const { pod, volume, target, driver, described, isReadOnly, group } = request;
    const { uid } = pod.metadata;
    const isAttached = !volume.isInline && isAttachable(described);
    const publishContext = isAttached ? entriesOf(await this.#awaitAttachment(volume)) : [];
    const isStaged =
      !volume.isInline && (await driver.hasCapability(NodeCapability.STAGE_UNSTAGE_VOLUME));
    const stagingPath = isStaged ? this.#stagingPath(volume) : undefined;
    const takesGroup = await driver.hasCapability(NodeCapability.VOLUME_MOUNT_GROUP);
    const volumeCapability = capabilityOf(volume, {
      isExact: await this.#supportsMultiWriter(driver),
      group: takesGroup ? group?.group : undefined,
    });
    const key = recordKey(volume);
    const known = this.#records.get(key)?.targets ?? {};
    const targets = { ...known, [uid]: [...new Set([...(known[uid] ?? []), target])] };
    this.#records.set(key, { ...volumeId(volume), stagingPath, targets });
    if (isAttached) await this.#reportVolumesInUse();
    const common = {
      volumeId: volume.handle,
      publishContext,
      stagingTargetPath: stagingPath ?? "",
      volumeCapability,
      volumeContext: entriesOf(volume.attributes),
    };
    const { nodeStageVolume, nodePublishVolume } = NodeService.methods;
    if (stagingPath !== undefined) {
      mkdirSync(stagingPath, { recursive: true, mode: 0o750 });
      const secrets = await this.#secretsOf(volume.secrets.stage);
      await driver.call(nodeStageVolume, { ...common, secrets });
    }
    mkdirSync(dirname(target), { recursive: true });
    await driver.call(nodePublishVolume, {
      ...common,
      targetPath: target,
      readonly: isReadOnly || volume.isReadOnly,
      volumeContext: entriesOf(volumeContextOf(volume, pod, described)),
      secrets: await this.#secretsOf(volume.secrets.publish),
    });
    if (group && !takesGroup && !isReadOnly && needsGroupChange(volume, described))
      applyFsGroup(target, { ...group, isReadOnly: false });
  }

  async #release(key: string, podUid: string): Promise<void> {
    const record = this.#records.get(key);
    if (!record) return;
    const { handle: volumeId, stagingPath } = record;
    const driver = this.#dependencies.drivers.get(record.driver);
    const { nodeUnpublishVolume, nodeUnstageVolume } = NodeService.methods;
    for (const targetPath of record.targets[podUid] ?? []) {
      this.#published.delete(targetPath);
      await driver.call(nodeUnpublishVolume, { volumeId, targetPath });
      removeEmptyMountPoint(targetPath);
    }
    const others = Object.entries(record.targets).filter(([uid]) => uid !== podUid);
    if (others.length > 0)
      return this.#records.set(key, { ...record, targets: Object.fromEntries(others) });
    if (stagingPath !== undefined) {
      await driver.call(nodeUnstageVolume, { volumeId, stagingTargetPath: stagingPath });
      removeEmptyMountPoint(stagingPath);
    }
    this.#records.delete(key);
    await this.#reportVolumesInUse();
  }

  /**
   * Waits until the volume is attached and returns the metadata of the attachment. Rejects with
   * `VolumeError` on a timeout.
   */
  async #awaitAttachment(volume: CsiVolume): Promise<VolumeAttachmentMetadata> {
    const { client, clock, nodeName, signal } = this.#dependencies;
    const name = attachmentName(volume, nodeName);
    const endMs = clock.monotonicMs() + ATTACH_MS;
    for (;;) {
      const request = client.get(VOLUME_ATTACHMENTS, { name }, { signal });
      // A missing attachment results in Forbidden, because the API server cannot tell yet that
      // the attachment belongs to this node.
      const found = await ignoreApiError(request, "NotFound", "Forbidden");
      if (found?.status?.attached) return found.status.attachmentMetadata;
      const why = found?.status?.attachError?.message;
      if (why !== undefined) throw new VolumeError(`attachment failed: ${why}`);
      if (clock.monotonicMs() >= endMs)
        throw new VolumeError(
          `waiting for the volume attachment: ${volume.driver} has not attached it to ${nodeName} yet`,
        );
      await delay(clock, POLL_MS, signal);
    }
  }

  /**
   * Publishes the list of volumes in use. The list is short and always complete, so repeated writes
   * are harmless.
   */
  async #reportVolumesInUse(): Promise<void> {
    const { client, nodeName: name, signal } = this.#dependencies;
    const volumesInUse = this.#records.list().map(([key]) => key);
    const options = { type: "merge", subresource: "status", signal } as const;
    await client.patch(NODES, { name }, { status: { volumesInUse } }, options);
  }

  async #secretsOf(reference: SecretReference | undefined): Promise<readonly Entry[]> {
    if (!reference?.name) return [];
    const { name, namespace } = reference;
    const { client, signal } = this.#dependencies;
    const secret = await ifFound(client.get(SECRETS, { name, namespace }, { signal }));
    if (!secret) throw new VolumeError(`secret "${name}" not found`);
    return Object.entries(secret.data ?? {}).map(([key, text]) => ({
      key,
      value: Buffer.from(text, "base64").toString(),
    }));
  }

  #supportsMultiWriter(driver: CsiDriver): Promise<boolean> {
    return driver.hasCapability(NodeCapability.SINGLE_NODE_MULTI_WRITER);
  }

  #stagingPath({ driver, handle }: CsiVolume): string {
    const folder = createHash("sha256").update(handle).digest("hex");
    return join(this.#dataDir, "plugins/kubernetes.io/csi", driver, folder, "globalmount");
  }
}

type VolumeAttachmentMetadata = NonNullable<VolumeAttachment["status"]>["attachmentMetadata"];

function volumeId({ driver, handle }: CsiVolume): Pick<CsiRecord, "driver" | "handle"> {
  return { driver, handle };
}

/** Removes a mount point that the driver has left behind. Never removes any content. */
function removeEmptyMountPoint(path: string): void {
  if (isMounted(path)) throw new VolumeError(`${path} is still mounted`);
  const stats = lstatSync(path, { throwIfNoEntry: false });
  if (stats?.isDirectory()) rmdirSync(path);
  else if (stats?.size === 0) unlinkSync(path); // Mount point of a block volume.
}
