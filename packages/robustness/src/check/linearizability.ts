/**
 * Linearizability of the key-value history, over all keys at once (Herlihy and Wing 1990; etcd API
 * guarantees, "Linearizability").
 *
 * Verified:
 * - every answer equals the model's answer (model/evaluate.ts) at its revision: pairs with their
 *   revisions, versions and leases, counts, limits, comparisons, previous pairs;
 * - every revision is the effect of one request or one expired lease. No request takes effect
 *   twice, and a refused request never does;
 * - real time: an answer's revision is not older than one that was known before its call, and not
 *   newer than the requests before its return allow. Watches count as knowing the events that they
 *   delivered;
 * - serializable reads: they return a state that the store had at the latest when they returned;
 * - compaction: compacted revisions are refused, and others are answered. At most one compaction
 *   per revision succeeds, and only for revisions that exist.
 * Not verified:
 * - refusals for other reasons (for leases that are gone see leases.ts), and that requests are
 *   executed at all;
 * - anything that depends on a gap (see store-sequence.ts);
 * - compactions with an unknown outcome: each refusal may treat them as done or not done.
 * Assumptions: values are unique (H2), and nobody else writes. In a shared store, a revision that no
 * request explains counts as the write of another program.
 *
 * Why this is sufficient. A history is linearizable if there is an order of its operations that the
 * model allows and that respects real time. The model's state is a revision and a compacted
 * revision. Each write makes exactly one revision, the next one, and returns it. So the order
 * contains the writes in the order of their revisions, and the state at each revision follows from
 * the writes up to it. Each successful compaction returns the revision at which it happened, and
 * compactions happen in the order of the revisions that they compact. So the order of all changes,
 * and all states between them, are known without a search.
 *
 * An operation that changes nothing fits exactly between two positions of this order: after the
 * change that made its revision (or that caused its refusal), and before the change that would have
 * altered its answer. Operations without effect between the same changes can be in any order. So
 * the history is linearizable exactly if
 * (a) each answer equals the model's at its position;
 * (b) revisions that no answer reported can be matched to requests with an unknown outcome that
 * were called in time (explain-revisions.ts; the remaining requests may never take effect);
 * (c) there are moments for all changes that respect real time (real-time.ts).
 *
 * A request with an unknown outcome only requires that its change is not before its call. Whether
 * this is compatible with the other changes does not depend on the rest of the matching. So (b) and
 * (c) can be decided one after the other.
 */
import { assert } from "@sagong/base";
import { isEtcdError } from "@sagong/kv/client";
import type { History, KvRequest, KvResponse, Operation, Violation } from "../history/history.ts";
import { eventRevision } from "../history/recording.ts";
import type { CheckContext } from "./check-context.ts";
import { describeOperation } from "./describe-operation.ts";
import { explainRevisions } from "./explain-revisions.ts";
import { describeEvents, differenceOf } from "./model/compare-answers.ts";
import { evaluate } from "./model/evaluate.ts";
import { FIRST_REVISION } from "./model/versioned-store.ts";
import { type Bound, RealTimeOrder } from "./real-time.ts";
import { stepsOf } from "./request-effects.ts";
import {
  hasWritten,
  linearizabilityViolation,
  sequenceOf,
  type StoreSequence,
} from "./store-sequence.ts";
import { describeWatch } from "./watch/watch-batches.ts";

export function checkLinearizable(
  history: History,
  context: CheckContext = {},
  sequence: StoreSequence = sequenceOf(history, context),
): readonly Violation[] {
  return [
    ...sequence.violations,
    ...checkAnswers(history, sequence),
    ...new OrderChecker(history, context, sequence).check(),
  ];
}

