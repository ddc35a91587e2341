/**
 * Calls storage drivers to expand the volumes of claims that request more storage. Applies to
 * drivers installed without their own sidecar (kubernetes-csi/external-resizer). The node that
 * mounts the volume expands the file system.
 */
import {
  keyOf,
  keyText,
  PERSISTENT_VOLUME_CLAIMS as CLAIMS,
  PERSISTENT_VOLUMES as VOLUMES,
  type Stored,
} from "@sagong/api";
import type {
  PersistentVolume,
  PersistentVolumeClaim,
  PersistentVolumeClaimStatus,
} from "@sagong/api/gen/core-v1";
import {
  ControllerCapability,
  type ControllerExpandVolumeResponse,
  ControllerService,
} from "@sagong/api/gen/grpc/csi";
import { bytesText, toWholeUnits } from "@sagong/api/meta";
import {
  capabilityOf,
  type CsiVolume,
  csiVolumeOf,
  isAccessibleFromNode,
  withoutResizeStatus,
} from "@sagong/api/types";
import {
  type ControllerContext,
  type EventRecorder,
  isBeingDeleted,
  patchIfUnchanged,
  QueueController,
  referenceTo,
  writeStatus,
} from "@sagong/client/controller";
import { DriverAccess } from "../csi-drivers/driver-access.ts";
import { DriverError, type StorageDrivers } from "../csi-drivers/storage-drivers.ts";
import type { ClaimEvent } from "../persistent-volume/plan.ts";
import { EXPANDED } from "../persistent-volume/plan-expansion.ts";

const RETRY_MS = 10_000;
/** Claim condition that means that the node still has to expand the file system. */
const NODE_IS_NEXT = "FileSystemResizePending";

interface Expansion {
  readonly claim: Stored<PersistentVolumeClaim>;
  readonly volume: PersistentVolume;
  readonly asked: CsiVolume;
  readonly storage: string;
}

export class CsiResizer extends QueueController {
  readonly name: string = "csi-resizer";
  readonly #events: EventRecorder;
  readonly #drivers: DriverAccess;
  readonly #claims;
  readonly #volumes;

  constructor(shared: ControllerContext, events: EventRecorder, calls: StorageDrivers) {
    const context = shared.as("storage-driver-controller");
    super(context, "csi_expansions");
    this.#events = events;
    this.#drivers = new DriverAccess(context, calls);
    this.#claims = context.informer(CLAIMS);
    this.#volumes = context.informer(VOLUMES);
  }

  start(): void {
    this.#claims.onChange((now) => {
      if (now) this.queue.add(keyText(keyOf(now)));
    });
    this.#drivers.onChange(() => {
      for (const claim of this.#claims.list()) this.queue.add(keyText(keyOf(claim)));
    });
  }

  protected async reconcile(key: string): Promise<void> {
    const expansion = this.#expansionOf(this.#claims.get(key));
    if (!expansion) return;
    const { claim, asked, storage } = expansion;
    try {
      const { capacityBytes, nodeExpansionRequired } = await this.#expand(expansion);
      const capacity = capacityBytes > toWholeUnits(storage) ? bytesText(capacityBytes) : storage;
      await this.#writeNewSize(expansion, { storage: capacity, isNodeNext: nodeExpansionRequired });
    } catch (error) {
      if (!(error instanceof DriverError)) throw error;
      const why = `resize volume "${asked.name}" by resizer "${asked.driver}" failed: ${error.message}`;
      this.#recordEvent(claim, { type: "Warning", reason: "VolumeResizeFailed", message: why });
      this.queue.addAfter(key, RETRY_MS);
    }
  }

  /** The next expansion of the claim. Undefined if there is nothing to expand. */
  #expansionOf(claim: Stored<PersistentVolumeClaim> | undefined): Expansion | undefined {
    const volume = this.#volumes.get(claim?.spec?.volumeName ?? "");
    const asked = volume && csiVolumeOf(volume);
    if (!claim || !asked || isBeingDeleted(claim) || !this.#drivers.isManagedDriver(asked.driver))
      return undefined;
    const { phase, capacity, conditions = [] } = claim.status ?? {};
    const storage = claim.spec?.resources?.requests?.["storage"] ?? "0";
    if (phase !== "Bound" || toWholeUnits(storage) <= toWholeUnits(capacity?.["storage"]))
      return undefined;
    const isGrown = toWholeUnits(storage) <= toWholeUnits(volume.spec?.capacity?.["storage"]);
    const isNodeNext = conditions.some(({ type }) => type === NODE_IS_NEXT);
    return isGrown && isNodeNext ? undefined : { claim, volume, asked, storage };
  }

  /** Lets the driver expand the volume. Rejects with `DriverError`. */
  async #expand(expansion: Expansion): Promise<ControllerExpandVolumeResponse> {
    const { claim, volume, asked, storage } = expansion;
    const driver = await this.#drivers.find(asked.driver, (node) =>
      isAccessibleFromNode(volume, node),
    );
    const requiredBytes = toWholeUnits(storage);
    // Without this capability only the file system needs to grow.
    if (!driver.capabilities.has(ControllerCapability.CONTROLLER_EXPAND_VOLUME))
      return { capacityBytes: requiredBytes, nodeExpansionRequired: true };
    const message = `External resizer is resizing volume ${asked.name}`;
    this.#recordEvent(claim, { type: "Normal", reason: "Resizing", message });
    return this.#drivers.call(driver, ControllerService.methods.controllerExpandVolume, {
      volumeId: asked.handle,
      capacityRange: { requiredBytes, limitBytes: 0 },
      secrets: await this.#drivers.secret(volume.spec?.csi?.controllerExpandSecretRef),
      volumeCapability: capabilityOf(asked, { isExact: false }),
    });
  }

  /**
   * Writes the new size. The volume is updated first, so that it is never smaller than its claim
   * says.
   */
  async #writeNewSize(
    { claim, volume }: Expansion,
    { storage, isNodeNext }: { readonly storage: string; readonly isNodeNext: boolean },
  ): Promise<void> {
    const { client } = this.context;
    await patchIfUnchanged(client, VOLUMES, volume, { spec: { capacity: { storage } } });
    const done = withoutResizeStatus(claim.status ?? {});
    const wanted: PersistentVolumeClaimStatus = isNodeNext
      ? { ...done, conditions: [...(done.conditions ?? []), this.#resizePendingCondition()] }
      : { ...done, capacity: { ...done.capacity, storage } };
    // `onlyThisVersion` is needed because the node may have expanded the file system meanwhile. In
    // that case, the claim must not be marked as waiting for the node.
    await writeStatus(client, CLAIMS, { object: claim, wanted, onlyThisVersion: true });
    this.#recordEvent(claim, isNodeNext ? FILE_SYSTEM_IS_LEFT : EXPANDED);
  }

  #resizePendingCondition(): NonNullable<PersistentVolumeClaimStatus["conditions"]>[number] {
    return {
      type: NODE_IS_NEXT,
      status: "True",
      lastTransitionTime: this.context.nowText(),
      message:
        "Waiting for user to (re-)start a pod to finish file system resize of volume on node.",
    };
  }

  #recordEvent(claim: PersistentVolumeClaim, event: ClaimEvent): void {
    this.#events.record({ about: referenceTo(CLAIMS, claim), ...event });
  }
}

const FILE_SYSTEM_IS_LEFT: ClaimEvent = {
  type: "Normal",
  reason: "FileSystemResizeRequired",
  message: "Require file system resize of volume on node",
};
