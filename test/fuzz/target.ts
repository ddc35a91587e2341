/** The interface between the fuzzer and one parser, and the checks that targets share. */
import { inspect, isDeepStrictEqual } from "node:util";
import type { Dice } from "./dice.ts";

export interface Target {
  /** Makes the case of a seed. */
  makeCase(dice: Dice): FuzzCase | Promise<FuzzCase>;
  /** Compares the parser with a program, for many inputs at once. Only long runs call it. */
  compare?(inputs: readonly Buffer[]): Promise<Comparison>;
  /** Distance between the seeds that are compared. Comparisons should take a third of the time. */
  readonly comparedEvery?: number;
  /** Number of inputs for one call of `compare`. Default: 10. */
  readonly batchCases?: number;
}

export interface FuzzCase {
  readonly input: Buffer;
  /** False if `compare` must not get the input. Some programs give a meaning to broken text. */
  readonly isComparable?: boolean;
  /**
   * Returns whether the parser accepted the input. Anything that it throws is a finding. It is also
   * called with shortened inputs.
   */
  check(input: Buffer, dice: Dice): boolean | Promise<boolean>;
}

export interface Comparison {
  /** Number of inputs that the program has read. */
  readonly compared: number;
  readonly differences: readonly Difference[];
}

/** An input that the second implementation reads differently. */
export interface Difference {
  readonly input: Buffer;
  readonly fault: CheckFailure;
}

/** A failed check. Faults of the same `kind` are reported once. */
export class CheckFailure extends Error {
  override readonly name: string = "CheckFailure";
  readonly kind: string;

  constructor(kind: string, ...details: readonly unknown[]) {
    super([kind, ...details.map(formatValue)].join("\n    "));
    this.kind = kind;
  }
}

export function expectSame(kind: string, actual: unknown, expected: unknown): void {
  if (!isDeepStrictEqual(actual, expected)) throw new CheckFailure(kind, actual, expected);
}

type ErrorType = abstract new (...args: never[]) => Error;

/** Returns undefined if `parse` throws the parser's own error. Other errors are findings. */
export function tryParse<T>(own: ErrorType, parse: () => T): T | undefined {
  try {
    return parse();
  } catch (error) {
    if (error instanceof own) return undefined;
    throw error;
  }
}

export async function tryParseAsync<T>(own: ErrorType, parsed: Promise<T>): Promise<T | undefined> {
  try {
    return await parsed;
  } catch (error) {
    if (error instanceof own) return undefined;
    throw error;
  }
}

const SHOWN_CHARACTERS = 700;

function formatValue(value: unknown): string {
  return inspect(value, { depth: 8, breakLength: Infinity, compact: true }).slice(
    0,
    SHOWN_CHARACTERS,
  );
}
