/**
 * Binds snapshots and their contents, like the separate snapshot-controller of other clusters. Both
 * can run together, because they use the same names and finalizers. Other controllers or sidecars
 * call the drivers for the contents.
 */
import {
  ifNew,
  keyOf,
  keyText,
  PERSISTENT_VOLUME_CLAIMS as CLAIMS,
  PERSISTENT_VOLUMES as VOLUMES,
  VOLUME_SNAPSHOT_CLASSES as CLASSES,
  VOLUME_SNAPSHOT_CONTENTS as CONTENTS,
  VOLUME_SNAPSHOTS as SNAPSHOTS,
} from "@sagong/api";
import type { PersistentVolumeClaim } from "@sagong/api/gen/core-v1";
import type { VolumeSnapshot } from "@sagong/api/gen/snapshot-v1";
import { BEING_DELETED, contentNameOf } from "@sagong/api/types";
import {
  type Controller,
  type ControllerContext,
  type EventRecorder,
  patchIfUnchanged,
  referenceTo,
  type WorkQueue,
  writeStatus,
} from "@sagong/client/controller";
import type { IndexDefinition } from "@sagong/client/informer";
import { contentFinalizers, planSnapshot, type SnapshotEvent } from "./plan.ts";

const BY_CLAIM: IndexDefinition<VolumeSnapshot> = {
  keysOf: ({ metadata: { namespace }, spec }) => {
    const name = spec.source.persistentVolumeClaimName;
    return name === undefined ? [] : [keyText({ namespace, name })];
  },
};
const UNREADY: IndexDefinition<VolumeSnapshot> = {
  keysOf: ({ status }) => (status?.readyToUse ? [] : [""]),
};
/** Claims without a volume, indexed by the snapshot that they restore. */
const RESTORED: IndexDefinition<PersistentVolumeClaim> = {
  keysOf: ({ metadata: { namespace }, spec, status }) => {
    const { kind, apiGroup, name = "" } = spec?.dataSource ?? {};
    const isSnapshot = kind === SNAPSHOTS.kind && apiGroup === SNAPSHOTS.group;
    return isSnapshot && status?.phase === "Pending" ? [keyText({ namespace, name })] : [];
  },
};
const MERGE = { type: "merge" } as const;

export class VolumeSnapshotController implements Controller {
  readonly name: string = "volume-snapshot-controller";
  readonly #context: ControllerContext;
  readonly #events: EventRecorder;
  readonly #snapshotQueue: WorkQueue;
  readonly #contentQueue: WorkQueue;
  readonly #snapshots;
  readonly #contents;
  readonly #classes;
  readonly #claims;
  readonly #volumes;

