/**
 * Defaults and checks that belong to a type, wherever it is used: in a pod, in the template of a
 * controller, or in a custom resource that embeds it.
 */
import type { FieldErrors } from "../validation/field-errors.js";

export interface TypeDefinition<T> {
  /**
   * Sets defaults and converts to the canonical form. Must be idempotent, and return a complete
   * value unchanged. Also runs for stored objects, so that objects of older releases look like new
   * ones.
   */
  complete?(value: T): T;
  /**
   * Reports errors. The rules of a kind may call this themselves, at the place where Kubernetes
   * reports the error. Begins with `FieldErrors.begin`, so that each part is checked once.
   */
  check?(value: T, at: string, errors: FieldErrors): void;
}

/** Adds missing defaults. Returns the same value if none is missing. */
export function withDefaults<T extends object>(value: T, defaults: Partial<T>): T {
  let complete: T | undefined;
  for (const key of Object.keys(defaults) as (keyof T)[]) {
    if (value[key] !== undefined) continue;
    // V8 adds fields to a plain `{ ...value }` many times slower than to this copy.
    complete ??= { ...NO_FIELDS, ...value };
    complete[key] = defaults[key] as T[typeof key]; // One of the given defaults.
  }
  return complete ?? value;
}

const NO_FIELDS = {};

/** A type that has defaults but no checks. */
export function defineDefaults<T extends object>(defaults: Partial<T>): TypeDefinition<T> {
  return { complete: (value) => withDefaults(value, defaults) };
}
