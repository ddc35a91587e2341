/**
 * Creates and deletes VolumeAttachments, so that storage drivers attach volumes to the nodes whose
 * pods need them, and detach unused volumes. The driver's external-attacher or our csi-attacher
 * does the work. The status of a node lists its attached volumes.
 */
import {
  CSI_DRIVERS,
  ifFound,
  ifNew,
  keyOf,
  keyText,
  NODES,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  PODS,
  VOLUME_ATTACHMENTS,
} from "@sagong/api";
import type { PersistentVolume, Pod } from "@sagong/api/gen/core-v1";
import type { VolumeAttachment } from "@sagong/api/gen/storage-v1";
import { hasEnded } from "@sagong/api/types";
import {
  attachmentName,
  BY_CLAIM,
  claimKeys,
  type Controller,
  type ControllerContext,
  type EventRecorder,
  isAttachable,
  referenceTo,
  uniqueVolumeName,
  type VolumeId,
  type WorkQueue,
  writeStatus,
} from "@sagong/client/controller";
import type { IndexDefinition } from "@sagong/client/informer";
import { planAttachments } from "./plan.ts";

const BY_VOLUME: IndexDefinition<VolumeAttachment> = {
  keysOf: ({ spec }) => [spec.source.persistentVolumeName ?? ""],
};
const BY_NODE: IndexDefinition<VolumeAttachment> = { keysOf: ({ spec }) => [spec.nodeName] };

export class AttachDetachController implements Controller {
  readonly name: string = "attachdetach-controller";
  readonly #context: ControllerContext;
  readonly #events: EventRecorder;
  readonly #volumeQueue: WorkQueue;
  readonly #nodeQueue: WorkQueue;
  readonly #pods;
  readonly #claims;
  readonly #volumes;
  readonly #nodes;
  readonly #drivers;
  readonly #attachments;

