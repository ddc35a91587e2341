/**
 * Owns the phase of a store, and the commits of its backend. All writers share one batch of the
 * backend, so a commit at the wrong time would store half of a transaction.
 *
 *     applying ⇄ idle ⇄ replacing        an error in any phase ─▶ failed
 *
 * P1 a batch of entries commits once, at its end. All other work commits only in the idle phase.
 * P2 nothing is read while a snapshot replaces the database, or after that has failed.
 */
import { AssertionError } from "@sagong/base";
import type { Backend } from "./backend.ts";
import type { Steps, Wait } from "./steps.ts";
import type { WorkBudget } from "./work-budget.ts";

type Phase =
  | { readonly kind: "idle" }
  | { readonly kind: "applying"; readonly batch: Steps<void, Wait> }
  | { readonly kind: "replacing"; readonly readers: (() => void)[] }
  | { readonly kind: "failed"; readonly error: unknown; readonly canRead: boolean };

export class StorePhase {
  readonly #backend: Pick<Backend, "commit">;
  #phase: Phase = { kind: "idle" };
  #generation = 0;

  constructor(backend: Pick<Backend, "commit">) {
    this.#backend = backend;
  }

  /** Number of times that a snapshot has replaced the content. */
  get generation(): number {
    return this.#generation;
  }

  is(kind: Phase["kind"]): boolean {
    return this.#phase.kind === kind;
  }

  /** A batch does not hinder readers, because they name their revision. */
  get canRead(): boolean {
    return this.#phase.kind === "failed" ? this.#phase.canRead : !this.is("replacing");
  }

  /** Reads at once, or after the replacement. Rejects if the replacement fails. */
  whenReadable<T>(read: () => T): T | Promise<Awaited<T>> {
    return this.canRead ? read() : this.#readLater(read);
  }

  /** Runs a step of background work, and commits its writes. */
  commitStep<T>(step: () => T): T {
    this.#expect("idle", "commit a step");
    const result = step();
    this.#backend.commit();
    return result;
  }

  /** The last step of `batch` must call `commitBatch`. */
  beginBatch(batch: Steps<void, Wait>): void {
    this.#expect("idle", "begin a batch");
    this.#phase = { kind: "applying", batch };
  }

  /** Runs one slice of the batch, if there is a batch. Returns the wait at which the slice has ended. */
  continueBatch(budget: Pick<WorkBudget, "runSlice">): Wait | undefined {
    if (this.#phase.kind !== "applying") return undefined;
    const { done, value } = budget.runSlice(this.#phase.batch);
    return done || typeof value === "number" ? undefined : value;
  }

  commitBatch(): void {
    this.#expect("applying", "commit a batch");
    this.#backend.commit();
    this.#phase = { kind: "idle" };
  }

  beginReplacement(): void {
    this.#expect("idle", "begin a replacement");
    this.#phase = { kind: "replacing", readers: [] };
  }

  endReplacement(): void {
    this.#expect("replacing", "end a replacement");
    this.#generation++;
    this.#wakeReaders();
    this.#phase = { kind: "idle" };
  }

  /** Nothing commits from now on. The caller stops the member. */
  fail(error: unknown): void {
    this.#wakeReaders();
    this.#phase = { kind: "failed", error, canRead: this.canRead };
  }

  async #readLater<T>(read: () => T): Promise<Awaited<T>> {
    while (this.#phase.kind === "replacing") {
      const { readers } = this.#phase;
      await new Promise<void>((resolve) => readers.push(resolve));
    }
    if (this.#phase.kind === "failed") throw this.#phase.error;
    return await read();
  }

  #wakeReaders(): void {
    if (this.#phase.kind === "replacing") for (const wake of this.#phase.readers) wake();
  }

  #expect(kind: Phase["kind"], action: string): void {
    if (this.is(kind)) return;
    throw new AssertionError(
      `Cannot ${action}: the store is ${this.#phase.kind}, expected ${kind}`,
    );
  }
}
