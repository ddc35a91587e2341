/** Copies the backup annotations of pods to their bound claims. */
import {
  keyOf,
  keyText,
  PERSISTENT_VOLUME_CLAIMS as CLAIMS,
  PERSISTENT_VOLUMES as VOLUMES,
  PODS,
} from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { hasEnded, isBoundTo } from "@sagong/api/types";
import {
  claimKeys,
  type ControllerContext,
  patchIfUnchanged,
  QueueController,
} from "@sagong/client/controller";
import type { IndexDefinition } from "@sagong/client/informer";
import { BACKUP } from "../annotations/index.ts";
import { planBackupAnnotations } from "./plan.ts";

const BY_CLAIM: IndexDefinition<Pod> = { keysOf: claimKeys };

export class SavedClaimController extends QueueController {
  readonly name: string = "saved-claims";
  readonly #claims;
  readonly #volumes;
  readonly #pods;

  constructor(shared: ControllerContext) {
    const context = shared.as("persistent-volume-binder");
    super(context, "saved_claims");
    this.#claims = context.informer(CLAIMS);
    this.#volumes = context.informer(VOLUMES);
    this.#pods = context.informer(PODS);
  }

  start(): void {
    this.#claims.onChange((claim) => {
      if (claim) this.queue.add(keyText(keyOf(claim)));
    });
    this.#volumes.onChange((volume) => {
      const { namespace, name } = volume?.spec?.claimRef ?? {};
      if (name) this.queue.add(keyText({ namespace, name }));
    });
    this.#pods.onChange((now, before) => {
      const isSame = now?.metadata.annotations?.[BACKUP] === before?.metadata.annotations?.[BACKUP];
      if (now && now.metadata.uid === before?.metadata.uid && !hasEnded(now) && isSame) return;
      for (const key of [...claimKeys(before), ...claimKeys(now)]) this.queue.add(key);
    });
  }

  protected async reconcile(key: string): Promise<void> {
    const claim = this.#claims.get(key);
    const volume = this.#volumes.get(claim?.spec?.volumeName ?? "");
    if (!claim || !volume || !isBoundTo(volume, claim)) return;
    const annotations = planBackupAnnotations(claim, volume, this.#pods.index(BY_CLAIM).get(key));
    if (!annotations) return;
    await patchIfUnchanged(this.context.client, CLAIMS, claim, { metadata: { annotations } });
  }
}