/** (a): every answer equals the model's answer at that revision. */
function checkAnswers({ operations }: History, { store }: StoreSequence): readonly Violation[] {
  const violations: Violation[] = [];
  for (const operation of operations) {
    const { request, outcome } = operation;
    if (outcome.kind !== "answered") continue;
    const { response } = outcome;
    const { revision } = response;
    const fault = (text: string): void => {
      violations.push(
        linearizabilityViolation(`${text}\n    ${describeOperation(operation)}`, operation),
      );
    };
    // Revisions after the last one were already reported.
    if (revision > store.lastRevision) continue;
    if (revision < FIRST_REVISION || (hasWritten(response) && revision === FIRST_REVISION)) {
      fault(`An answer of revision ${revision}, at which no store was when it did this`);
      continue;
    }
    if (request.kind === "compact") {
      if (request.revision > revision) fault("A compaction of a revision that was not there");
      continue;
    }
    const before = revisionBefore(response);
    for (const past of pastRevisionsOf(request, response)) {
      if (past > before) fault(`A read of revision ${past}, when the store was at ${before}`);
    }
    const { answer, isCertain } = evaluate(store, before, request);
    const difference = isCertain ? differenceOf(response, answer) : undefined;
    if (difference !== undefined) fault(`An answer is not the model's: ${difference}`);
  }
  return violations;
}

/** The revision of the state on which the request was evaluated. */
function revisionBefore(response: KvResponse): number {
  return hasWritten(response) ? response.revision - 1 : response.revision;
}

/** Checks the conditions (b) and (c) of the file comment. */
class OrderChecker {
  readonly #history: History;
  readonly #context: CheckContext;
  readonly #sequence: StoreSequence;
  readonly #violations: Violation[] = [];
  /** Acknowledged compactions, ordered by the revision that they compact. */
  readonly #compactions: readonly Compaction[];
  /**
   * The position of each revision's write among all changes. Compactions are positioned between the
   * writes.
   */
  readonly #places: readonly number[];
  readonly #time: RealTimeOrder;
  readonly #unknownCompactions: readonly Operation[];