  constructor(shared: ControllerContext, events: EventRecorder) {
    const context = shared.as("volume-snapshot-controller");
    this.#context = context;
    this.#events = events;
    this.#snapshots = context.informer(SNAPSHOTS);
    this.#contents = context.informer(CONTENTS);
    this.#classes = context.informer(CLASSES);
    this.#claims = context.informer(CLAIMS);
    this.#volumes = context.informer(VOLUMES);
    this.#snapshotQueue = context.workQueue("volume_snapshots", (key) =>
      this.#reconcileSnapshot(key),
    );
    this.#contentQueue = context.workQueue("volume_snapshot_contents", (name) =>
      this.#reconcileContent(name),
    );
  }

  start(): void {
    this.#snapshots.onChange((now, before) => {
      if (now) this.#snapshotQueue.add(keyText(keyOf(now)));
      // The deleted snapshot may have been the last one that needed the claim.
      else if (before) this.#enqueueSnapshotsOfClaim(BY_CLAIM.keysOf(before)[0]);
    });
    this.#contents.onChange((now, before) => {
      if (now) this.#contentQueue.add(now.metadata.name);
      const { namespace, name = "" } = (now ?? before)?.spec.volumeSnapshotRef ?? {};
      this.#snapshotQueue.add(keyText({ namespace, name }));
    });
    this.#classes.onChange(() => {
      for (const one of this.#snapshots.index(UNREADY).get(""))
        this.#snapshotQueue.add(keyText(keyOf(one)));
    });
    this.#claims.onChange((now, before) => {
      const claim = now ?? before;
      if (!claim) return;
      this.#enqueueSnapshotsOfClaim(keyText(keyOf(claim)));
      for (const key of before ? RESTORED.keysOf(before) : []) this.#snapshotQueue.add(key);
    });
  }

  async close(): Promise<void> {
    await Promise.all([this.#snapshotQueue.close(), this.#contentQueue.close()]);
  }

  #enqueueSnapshotsOfClaim(key: string | undefined): void {
    for (const one of key === undefined ? [] : this.#snapshots.index(BY_CLAIM).get(key))
      this.#snapshotQueue.add(keyText(keyOf(one)));
  }

  async #reconcileSnapshot(key: string): Promise<void> {
    const snapshot = this.#snapshots.get(key);
    if (!snapshot) return;
    const contentName = contentNameOf(snapshot);
    const content = this.#contents.get(contentName);
    const [claimKey = ""] = BY_CLAIM.keysOf(snapshot);
    const claim = this.#claims.get(claimKey);
    const plan = planSnapshot({
      snapshot,
      content,
      claim,
      volume: this.#volumes.get(claim?.spec?.volumeName ?? ""),
      classes: this.#classes.list(),
      isClaimShared: this.#snapshots
        .index(BY_CLAIM)
        .get(claimKey)
        .some((one) => one !== snapshot && !one.status?.readyToUse),
      isBeingRestored: this.#claims.index(RESTORED).get(key).length > 0,
    });
    const { client } = this.#context;
    switch (plan.kind) {
      case "nothing":
        return;
      case "wait":
        return this.#recordEvent(snapshot, plan.event);
      case "set-class": {
        const spec = { volumeSnapshotClassName: plan.name };
        await patchIfUnchanged(client, SNAPSHOTS, snapshot, { spec });
        return;
      }
      case "set-finalizers": {
        const { finalizers } = plan;
        await patchIfUnchanged(client, SNAPSHOTS, snapshot, { metadata: { finalizers } });
        return;
      }
      case "set-claim-finalizers": {
        const { finalizers } = plan;
        if (claim) await patchIfUnchanged(client, CLAIMS, claim, { metadata: { finalizers } });
        return;
      }
      case "create-content": {
        // The content may exist, although the informer has not seen it yet.
        await ifNew(client.create(CONTENTS, plan.content));
        const message = `Waiting for a snapshot ${key} to be created by the CSI driver.`;
        return this.#recordEvent(snapshot, { type: "Normal", reason: "CreatingSnapshot", message });
      }
      case "bind-content":
        await client.patch(CONTENTS, { name: contentName }, { spec: plan.spec }, MERGE);
        return;
      case "mark-content": {
        const patch = { metadata: { annotations: { [BEING_DELETED]: "yes" } } };
        await client.patch(CONTENTS, { name: contentName }, patch, MERGE);
        return;
      }
      case "delete-content": {
        const preconditions = { uid: content?.metadata.uid };
        await client.delete(CONTENTS, { name: contentName }, { preconditions });
        return;
      }
      case "report": {
        const { status: wanted, events } = plan;
        await writeStatus(client, SNAPSHOTS, { object: snapshot, wanted, onlyThisVersion: true });
        for (const event of events) this.#recordEvent(snapshot, event);
        return;
      }
      case "fail": {
        const { reason, message } = plan;
        if (snapshot.status?.error?.message === message) return;
        const error = { time: this.#context.nowText(), message };
        const wanted = { ...snapshot.status, readyToUse: false, error };
        await writeStatus(client, SNAPSHOTS, { object: snapshot, wanted, onlyThisVersion: true });
        this.#recordEvent(snapshot, { type: "Warning", reason, message });
      }
    }
  }

  async #reconcileContent(name: string): Promise<void> {
    const content = this.#contents.get(name);
    const finalizers = content && contentFinalizers(content);
    if (!finalizers) return;
    await patchIfUnchanged(this.#context.client, CONTENTS, content, { metadata: { finalizers } });
  }

  #recordEvent(snapshot: VolumeSnapshot, event: SnapshotEvent): void {
    this.#events.record({ about: referenceTo(SNAPSHOTS, snapshot), ...event });
  }
}
