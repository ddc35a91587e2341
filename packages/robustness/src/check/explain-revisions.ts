/**
 * Finds the cause of revisions that no answer reported. Each must be the effect of a request with
 * an unknown outcome that was made in time, or of an expired lease. Each cause explains at most one
 * revision. A deletion does not show who made it, so this is a matching between revisions and
 * possible causes. It is found by augmenting paths (Berge 1957; Kuhn 1955), which find a matching
 * whenever there is one.
 */
import { addToGroup, assert } from "@sagong/base";
import type { History, Operation } from "../history/history.js";
import { areSameEvents } from "./model/compare-answers.js";
import { evaluate } from "./model/evaluate.js";
import { ALL_KEYS } from "./model/key-range.js";
import { keyOf, type StoreEvent, type VersionedStore } from "./model/versioned-store.js";
import { isDeleting, mayDelete, putValuesOf } from "./request-effects.js";

export interface UnexplainedRevision {
  readonly revision: number;
  /** The latest moment at which the revision can have been made; undefined if there is no limit. */
  readonly deadline: number | undefined;
}

export interface Explanation {
  /** By revision: the request that must have made it, if it was a request. */
  readonly writers: ReadonlyMap<number, Operation>;
  /**
   * Revisions without a cause. `fitting` contains requests that would match, but were too late or
   * explain another revision.
   */
  readonly unexplained: readonly {
    readonly revision: number;
    readonly fitting: readonly Operation[];
  }[];
}

/** `operations` are those with an unknown outcome. */
export function explainRevisions(
  revisions: readonly UnexplainedRevision[],
  { store, operations }: { readonly store: VersionedStore } & Pick<History, "operations">,
): Explanation {
  const candidates = new Candidates(store, operations);
  const matching = new Matching();
  const unexplained: Explanation["unexplained"][number][] = [];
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

class Candidates {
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

  /** The lease whose keys were deleted, if these are exactly all of its keys: an expired lease makes one revision. */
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

class Matching {
  readonly #candidates = new Map<number, readonly Explainer[]>();
  readonly #revisionOf = new Map<Explainer, number>();

  /** Adds a revision. Returns false if it cannot be explained together with all earlier ones. */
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