  constructor(history: History, context: CheckContext, sequence: StoreSequence) {
    this.#history = history;
    this.#context = context;
    this.#sequence = sequence;
    const { lastRevision } = sequence.store;
    const { hasInexactCompactions: isInexact = false } = context;
    const compactions = history.operations.filter(({ request }) => request.kind === "compact");
    const acknowledged = (isInexact ? [] : compactions)
      .flatMap((operation) => compactionOf(operation, lastRevision))
      .toSorted((a, b) => a.madeAt - b.madeAt || a.revision - b.revision);
    const places: number[] = [];
    let place = 0;
    let next = 0;
    for (let revision = FIRST_REVISION; revision <= lastRevision; revision++) {
      // The first revision is not a change, so it has position 0.
      if (revision > FIRST_REVISION) place++;
      places[revision] = place;
      for (let one = acknowledged[next]; one?.madeAt === revision; one = acknowledged[++next]) {
        one.place = ++place;
      }
    }
    this.#compactions = acknowledged;
    this.#unknownCompactions = compactions.filter(
      ({ outcome }) => outcome.kind === "unknown" || (isInexact && outcome.kind === "answered"),
    );
    this.#places = places;
    this.#time = new RealTimeOrder(place);
  }

  check(): readonly Violation[] {
    this.#checkCompactions();
    for (const operation of this.#history.operations) this.#place(operation);
    this.#placeWatches();
    this.#explainUnreportedRevisions();
    for (const { notBefore, notAfter } of this.#time.contradictions()) {
      const text =
        `Time goes back: the second operation began after the first, but missed its result:` +
        `\n    ${notAfter.witness()}\n    ${notBefore.witness()}`;
      const { atMs } = notBefore;
      this.#violations.push({
        guarantee: "linearizable",
        text,
        ...(atMs !== undefined && { atMs }),
      });
    }
    return this.#violations;
  }

  /** The compacted revision must never decrease in the order in which the compactions happened. */
  #checkCompactions(): void {
    for (const [i, { operation, revision }] of this.#compactions.entries()) {
      const before = this.#compactions[i - 1];
      if (!before || before.revision < revision) continue;
      this.#addViolation("A compaction of what was compacted already", operation, before.operation);
    }
  }

  #place(operation: Operation): void {
    const { outcome, request } = operation;
    if (outcome.kind === "unknown") return;
    if (outcome.kind === "refused") return this.#placeRefused(operation, outcome.error);
    const { response } = outcome;
    const place = this.#positionOf(response.revision);
    if (place === undefined) return;
    const { called, returned } = boundsOf(operation);
    if (request.kind === "compact") {
      const own = this.#compactions.find((one) => one.operation === operation);
      if (!own) return;
      this.#time.addLowerBound(own.place, called);
      this.#time.addUpperBound(own.place, returned);
      return;
    }
    this.#time.addUpperBound(place, returned);
    if (isSerializable(request)) return;
    // The operation's own change. For a read, this is the next change, which would have altered the
    // answer.
    const next = hasWritten(response) ? place : this.#positionOf(response.revision + 1);
    if (next !== undefined) this.#time.addLowerBound(next, called);
    this.#placeBeforeCompaction(operation, response, place);
  }

  /** An old revision that was read must not have been compacted yet. */
  #placeBeforeCompaction(operation: Operation, response: KvResponse, place: number): void {
    for (const past of pastRevisionsOf(operation.request, response)) {
      const compaction = this.#compactionAbove(past);
      if (!compaction) continue;
      if (compaction.place > place) {
        this.#time.addLowerBound(compaction.place, boundsOf(operation).called);
      } else {
        const text = `A read of revision ${past}, which had been compacted`;
        this.#addViolation(text, operation, compaction.operation);
      }
    }
  }

  #placeRefused(operation: Operation, error: string): void {
    const { request } = operation;
    const { called, returned } = boundsOf(operation);
    const asked = request.kind === "compact" ? [request.revision - 1] : pastRevisionsOf(request);
    if (isEtcdError(error, "compacted")) {
      // Any of a transaction's ranges may be the cause.
      const lowest = Math.min(...asked);
      if (this.#mayBeCompacted(lowest, operation)) return;
      const compaction = this.#compactionAbove(lowest);
      if (compaction) this.#time.addUpperBound(compaction.place, returned);
      else this.#addViolation("Refused as compacted, which it was not", operation);
    } else if (isEtcdError(error, "futureRevision")) {
      if (isSerializable(request)) return;
      if (asked.length === 0)
        return this.#addViolation("Refused for the future, unasked", operation);
      const highest = Math.max(...asked) + (request.kind === "compact" ? 1 : 0);
      const place = this.#positionOf(highest);
      if (place !== undefined) this.#time.addLowerBound(place, called);
    }
  }

  /**
   * Whether the refusal can be explained by an automatic compaction or by a compaction with an
   * unknown outcome.
   */
  #mayBeCompacted(revision: number, { returnedAt = Infinity }: Operation): boolean {
    if (this.#context.compactsItself === true) return true;
    return this.#unknownCompactions.some(
      ({ request, calledAt }) =>
        request.kind === "compact" && request.revision > revision && calledAt < returnedAt,
    );
  }

  /** A client knows of a revision from the moment at which a watch reports it. */
  #placeWatches(): void {
    for (const watch of this.#history.watches) {
      for (const { at: moment, atMs, headerRevision, events } of watch.responses) {
        const last = events.at(-1);
        const revision = Math.max(headerRevision, last ? eventRevision(last) : 0);
        const place = this.#positionOf(revision);
        if (place === undefined) continue;
        const witness = (): string =>
          `[${moment}] ${describeWatch(watch)} told of revision ${revision}`;
        this.#time.addUpperBound(place, { moment, witness, atMs });
      }
    }
  }

  /** (b): revisions that no answer reported. */
  #explainUnreportedRevisions(): void {
    const { store, writers } = this.#sequence;
    const deadlines = this.#time.deadlines();
    const revisions: { revision: number; deadline: number | undefined }[] = [];
    for (let revision = FIRST_REVISION + 1; revision <= store.lastRevision; revision++) {
      if (writers.has(revision) || !store.eventsOf(revision)?.length) continue;
      const deadline = deadlines[this.#positionOf(revision) ?? 0]?.moment;
      revisions.push({ revision, deadline });
    }
    const operations = this.#history.operations.filter(({ outcome }) => outcome.kind === "unknown");
    const explanation = explainRevisions(revisions, { store, operations });
    for (const [revision, operation] of explanation.writers) {
      this.#time.addLowerBound(this.#positionOf(revision) ?? 0, boundsOf(operation).called);
    }
    if (this.#context.isShared) return;
    for (const { revision, fitting } of explanation.unexplained) {
      const events = describeEvents(store.eventsOf(revision));
      const others = fitting.map((one) => `\n    ${describeOperation(one)}`).join("");
      const but = others === "" ? "" : `, for these were called too late or did another:${others}`;
      this.#violations.push({
        guarantee: "linearizable",
        text: `Revision ${revision} is nobody's, or a second effect of somebody's: ${events}${but}`,
      });
    }
  }

  /** The position of a revision; undefined if the store never reached it. */
  #positionOf(revision: number): number | undefined {
    return this.#places[revision];
  }

  /** The first acknowledged compaction that makes `revision` unreadable. */
  #compactionAbove(revision: number): Compaction | undefined {
    return this.#compactions.find((one) => one.revision > revision);
  }

  #addViolation(text: string, ...operations: readonly [Operation, ...Operation[]]): void {
    const lines = operations.map((operation) => `\n    ${describeOperation(operation)}`);
    this.#violations.push(linearizabilityViolation(`${text}:${lines.join("")}`, operations[0]));
  }
}

