/**
 * Remembers the creations and deletions that the informer has not reported yet. The controller
 * creates and deletes nothing more until the informer reports them or five minutes pass. Otherwise
 * a lagging informer would lead to duplicate pods.
 */
import type { Clock } from "@sagong/base";

interface OwnerExpectations {
  readonly created: Set<string>;
  readonly deleted: Set<string>;
  /** Objects that the informer reported before the response to their creation arrived. */
  readonly shown: Set<string>;
  readonly sinceMs: number;
}

/** The same timeout as controller.ExpectationsTimeout. */
const LIMIT_MS = 300_000;

export class Expectations {
  readonly #clock: Clock;
  readonly #byOwner = new Map<string, OwnerExpectations>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Maximum time to wait for outstanding changes. 0: nothing is outstanding. */
  waitMs(owner: string): number {
    const expected = this.#byOwner.get(owner);
    if (!expected || expected.created.size + expected.deleted.size === 0) return 0;
    return Math.max(0, expected.sinceMs + LIMIT_MS - this.#clock.monotonicMs());
  }

  /** Starts a new set of expectations, and drops the previous one. */
  reset(owner: string): void {
    this.#byOwner.set(owner, {
      created: new Set(),
      deleted: new Set(),
      shown: new Set(),
      sinceMs: this.#clock.monotonicMs(),
    });
  }

  expectCreation(owner: string, uid: string): void {
    const expected = this.#byOwner.get(owner);
    if (!expected?.shown.has(uid)) expected?.created.add(uid);
  }

  expectDeletion(owner: string, uid: string): void {
    this.#byOwner.get(owner)?.deleted.add(uid);
  }

  /** Removes the expectation of a deletion that was refused. */
  cancelDeletion(owner: string, uid: string): void {
    this.#byOwner.get(owner)?.deleted.delete(uid);
  }

  /**
   * Handles an object that the informer reports. `isGoing`: the object is deleted or terminating.
   */
  observe(owner: string, uid: string, { isGoing }: { readonly isGoing: boolean }): void {
    const expected = this.#byOwner.get(owner);
    if (!expected) return;
    if (!expected.created.delete(uid)) expected.shown.add(uid);
    if (isGoing) expected.deleted.delete(uid);
  }

  forget(owner: string): void {
    this.#byOwner.delete(owner);
  }
}
