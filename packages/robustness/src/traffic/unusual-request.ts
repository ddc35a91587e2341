/**
 * Generates requests that validation accepts but programs rarely send: open and empty ranges,
 * nested transactions, range comparisons, and unusual keys. An open-ended deletion never conflicts
 * with a put, and a nested deletion never conflicts with an earlier nested put. A transaction may
 * therefore change a key up to three times. The generator does not know the validation rules: the
 * store refuses some of its transactions, and those must have no effect.
 */
import type { Random } from "@sagong/base";
import type { PutOp, TxnCompare, TxnOp, TxnStep } from "../history/history.ts";
import { randomBetween, randomChance, oneOf, shuffle, pickWeighted } from "./random-choices.ts";

/** The key prefix for these requests. It sorts last, so open ranges contain no other keys. */
export const UNUSUAL_PREFIX = "z";
/** The `range_end` that means "to the end of all keys". */
export const TO_THE_END = "\0";
const DEPTH_MAX = 2;
const STEPS: readonly [number, number] = [1, 4];

export interface RequestInputs {
  readonly random: Random;
  readonly keys: readonly string[];
  readonly newValue: () => string;
  /** The lease for some of the puts. */
  readonly lease: string | undefined;
}

/** Keys that are prefixes of each other, and two long keys that differ only in their last byte. */
export function unusualKeys(longKeyBytes: number): readonly string[] {
  const long = "b".padEnd(longKeyBytes - 2, "~");
  return ["", "\0", "a", "a\0", "é", `${long}1`, `${long}2`].map((end) => UNUSUAL_PREFIX + end);
}

export function nextUnusualRequest(material: RequestInputs): TxnStep {
  const generator = new RequestGenerator(material);
  return randomChance(material.random, 0.7) ? generator.txn(0) : generator.step(DEPTH_MAX);
}

class RequestGenerator {
  readonly #material: RequestInputs;
  /** Keys that the request has not put yet. Validation refuses most second puts. */
  readonly #unused: string[];

  constructor(material: RequestInputs) {
    this.#material = material;
    this.#unused = shuffle(material.random, material.keys);
  }

  txn(depth: number): TxnOp {
    const { random } = this.#material;
    const compares = Array.from({ length: randomBetween(random, [0, 1]) }, () => this.#compare());
    const success = this.#branch(depth);
    return {
      kind: "txn",
      compares,
      success,
      failure: compares.length > 0 ? this.#branch(depth) : [],
    };
  }

  step(depth: number): TxnStep {
    const { random } = this.#material;
    const txn = depth < DEPTH_MAX ? 2 : 0;
    switch (pickWeighted(random, { put: 5, delete: 3, range: 2, txn })) {
      case "put":
        return this.#put();
      case "delete":
        return { kind: "delete", ...this.#range(), prevKv: randomChance(random, 0.3) };
      case "range":
        return { kind: "range", ...this.#range(), limit: oneOf(random, [0, 0, 2]) };
      case "txn":
        return this.txn(depth + 1);
    }
  }

  /**
   * Some branches begin and end with the same open-ended deletion. Random choice alone would rarely
   * produce that.
   */
  #branch(depth: number): TxnStep[] {
    const { random, keys } = this.#material;
    const steps = Array.from({ length: randomBetween(random, STEPS) - depth }, () =>
      this.step(depth),
    );
    if (!randomChance(random, 0.1)) return steps;
    const deletion = { kind: "delete", key: oneOf(random, keys), rangeEnd: TO_THE_END } as const;
    return [deletion, ...steps, deletion];
  }

  #put(): PutOp {
    const { random, keys, newValue, lease } = this.#material;
    const key = this.#unused.pop() ?? oneOf(random, keys);
    const put = { kind: "put", key, value: newValue(), prevKv: randomChance(random, 0.3) } as const;
    if (randomChance(random, 0.05)) return { ...put, ignoreLease: true };
    return lease !== undefined && randomChance(random, 0.4) ? { ...put, lease } : put;
  }

  /** A bounded range is empty if its end is not above its key. */
  #range(): { readonly key: string; readonly rangeEnd?: string } {
    const { random, keys } = this.#material;
    const key = oneOf(random, keys);
    const rangeEnd = {
      open: TO_THE_END,
      bounded: oneOf(random, keys),
      single: undefined,
    }[pickWeighted(random, { open: 4, bounded: 2, single: 1 })];
    return rangeEnd === undefined ? { key } : { key, rangeEnd };
  }

  #compare(): TxnCompare {
    const { random } = this.#material;
    const result = oneOf(random, ["=", "!=", "<", ">"] as const);
    return { ...this.#range(), target: "version", result, operand: randomBetween(random, [0, 2]) };
  }
}