  constructor(shared: ControllerContext, events: EventRecorder) {
    const context = shared.as("attachdetach-controller");
    this.#context = context;
    this.#events = events;
    this.#pods = context.informer(PODS);
    this.#claims = context.informer(PERSISTENT_VOLUME_CLAIMS);
    this.#volumes = context.informer(PERSISTENT_VOLUMES);
    this.#nodes = context.informer(NODES);
    this.#drivers = context.informer(CSI_DRIVERS);
    this.#attachments = context.informer(VOLUME_ATTACHMENTS);
    this.#volumeQueue = context.workQueue("attached_volumes", (name) =>
      this.#reconcileVolume(name),
    );
    this.#nodeQueue = context.workQueue("attached_nodes", (name) => this.#reconcileNode(name));
  }

  start(): void {
    this.#pods.onChange((now, before) => {
      const isMoved = now?.spec?.nodeName !== before?.spec?.nodeName;
      const isOver = Boolean(before && (!now || hasEnded(now)));
      if (!isMoved && !isOver) return;
      for (const key of claimKeys(now ?? before)) {
        const name = this.#claims.get(key)?.spec?.volumeName;
        if (name) this.#volumeQueue.add(name);
      }
    });
    this.#volumes.onChange((volume) => {
      if (volume?.spec?.csi) this.#volumeQueue.add(volume.metadata.name);
    });
    this.#attachments.onChange((now, before) => {
      const { spec } = now ?? before ?? {};
      if (spec?.source.persistentVolumeName)
        this.#volumeQueue.add(spec.source.persistentVolumeName);
      if (spec) this.#nodeQueue.add(spec.nodeName);
      if (now && !before?.status?.attached) this.#recordOutcome(now, before);
    });
    this.#nodes.onChange((now, before) => {
      const { name = "" } = (now ?? before)?.metadata ?? {};
      const [used, wasUsed] = [now, before].map((node) => node?.status?.volumesInUse?.join(" "));
      const isTainted = now?.spec?.taints?.length !== before?.spec?.taints?.length;
      if (now && used === wasUsed && !isTainted) return;
      for (const { spec } of this.#attachments.index(BY_NODE).get(name))
        this.#volumeQueue.add(spec.source.persistentVolumeName ?? "");
    });
  }

  async close(): Promise<void> {
    await Promise.all([this.#volumeQueue.close(), this.#nodeQueue.close()]);
  }

  async #reconcileVolume(name: string): Promise<void> {
    const attachments = this.#attachments.index(BY_VOLUME).get(name);
    const volume = this.#volumes.get(name);
    const id = volume && idOf(volume);
    if (!volume || !id) return;
    if (attachments.length === 0 && !isAttachable(this.#drivers.get(id.driver))) return;
    const { client } = this.#context;
    const actions = planAttachments({
      volume,
      uniqueName: uniqueVolumeName(id),
      pods: this.#podsUsingVolume(volume),
      attachments,
      findNode: (node) => this.#nodes.get(node),
    });
    for (const action of actions) {
      if (action.kind === "wait")
        this.#recordEvent(action.pod, "FailedAttachVolume", action.message);
      else if (action.kind === "detach") {
        const { uid } = action.attachment.metadata;
        const key = keyOf(action.attachment);
        await ifFound(client.delete(VOLUME_ATTACHMENTS, key, { preconditions: { uid } }));
      } else {
        const { nodeName } = action;
        const attachment = {
          metadata: { name: attachmentName(id, nodeName) },
          spec: { attacher: id.driver, nodeName, source: { persistentVolumeName: name } },
        };
        // The attachment may exist, although the informer has not seen it yet.
        await ifNew(client.create(VOLUME_ATTACHMENTS, attachment));
      }
    }
  }

  /** Updates `volumesAttached` in the node's status. Kubelets mount the volumes in this list. */
  async #reconcileNode(name: string): Promise<void> {
    const node = this.#nodes.get(name);
    if (!node) return;
    const attached = this.#attachments
      .index(BY_NODE)
      .get(name)
      .flatMap((one) => {
        const volume = this.#volumes.get(one.spec.source.persistentVolumeName ?? "");
        const id = volume && idOf(volume);
        return id && one.status?.attached ? [{ name: uniqueVolumeName(id), devicePath: "" }] : [];
      });
    const volumesAttached = attached.toSorted((a, b) => (a.name < b.name ? -1 : 1));
    if (volumesAttached.length === 0 && !node.status?.volumesAttached) return;
    const wanted = { ...node.status, volumesAttached };
    await writeStatus(this.#context.client, NODES, { object: node, wanted });
  }

  #podsUsingVolume({ spec }: PersistentVolume): readonly Pod[] {
    const { namespace, name = "" } = spec?.claimRef ?? {};
    return this.#pods.index(BY_CLAIM).get(keyText({ namespace, name }));
  }

  #recordOutcome(now: VolumeAttachment, before: VolumeAttachment | undefined): void {
    const { source, nodeName } = now.spec;
    const volume = this.#volumes.get(source.persistentVolumeName ?? "");
    if (!volume) return;
    const why = now.status?.attachError?.message;
    if (!now.status?.attached && (!why || why === before?.status?.attachError?.message)) return;
    for (const pod of this.#podsUsingVolume(volume)) {
      if (pod.spec?.nodeName !== nodeName) continue;
      const about = `for volume "${volume.metadata.name}"`;
      if (now.status?.attached)
        this.#recordEvent(pod, "SuccessfulAttachVolume", `AttachVolume.Attach succeeded ${about} `);
      else
        this.#recordEvent(
          pod,
          "FailedAttachVolume",
          `AttachVolume.Attach failed ${about} : ${why}`,
        );
    }
  }

  #recordEvent(pod: Pod, reason: string, message: string): void {
    const type = reason === "SuccessfulAttachVolume" ? "Normal" : "Warning";
    this.#events.record({ about: referenceTo(PODS, pod), type, reason, message });
  }
}

function idOf({ spec }: PersistentVolume): VolumeId | undefined {
  return spec?.csi && { driver: spec.csi.driver, handle: spec.csi.volumeHandle };
}
