/**
 * Persistent storage of pods on this node: folders that the node creates, local block devices, and
 * volumes of storage drivers. File systems are expanded here.
 */
import { join } from "node:path";
import {
  ifFound,
  type ObjectKey,
  PERSISTENT_VOLUME_CLAIMS as CLAIMS,
  PERSISTENT_VOLUMES,
  PODS,
} from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { toWholeUnits } from "@sagong/api/meta";
import { withoutResizeStatus } from "@sagong/api/types";
import type { Clock, Logger, Random } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import { type EventRecorder, referenceTo, writeStatus } from "@sagong/client/controller";
import type { ImageAccess } from "../pod/images/image-access.ts";
import {
  type DeviceRequest,
  type PublishRequest,
  VolumeError,
} from "../pod/volumes/volume-context.ts";
import type { ClaimUsage } from "../stats/claim-usage.ts";
import { CsiDrivers } from "./csi/csi-drivers.ts";
import { CsiVolumes } from "./csi/csi-volumes.ts";
import { ImageVolumes, type ImageVolumesDependencies } from "./image-volumes.ts";
import { LocalDevices } from "./local-devices.ts";
import { LocalProvisioner } from "./local-provisioner.ts";

export interface NodeStorageDependencies {
  readonly client: ObjectClient;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly events: EventRecorder;
  readonly imageAccess: ImageAccess;
}

export class NodeStorage {
  /** The registered storage drivers. */
  readonly drivers: CsiDrivers;
  readonly local: LocalProvisioner;
  readonly csi: CsiVolumes;
  /** Images that are used as volumes. */
  readonly images: ImageVolumes;
  readonly #devices = new LocalDevices();
  readonly #dependencies: NodeStorageDependencies;
  readonly #closing = new AbortController();

  constructor(
    options: { readonly nodeName: string; readonly dataDir: string } & Pick<
      ImageVolumesDependencies,
      "registries"
    >,
    dependencies: NodeStorageDependencies,
  ) {
    const { nodeName, dataDir, registries } = options;
    const { signal } = this.#closing;
    this.#dependencies = dependencies;
    this.local = new LocalProvisioner(options, dependencies);
    this.drivers = new CsiDrivers({ ...dependencies, nodeName, signal });
    const { drivers } = this;
    this.csi = new CsiVolumes(dataDir, { ...dependencies, nodeName, drivers, signal });
    this.images = new ImageVolumes(join(dataDir, "images"), {
      ...dependencies,
      signal,
      registries,
    });
  }

  async close(): Promise<void> {
    this.#closing.abort(new Error("closed"));
    await Promise.all([this.local.close(), this.drivers.close()]);
  }

  /** Mounts a volume for a pod and returns the path. Rejects with `VolumeError`. */
  async mountCsi(request: PublishRequest): Promise<string> {
    const target = await this.csi.publish(request);
    const { pod, volume } = request;
    if (!volume.isInline)
      await this.#expand(pod, volume.name, (bytes) => this.csi.expand(volume, target, bytes));
    return target;
  }

  /** Mounts the block device of a local volume for a pod. Rejects with `VolumeError`. */
  async mountDevice(request: DeviceRequest): Promise<void> {
    await this.#devices.mount(request);
    if (request.isReadOnly) return;
    await this.#expand(request.pod, request.volumeName, async () => {
      await this.#devices.expand(request);
      return true;
    });
  }

  /** Records a local folder's new size in its claim. A folder has no file system to grow. */
  async expandFolder(pod: Pod, claim: ObjectKey): Promise<void> {
    const name = this.local.findGrownVolume(claim);
    if (name !== undefined) await this.#expand(pod, name, async () => true);
  }

  /**
   * Returns the usage of a volume that a storage driver has mounted. Undefined if there is none or
   * the driver does not report it.
   */
  async usageOf(link: string): Promise<ClaimUsage | undefined> {
    try {
      return await this.csi.usageOf(link);
    } catch (error) {
      if (!(error instanceof VolumeError)) throw error;
      const { logger } = this.#dependencies;
      logger.debug("cannot read the usage of a volume from its driver", { error: error.message });
      return undefined;
    }
  }

  /** Expands the file system after the volume itself has grown. */
  async #expand(
    pod: Pod,
    volumeName: string,
    /** Resolves with false if the expansion is not the node's job. */
    grow: (bytes: number) => Promise<boolean>,
  ): Promise<void> {
    const { client, events } = this.#dependencies;
    const { signal } = this.#closing;
    const found = await ifFound(client.get(PERSISTENT_VOLUMES, { name: volumeName }, { signal }));
    const { namespace, name = "" } = found?.spec?.claimRef ?? {};
    const claim = await ifFound(client.get(CLAIMS, { namespace, name }, { signal }));
    const storage = found?.spec?.capacity?.["storage"] ?? "0";
    const isGrown =
      toWholeUnits(storage) > toWholeUnits(claim?.status?.capacity?.["storage"] ?? "0");
    if (!claim || claim.status?.phase !== "Bound" || !isGrown) return;
    if (!(await grow(toWholeUnits(storage)))) return;
    const capacity = { ...claim.status.capacity, storage };
    const wanted = { ...withoutResizeStatus(claim.status), capacity };
    await writeStatus(client, CLAIMS, { object: claim, wanted });
    const message = `MountVolume.NodeExpandVolume succeeded for volume "${volumeName}"`;
    for (const about of [referenceTo(PODS, pod), referenceTo(CLAIMS, claim)])
      events.record({ about, type: "Normal", reason: "FileSystemResizeSuccessful", message });
  }
}
