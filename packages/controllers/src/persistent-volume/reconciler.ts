/**
 * Binds claims to volumes, and updates the status of both. The volume is written first, so that
 * only one of two competing claims gets it. The claim is written next, and its `volumeName` is
 * authoritative.
 */
import {
  ifFound,
  keyOf,
  keyText,
  NODES,
  PERSISTENT_VOLUME_CLAIMS as CLAIMS,
  PERSISTENT_VOLUMES as VOLUMES,
  PODS,
  STORAGE_CLASSES,
  type Stored,
} from "@sagong/api";
import type { PersistentVolume, PersistentVolumeClaim, Pod } from "@sagong/api/gen/core-v1";
import { defaultClassOf } from "@sagong/api/kinds";
import {
  bindingPatch,
  classNameOf,
  hasEnded,
  isBoundTo,
  SELECTED_NODE,
  VOLUME_PROTECTION,
} from "@sagong/api/types";
import {
  claimKeys,
  type Controller,
  type ControllerContext,
  type EventRecorder,
  patchIfUnchanged,
  referenceTo,
  type WorkQueue,
  writeStatus,
} from "@sagong/client/controller";
import type { IndexDefinition } from "@sagong/client/informer";
import {
  BOUND_BY_CONTROLLER,
  boundStatus,
  type ClaimEvent,
  planClaim,
  planVolume,
  withUnusedCondition,
} from "./plan.ts";
import { EXPANDED, planExpansion } from "./plan-expansion.ts";

const UNBOUND: IndexDefinition<PersistentVolumeClaim> = {
  keysOf: ({ status }) => (status?.phase === "Bound" ? [] : [""]),
};
/** Pods by their claims, including pods without a node. */
const BY_CLAIM: IndexDefinition<Pod> = { keysOf: claimKeys };
const MERGE = { type: "merge" } as const;

export class PersistentVolumeController implements Controller {
  readonly name: string = "persistentvolume-binder";
  readonly #context: ControllerContext;
  readonly #events: EventRecorder;
  readonly #claimQueue: WorkQueue;
  readonly #volumeQueue: WorkQueue;
  readonly #claims;
  readonly #volumes;
  readonly #classes;
  readonly #pods;
  readonly #nodes;

  constructor(shared: ControllerContext, events: EventRecorder) {
    const context = shared.as("persistent-volume-binder");
    this.#context = context;
    this.#events = events;
    this.#claims = context.informer(CLAIMS);
    this.#volumes = context.informer(VOLUMES);
    this.#classes = context.informer(STORAGE_CLASSES);
    this.#pods = context.informer(PODS);
    this.#nodes = context.informer(NODES);
    this.#claimQueue = context.workQueue("claims", (key) => this.#reconcileClaim(key));
    this.#volumeQueue = context.workQueue("volumes", (name) => this.#reconcileVolume(name));
  }

