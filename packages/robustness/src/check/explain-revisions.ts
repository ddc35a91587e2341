/**
 * Finds the cause of revisions that no answer reported. The cause must be an expired lease, or a
 * request that has an unknown outcome and was sent early enough. Each cause explains at most one
 * revision. A deletion does not show who made it, so revisions must be matched to possible causes.
 * The search uses augmenting paths (Berge 1957; Kuhn 1955), which find a matching whenever one
 * exists.
 */
import { addToGroup, assert } from "@sagong/base";
import type { History, Operation } from "../history/history.ts";
import { areSameEvents } from "./model/compare-answers.ts";
import { evaluate } from "./model/evaluate.ts";
import { ALL_KEYS } from "./model/key-range.ts";
import { keyOf, type StoreEvent, type VersionedStore } from "./model/versioned-store.ts";
import { isDeleting, mayDelete, putValuesOf } from "./request-effects.ts";

export interface UnexplainedRevision {
  readonly revision: number;
  /** The latest moment at which the revision can have been made; undefined if there is no limit. */
  readonly deadline: number | undefined;
}

export interface RevisionExplanation {
  /** Maps each revision that a request caused to that request. */
  readonly writers: ReadonlyMap<number, Operation>;
  /**
   * Revisions without a cause. `fitting` lists requests that would match, but came too late or
   * already explain another revision.
   */
  readonly unexplained: readonly {
    readonly revision: number;
    readonly fitting: readonly Operation[];
  }[];
}

/** `operations` lists the operations whose outcome is unknown. */
export function explainRevisions(
  revisions: readonly UnexplainedRevision[],
  { store, operations }: { readonly store: VersionedStore } & Pick<History, "operations">,
): RevisionExplanation {
  const candidates = new WriterCandidates(store, operations);
  const matching = new RevisionMatching();
  const unexplained: RevisionExplanation["unexplained"][number][] = [];
  for (const { revision, deadline } of revisions) {
    const events = store.eventsOf(revision);
    assert(events !== undefined, `Cannot explain revision ${revision}: nobody saw its events`);
    const fitting = candidates.of(revision, events);
    // The cause cannot be checked if it depends on a gap.
    if (fitting === "anybody") continue;
    const inTime = fitting.filter(
      (who) => typeof who === "string" || deadline === undefined || who.calledAt <= deadline,
    );
    if (matching.add(revision, inTime)) continue;
    const requests = fitting.filter((who) => typeof who !== "string");
    unexplained.push({ revision, fitting: requests });
  }
  return { writers: matching.operations(), unexplained };
}

/** A request, or the id of a lease. */
type Explainer = Operation | string;

class WriterCandidates {
  readonly #store: VersionedStore;
  readonly #byValue = new Map<string, Operation[]>();
  readonly #deleting: readonly Operation[];

  constructor(store: VersionedStore, operations: readonly Operation[]) {
    this.#store = store;
    for (const operation of operations) {
      for (const value of putValuesOf(operation.request)) {
        addToGroup(this.#byValue, value, operation);
      }
    }
    this.#deleting = operations.filter(isDeleting);
  }

  of(revision: number, events: readonly StoreEvent[]): readonly Explainer[] | "anybody" {
    const put = events.find((event) => event.kind === "put");
    const possible = put
      ? (this.#byValue.get(put.kv.value) ?? [])
      : this.#deleting.filter((operation) =>
          events.every((one) => mayDelete(operation, keyOf(one))),
        );
    const found: Explainer[] = [];
    let isCertain = true;
    for (const operation of possible) {
      if (operation.request.kind === "compact") continue;
      const evaluation = evaluate(this.#store, revision - 1, operation.request);
      if (!evaluation.isCertain) isCertain = false;
      if (areSameEvents(evaluation.events, events)) found.push(operation);
    }
    const lease = put ? undefined : this.#leaseOf(revision, events);
    if (lease !== undefined) found.push(lease);
    return isCertain ? found : "anybody";
  }

  /**
   * Returns the lease whose expiry explains these deletions. An expiry deletes all of the lease's
   * keys in one revision, so the deleted keys must match exactly.
   */
  #leaseOf(revision: number, events: readonly StoreEvent[]): string | undefined {
    const [first] = events;
    const before = revision - 1;
    const lease = first && this.#store.get(keyOf(first), before)?.lease;
    if (lease === undefined) return undefined;
    const keys = this.#store
      .keysIn(ALL_KEYS)
      .filter((key) => this.#store.get(key, before)?.lease === lease);
    // Ordered by key, as in etcd.
    const deleted = events.map(keyOf);
    const isWhole = keys.length === deleted.length && keys.every((key, i) => key === deleted[i]);
    return isWhole ? lease : undefined;
  }
}

class RevisionMatching {
  readonly #candidates = new Map<number, readonly Explainer[]>();
  readonly #revisionOf = new Map<Explainer, number>();

  /**
   * Adds a revision. Returns false if no matching explains both this revision and all earlier ones.
   */
  add(revision: number, candidates: readonly Explainer[]): boolean {
    this.#candidates.set(revision, candidates);
    return this.#augment(revision, new Set());
  }

  operations(): ReadonlyMap<number, Operation> {
    const operations = new Map<number, Operation>();
    for (const [who, revision] of this.#revisionOf) {
      if (typeof who !== "string") operations.set(revision, who);
    }
    return operations;
  }

  #augment(revision: number, tried: Set<Explainer>): boolean {
    for (const who of this.#candidates.get(revision) ?? []) {
      if (tried.has(who)) continue;
      tried.add(who);
      const other = this.#revisionOf.get(who);
      if (other !== undefined && !this.#augment(other, tried)) continue;
      this.#revisionOf.set(who, revision);
      return true;
    }
    return false;
  }
}
