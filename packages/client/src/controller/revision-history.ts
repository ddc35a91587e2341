/**
 * Keeps the ControllerRevisions of an owner: one for each template that the owner has had, up to
 * its history limit.
 */
import {
  apiVersionOf,
  CONTROLLER_REVISIONS,
  ifNew,
  keyOf,
  type Resource,
  type Stored,
} from "@sagong/api";
import type { ControllerRevision } from "@sagong/api/gen/apps-v1";
import type { ControllerContext } from "./controller-context.ts";
import { applyClaim, filterClaimable, planClaim } from "./controller-ref-manager.ts";
import {
  templatePatchOf,
  equalTemplates,
  planRevision,
  revisionHash,
  surplusRevisions,
  type RevisionedWorkload,
  templateOf,
} from "./controller-revisions.ts";
import { deleteByUid } from "./create-and-delete.ts";
import { BY_CONTROLLER } from "./informer-indexes.ts";
import { MutationCache } from "./mutation-cache.ts";
import { controllerOf, controllerRef } from "./owner-reference.ts";
import { incrementCollisionCount } from "./write-status.ts";

export interface RevisionOwnerKind<O extends RevisionedWorkload> {
  readonly resource: Resource<O>;
  /** Label that contains the hash of a revision. */
  readonly hashLabel: string;
}

export interface Revisions {
  /** Revision of the owner's current template. */
  readonly present: Stored<ControllerRevision>;
  readonly all: readonly Stored<ControllerRevision>[];
}

/**
 * Maximum length of the owner's name in a revision's name. Together with the hash, the name must
 * still be a valid label value.
 */
const MAX_PREFIX = 223;

export class RevisionHistory<O extends RevisionedWorkload> {
  readonly #context: ControllerContext;
  readonly #owned: RevisionOwnerKind<O>;
  readonly #written: MutationCache<ControllerRevision>;

  constructor(context: ControllerContext, owned: RevisionOwnerKind<O>) {
    this.#context = context;
    this.#owned = owned;
    this.#written = new MutationCache(context.informer(CONTROLLER_REVISIONS));
  }

  /**
   * Adopts the owner's revisions, and creates one for its current template if it is missing.
   * Returns undefined if the revision's name was already taken. The collision is then counted in
   * the owner's status, and the next run uses another name.
   */
  async sync(owner: Stored<O>): Promise<Revisions | undefined> {
    const { client } = this.#context;
    const { resource } = this.#owned;
    const candidates = filterClaimable(this.#written.index(BY_CONTROLLER), owner);
    const claim = planClaim(owner, owner.spec?.selector, candidates);
    const owned = await applyClaim({ client, resource, owner }, CONTROLLER_REVISIONS, claim);
    const plan = planRevision(owner, owned);
    if (plan.kind === "keep") return { present: plan.revision, all: owned };
    const present =
      plan.kind === "create"
        ? await this.#create(owner, plan.number)
        : await this.#renumberRevision(plan.revision, plan.number);
    if (!present) return undefined;
    this.#written.cacheWrite(present);
    const others = owned.filter(({ metadata }) => metadata.uid !== present.metadata.uid);
    return { present, all: [...others, present] };
  }

  /**
   * Deletes the oldest revisions beyond the limit. `live` contains the names of the revisions that
   * existing pods use.
   */
  async truncate(owner: O, revisions: Revisions, live: ReadonlySet<string>): Promise<void> {
    const used = new Set([...live, revisions.present.metadata.name]);
    for (const one of surplusRevisions(owner, { revisions: revisions.all, live: used })) {
      await deleteByUid(this.#context.client, CONTROLLER_REVISIONS, one);
    }
  }

  #renumberRevision(
    revision: ControllerRevision,
    number: number,
  ): Promise<Stored<ControllerRevision>> {
    const patch = { metadata: { uid: revision.metadata.uid }, revision: number };
    return this.#context.client.patch(CONTROLLER_REVISIONS, keyOf(revision), patch, {
      type: "merge",
    });
  }

  async #create(
    owner: Stored<O>,
    revision: number,
  ): Promise<Stored<ControllerRevision> | undefined> {
    const { resource, hashLabel } = this.#owned;
    const { client } = this.#context;
    const { name, namespace, annotations } = owner.metadata;
    const template = owner.spec?.template;
    const data = templatePatchOf(template);
    const hash = revisionHash(data, owner.status?.collisionCount);
    const kind = { apiVersion: apiVersionOf(resource), kind: resource.kind };
    const made: ControllerRevision = {
      metadata: {
        name: `${name.slice(0, MAX_PREFIX)}-${hash}`,
        namespace,
        labels: { ...template?.metadata?.labels, [hashLabel]: hash },
        // Annotations are copied because they contain the change cause, which `kubectl rollout
        // history` shows.
        ...(annotations ? { annotations } : {}),
        ownerReferences: [controllerRef(owner, kind)],
      },
      data,
      revision,
    };
    const created = await ifNew(client.create(CONTROLLER_REVISIONS, made));
    if (created) return created;
    // The name is taken. Either we created the revision and lost the response, or the revision
    // belongs to someone else and the hash must change.
    const there = await client.get(CONTROLLER_REVISIONS, keyOf(made));
    const isOurs = controllerOf(there)?.uid === owner.metadata.uid;
    if (isOurs && equalTemplates(templateOf(there), template)) return there;
    await incrementCollisionCount(client, resource, owner);
    return undefined;
  }
}
