/**
 * Creates resource claims from templates for pods, and releases the devices of pods that are gone.
 * The scheduler decides which pod gets which devices.
 */
import {
  ifFound,
  isApiError,
  keyOf,
  keyText,
  PODS,
  RESOURCE_CLAIM_TEMPLATES as TEMPLATES,
  RESOURCE_CLAIMS as CLAIMS,
  type Stored,
} from "@sagong/api";
import type { Pod, PodResourceClaim, PodResourceClaimStatus } from "@sagong/api/gen/core-v1";
import type { ResourceClaim, ResourceClaimConsumerReference } from "@sagong/api/gen/resource-v1";
import { claimEntriesOf, claimNameOf, noLongerNeedsClaims } from "@sagong/api/types";
import { errorText } from "@sagong/base";
import {
  type Controller,
  type ControllerContext,
  controllerOf,
  type EventRecorder,
  patchIfUnchanged,
  referenceTo,
  type WorkQueue,
  writeStatus,
} from "@sagong/client/controller";
import type { IndexDefinition } from "@sagong/client/informer";
import {
  claimFromTemplate,
  claimStatuses,
  type MissingClaim,
  findMissingClaims,
  planClaim,
  reserveForPod,
} from "./plan.ts";

const BY_OWNER: IndexDefinition<ResourceClaim> = {
  keysOf: (claim) => [controllerOf(claim)?.uid ?? ""],
};
/** Pods, indexed by the claims that they use. */
const BY_CLAIM: IndexDefinition<Pod> = { keysOf: (pod) => claimKeys(pod) };
const BY_TEMPLATE: IndexDefinition<Pod> = {
  keysOf: ({ metadata: { namespace }, spec }) =>
    (spec?.resourceClaims ?? []).flatMap(({ resourceClaimTemplateName: name }) =>
      name ? [keyText({ namespace, name })] : [],
    ),
};

export class ResourceClaimController implements Controller {
  readonly name: string = "resourceclaim-controller";
  readonly #context: ControllerContext;
  readonly #events: EventRecorder;
  readonly #podQueue: WorkQueue;
  readonly #claimQueue: WorkQueue;
  readonly #pods;
  readonly #claims;
  readonly #templates;

  constructor(shared: ControllerContext, events: EventRecorder) {
    const context = shared.as("resource-claim-controller");
    this.#context = context;
    this.#events = events;
    this.#pods = context.informer(PODS);
    this.#claims = context.informer(CLAIMS);
    this.#templates = context.informer(TEMPLATES);
    this.#podQueue = context.workQueue("pod_claims", (key) => this.#reconcilePod(key));
    this.#claimQueue = context.workQueue("resource_claim", (key) => this.#reconcileClaim(key));
  }

