/**
 * Persistent storage of pods on this node: folders that the node creates, and volumes of storage
 * drivers, whose file systems are expanded here.
 */
import { join } from "node:path";
import {
  ifFound,
  type ObjectKey,
  PERSISTENT_VOLUME_CLAIMS as CLAIMS,
  PERSISTENT_VOLUMES,
  PODS,
} from "@sagong/api";
import type { PersistentVolume, Pod } from "@sagong/api/gen/core-v1";
import { unitsOf } from "@sagong/api/meta";
import { withoutResizes } from "@sagong/api/types";
import type { Clock, Logger, Random } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import { type EventRecorder, referenceTo, writeStatus } from "@sagong/client/controller";
import type { RegistrySettings } from "../../images/registry-client/registry-settings.js";
import type { ImageAccess } from "../pod/images/image-access.js";
import type { PodDevices } from "../pod/node-context.js";
import {
  type PublishRequest,
  type UnpackRequest,
  VolumeError,
} from "../pod/volumes/volume-context.js";
import type { ClaimUsage } from "../stats/claim-usage.js";
import { CsiDrivers } from "./csi/csi-drivers.js";
import { CsiVolumes } from "./csi/csi-volumes.js";
import { ImageVolumes } from "./image-volumes.js";
import { LocalProvisioner } from "./local-provisioner.js";

export interface NodeStorageDependencies {
  readonly client: ObjectClient;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly events: EventRecorder;
  readonly imageAccess: ImageAccess;
}

export class NodeStorage implements PodDevices {
  /** The registered storage drivers. */
  readonly drivers: CsiDrivers;
  readonly #dependencies: NodeStorageDependencies;
  readonly #made: LocalProvisioner;
  readonly #driven: CsiVolumes;
  /** Images that are used as volumes. */
  readonly images: ImageVolumes;
  readonly #closing = new AbortController();

  constructor(
    options: {
      readonly nodeName: string;
      readonly dataDir: string;
      readonly registries?: RegistrySettings | undefined;
    },
    dependencies: NodeStorageDependencies,
  ) {
    const { nodeName, dataDir, registries } = options;
    const { signal } = this.#closing;
    this.#dependencies = dependencies;
    this.#made = new LocalProvisioner(options, dependencies);
    this.drivers = new CsiDrivers({ ...dependencies, nodeName, signal });
    const { drivers } = this;
    this.#driven = new CsiVolumes(dataDir, { ...dependencies, nodeName, drivers, signal });
    this.images = new ImageVolumes(join(dataDir, "images"), {
      ...dependencies,
      signal,
      registries,
    });
  }

  /** Starts to remove released volumes. */
  start(): void {
    this.#made.start();
  }

  async close(): Promise<void> {
    this.#closing.abort(new Error("closed"));
    await Promise.all([this.#made.close(), this.drivers.close()]);
  }

  /** Returns the volume that a claim is bound to. Rejects with `VolumeError`. */
  ofClaim(key: ObjectKey): Promise<PersistentVolume> {
    return this.#made.ofClaim(key);
  }

  /** Mounts a volume for a pod and returns the path. Rejects with `VolumeError`. */
  async mountCsi(request: PublishRequest): Promise<string> {
    const target = await this.#driven.publish(request);
    if (!request.volume.isInline) await this.#grow(request, target);
    return target;
  }

  /** Rejects with `VolumeError` if the image is not available. */
  unpackImage(request: UnpackRequest): Promise<void> {
    return this.images.unpack(request);
  }

  /**
   * Returns the usage of a volume that a storage driver has mounted. Undefined if there is none or
   * the driver does not report it.
   */
  async usageOf(link: string): Promise<ClaimUsage | undefined> {
    try {
      return await this.#driven.usageOf(link);
    } catch (error) {
      if (!(error instanceof VolumeError)) throw error;
      const { logger } = this.#dependencies;
      logger.debug("cannot read the usage of a volume from its driver", { error: error.message });
      return undefined;
    }
  }

  holds(pod: Pod): boolean {
    return this.#driven.holds(pod);
  }

  release(podUid: string): Promise<void> {
    return this.#driven.release(podUid);
  }

  releaseOthers(uids: ReadonlySet<string>): Promise<void> {
    return this.#driven.releaseOthers(uids);
  }

  /** Expands the file system after the volume itself has grown. */
  async #grow({ pod, volume }: PublishRequest, target: string): Promise<void> {
    const { client, events } = this.#dependencies;
    const { signal } = this.#closing;
    const found = await ifFound(client.get(PERSISTENT_VOLUMES, { name: volume.name }, { signal }));
    const { namespace, name = "" } = found?.spec?.claimRef ?? {};
    const claim = await ifFound(client.get(CLAIMS, { namespace, name }, { signal }));
    const storage = found?.spec?.capacity?.["storage"] ?? "0";
    const isGrown = unitsOf(storage) > unitsOf(claim?.status?.capacity?.["storage"] ?? "0");
    if (!claim || claim.status?.phase !== "Bound" || !isGrown) return;
    if (!(await this.#driven.expand(volume, target, unitsOf(storage)))) return;
    const capacity = { ...claim.status.capacity, storage };
    const wanted = { ...withoutResizes(claim.status), capacity };
    await writeStatus(client, CLAIMS, { object: claim, wanted });
    const message = `MountVolume.NodeExpandVolume succeeded for volume "${volume.name}"`;
    for (const about of [referenceTo(PODS, pod), referenceTo(CLAIMS, claim)])
      events.record({ about, type: "Normal", reason: "FileSystemResizeSuccessful", message });
  }
}