  start(): void {
    this.#claims.onChange((now, before) => {
      if (now) this.#claimQueue.add(keyText(keyOf(now)));
      const name = (now ?? before)?.spec?.volumeName;
      if (name) this.#volumeQueue.add(name);
    });
    this.#volumes.onChange((now, before) => {
      if (now) this.#volumeQueue.add(now.metadata.name);
      const claim = (now ?? before)?.spec?.claimRef;
      if (claim)
        this.#claimQueue.add(keyText({ namespace: claim.namespace, name: claim.name ?? "" }));
      else this.#enqueueUnboundClaims();
    });
    this.#classes.onChange(() => this.#enqueueUnboundClaims());
    this.#pods.onChange((now, before) => {
      if (now && now.metadata.uid === before?.metadata.uid && !hasEnded(now)) return;
      for (const key of [...claimKeys(before), ...claimKeys(now)]) this.#claimQueue.add(key);
    });
  }

  async close(): Promise<void> {
    await Promise.all([this.#claimQueue.close(), this.#volumeQueue.close()]);
  }

  #enqueueUnboundClaims(): void {
    for (const claim of this.#claims.index(UNBOUND).get(""))
      this.#claimQueue.add(keyText(keyOf(claim)));
  }

  async #reconcileClaim(key: string): Promise<void> {
    const claim = this.#claims.get(key);
    if (!claim) return;
    const { annotations } = claim.metadata;
    const plan = planClaim({
      claim,
      volumes: this.#volumes.list(),
      storageClass: this.#classes.get(classNameOf(claim) ?? ""),
      defaultClass: defaultClassOf(this.#classes.list()),
      node: this.#nodes.get(annotations?.[SELECTED_NODE] ?? ""),
      isUsed: this.#pods
        .index(BY_CLAIM)
        .get(key)
        .some((pod) => pod.spec?.nodeName && !hasEnded(pod)),
    });
    const { client } = this.#context;
    switch (plan.kind) {
      case "nothing":
        return;
      case "release": {
        const { finalizers } = plan;
        await patchIfUnchanged(client, CLAIMS, claim, { metadata: { finalizers } });
        return;
      }
      case "set-class": {
        const spec = { storageClassName: plan.name };
        await patchIfUnchanged(client, CLAIMS, claim, { spec });
        return;
      }
      case "bind":
        return this.#bind(claim, plan.volume);
      case "lost": {
        const wanted = { ...claim.status, phase: "Lost" };
        await writeStatus(client, CLAIMS, { object: claim, wanted, onlyThisVersion: true });
        const message = "Bound claim has lost its PersistentVolume. Data on the volume is lost!";
        this.#recordEvent(claim, { type: "Warning", reason: "ClaimLost", message });
        return;
      }
      case "ask": {
        const metadata = { annotations: plan.annotations };
        await patchIfUnchanged(client, CLAIMS, claim, { metadata });
        return; // The new version triggers the next run.
      }
      case "wait":
        this.#recordEvent(claim, plan.event);
    }
  }

  async #bind(claim: Stored<PersistentVolumeClaim>, volume: PersistentVolume): Promise<void> {
    const { client } = this.#context;
    if (!isBoundTo(volume, claim)) {
      const { finalizers = [] } = volume.metadata;
      const others = finalizers.filter((one) => one !== VOLUME_PROTECTION);
      const metadata = {
        finalizers: [...others, VOLUME_PROTECTION],
        ...(volume.spec?.claimRef ? {} : { annotations: { [BOUND_BY_CONTROLLER]: "yes" } }),
      };
      const spec = { claimRef: referenceTo(CLAIMS, claim) };
      await patchIfUnchanged(client, VOLUMES, volume, { metadata, spec });
    }
    const patch = bindingPatch(claim, volume.metadata.name);
    const bound = patch ? await client.patch(CLAIMS, keyOf(claim), patch, MERGE) : claim;
    const pods = this.#pods.index(BY_CLAIM).get(keyText(keyOf(claim)));
    const isNamed = pods.some((pod) => !hasEnded(pod));
    const wanted = withUnusedCondition(
      boundStatus(bound, volume),
      isNamed,
      this.#context.nowText(),
    );
    // Resizers and add-ons write to the same list of conditions.
    const change = { object: bound, wanted, onlyThisVersion: true };
    await this.#expand(await writeStatus(client, CLAIMS, change), volume);
  }

  async #expand(claim: Stored<PersistentVolumeClaim>, volume: PersistentVolume): Promise<void> {
    const { client } = this.#context;
    const plan = planExpansion(claim, volume);
    switch (plan.kind) {
      case "nothing":
        return;
      case "grow-volume": {
        const { storage } = plan;
        await patchIfUnchanged(client, VOLUMES, volume, { spec: { capacity: { storage } } });
        return; // The volume's new version triggers the next run.
      }
      case "grow-claim": {
        const { status: wanted } = plan;
        await writeStatus(client, CLAIMS, { object: claim, wanted, onlyThisVersion: true });
        return this.#recordEvent(claim, EXPANDED);
      }
      case "wait":
        this.#recordEvent(claim, plan.event);
    }
  }

  async #reconcileVolume(name: string): Promise<void> {
    const volume = this.#volumes.get(name);
    if (!volume) return;
    const { client } = this.#context;
    const plan = planVolume(volume, await this.#claimOf(volume));
    if (plan.isTakenBack) {
      const metadata = { annotations: { [BOUND_BY_CONTROLLER]: null } };
      await patchIfUnchanged(client, VOLUMES, volume, { metadata, spec: { claimRef: null } });
      return; // The new version triggers the next run.
    }
    if (plan.finalizers) {
      const { finalizers } = plan;
      await patchIfUnchanged(client, VOLUMES, volume, { metadata: { finalizers } });
      return;
    }
    await writeStatus(client, VOLUMES, {
      object: volume,
      wanted: plan.status,
      onlyThisVersion: true,
    });
  }

  /**
   * Finds the volume's claim. The informer may be late, so the API server is asked before a volume
   * counts as released.
   */
  async #claimOf(volume: PersistentVolume): Promise<PersistentVolumeClaim | undefined> {
    const { uid, namespace, name = "" } = volume.spec?.claimRef ?? {};
    if (!uid) return undefined;
    const known = this.#claims.get(keyText({ namespace, name }));
    if (known?.metadata.uid === uid) return known;
    const claim = await ifFound(this.#context.client.get(CLAIMS, { namespace, name }));
    return claim?.metadata.uid === uid ? claim : undefined;
  }

  #recordEvent(claim: PersistentVolumeClaim, event: ClaimEvent): void {
    this.#events.record({ about: referenceTo(CLAIMS, claim), ...event });
  }
}