  start(): void {
    this.#pods.onChange((now, before) => {
      const pod = now ?? before;
      if (!pod || claimEntriesOf(pod).length === 0) return;
      if (now) this.#podQueue.add(keyText(keyOf(now)));
      if (!now || noLongerNeedsClaims(now) || now.metadata.uid !== before?.metadata.uid)
        for (const key of [...claimKeys(pod), ...(before ? claimKeys(before) : [])])
          this.#claimQueue.add(key);
    });
    this.#claims.onChange((now, before) => {
      const claim = now ?? before;
      if (!claim) return;
      const key = keyText(keyOf(claim));
      if (now) this.#claimQueue.add(key);
      for (const pod of this.#pods.index(BY_CLAIM).get(key))
        this.#podQueue.add(keyText(keyOf(pod)));
    });
    this.#templates.onChange((template) => {
      if (!template) return;
      for (const pod of this.#pods.index(BY_TEMPLATE).get(keyText(keyOf(template))))
        this.#podQueue.add(keyText(keyOf(pod)));
    });
  }

  async close(): Promise<void> {
    await Promise.all([this.#podQueue.close(), this.#claimQueue.close()]);
  }

  async #reconcilePod(key: string): Promise<void> {
    const pod = this.#pods.get(key);
    if (!pod) return;
    const owned = this.#claims.index(BY_OWNER).get(pod.metadata.uid);
    const made: PodResourceClaimStatus[] = [];
    for (const lacking of findMissingClaims(pod, owned)) {
      const claim = await this.#claimFor(pod, lacking);
      if (claim) made.push({ name: lacking.entry.name, resourceClaimName: claim.metadata.name });
    }
    const { client } = this.#context;
    if (made.length > 0) {
      const wanted = { ...pod.status, resourceClaimStatuses: claimStatuses(pod, made) };
      await writeStatus(client, PODS, { object: pod, wanted });
      return; // The new version triggers the next run.
    }
    for (const claimKey of claimKeys(pod)) {
      const claim = this.#claims.get(claimKey);
      const wanted = claim && reserveForPod(claim, pod);
      if (claim && wanted)
        await writeStatus(client, CLAIMS, { object: claim, wanted, onlyThisVersion: true });
    }
  }

  /**
   * Finds or creates the claim. Returns undefined if the pod is gone or the template does not exist
   * yet.
   */
  async #claimFor(
    pod: Stored<Pod>,
    { entry, made }: MissingClaim,
  ): Promise<ResourceClaim | undefined> {
    const { client } = this.#context;
    const { namespace } = pod.metadata;
    if (made) return made;
    // The informer may not yet show a claim that the last run created.
    const fresh = await ifFound(client.get(PODS, keyOf(pod)));
    if (!fresh || fresh.metadata.uid !== pod.metadata.uid) return undefined;
    const known = claimNameOf(fresh, entry);
    if (known.kind === "named") {
      const claim = await ifFound(client.get(CLAIMS, { namespace, name: known.name }));
      if (claim) return claim;
    }
    const name = entry.resourceClaimTemplateName ?? "";
    const template = this.#templates.get(keyText({ namespace, name }));
    if (!template) {
      const missing = `resourceclaimtemplate.resource.k8s.io "${name}" not found`;
      this.#recordFailure(pod, entry, `resource claim template "${name}": ${missing}`);
      return undefined;
    }
    try {
      return await client.create(CLAIMS, claimFromTemplate(pod, entry, template));
    } catch (error) {
      this.#recordFailure(pod, entry, `create ResourceClaim: ${errorText(error)}`);
      throw error;
    }
  }

  #recordFailure(pod: Pod, { name }: PodResourceClaim, why: string): void {
    const message = `PodResourceClaim ${name}: ${why}`;
    const about = referenceTo(PODS, pod);
    this.#events.record({ about, type: "Warning", reason: "FailedResourceClaimCreation", message });
  }

  async #reconcileClaim(key: string): Promise<void> {
    const claim = this.#claims.get(key);
    if (!claim) return;
    const { namespace } = claim.metadata;
    const using = new Set<string>();
    for (const consumer of claim.status?.reservedFor ?? [])
      if (await this.#isUsing(consumer, namespace)) using.add(consumer.uid);
    const owner = controllerOf(claim);
    const plan = planClaim(claim, {
      isUsing: ({ uid }) => using.has(uid),
      owner: owner && this.#pods.get(keyText({ namespace, name: owner.name })),
    });
    const { client } = this.#context;
    let latest = claim;
    if (plan.status)
      latest = await writeStatus(client, CLAIMS, {
        object: claim,
        wanted: plan.status,
        onlyThisVersion: true,
      });
    const { uid } = latest.metadata;
    try {
      const { finalizers } = plan;
      if (finalizers) await patchIfUnchanged(client, CLAIMS, latest, { metadata: { finalizers } });
      if (plan.isDeleted) await client.delete(CLAIMS, keyOf(claim), { preconditions: { uid } });
    } catch (error) {
      if (!isApiError(error, "NotFound")) throw error; // Another client has deleted the claim.
    }
  }

  /**
   * Whether the consumer still uses the claim. The informer may be late, so the API server is asked
   * before a pod counts as gone.
   */
  async #isUsing(
    { apiGroup, resource, name, uid }: ResourceClaimConsumerReference,
    namespace: string | undefined,
  ): Promise<boolean> {
    if (apiGroup || resource !== "pods") return true; // The component that added it must remove it.
    const known = this.#pods.get(keyText({ namespace, name }));
    const pod =
      known?.metadata.uid === uid
        ? known
        : await ifFound(this.#context.client.get(PODS, { namespace, name }));
    return pod !== undefined && pod.metadata.uid === uid && !noLongerNeedsClaims(pod);
  }
}

function claimKeys(pod: Pod): string[] {
  const { namespace } = pod.metadata;
  return claimEntriesOf(pod).flatMap((entry) => {
    const found = claimNameOf(pod, entry);
    return found.kind === "named" ? [keyText({ namespace, name: found.name })] : [];
  });
}