interface Compaction {
  readonly operation: Operation;
  /** The compacted revision. Older revisions cannot be read after the compaction. */
  readonly revision: number;
  /** The store's revision when the compaction happened. */
  readonly madeAt: number;
  place: number;
}

function compactionOf(operation: Operation, lastRevision: number): readonly Compaction[] {
  const { request, outcome } = operation;
  if (request.kind !== "compact" || outcome.kind !== "answered") return [];
  const madeAt = outcome.response.revision;
  if (madeAt < FIRST_REVISION || madeAt > lastRevision) return [];
  return [{ operation, revision: request.revision, madeAt, place: 0 }];
}

function boundsOf(operation: Operation): { readonly called: Bound; readonly returned: Bound } {
  const { calledAt, calledMs, returnedAt, returnedMs, outcome } = operation;
  const witness = (): string => describeOperation(operation);
  assert(
    outcome.kind === "unknown" || returnedAt !== undefined,
    `An operation with an outcome did not return: ${witness()}`,
  );
  return {
    called: { moment: calledAt, witness, atMs: returnedMs ?? calledMs },
    returned: { moment: returnedAt ?? Infinity, witness, atMs: returnedMs ?? calledMs },
  };
}

/**
 * Whether a member may answer the request without a quorum, from its current state or any earlier
 * one.
 */
function isSerializable(request: KvRequest): boolean {
  if (request.kind === "range") return request.serializable === true;
  if (request.kind !== "txn") return false;
  return [...request.success, ...request.failure].every(
    (step) => step.kind === "range" && step.serializable === true,
  );
}

/**
 * Returns the old revisions that the request explicitly asks for. For an unanswered transaction,
 * includes both branches.
 */
function pastRevisionsOf(request: KvRequest, response?: KvResponse): readonly number[] {
  return stepsOf(request, response).flatMap((step) =>
    step.kind === "range" && step.revision !== undefined && step.revision > 0
      ? [step.revision]
      : [],
  );
}
