/**
 * Defaults and checks that belong to a type, wherever it is used: in a pod, in the template of a
 * controller, or in a custom resource that embeds it.
 */
import type { FieldErrors } from "../validation/field-errors.ts";

export interface TypeDefinition<T> {
  /**
   * Sets defaults and converts to the canonical form. Must be idempotent, and must return an
   * already complete value unchanged. Also runs on stored objects, so that objects from older
   * releases look like new objects.
   */
  complete?(value: T): T;
  /**
   * Reports errors. A kind's rules may call this directly, to report errors in Kubernetes' order.
   * Starts with `FieldErrors.begin`, so that each part is checked once.
   */
  check?(value: T, at: string, errors: FieldErrors): void;
}

/** Adds missing defaults. Returns the same value if none is missing. */
export function withDefaults<T extends object>(value: T, defaults: Partial<T>): T {
  let complete: T | undefined;
  for (const key of Object.keys(defaults) as (keyof T)[]) {
    if (value[key] !== undefined) continue;
    // V8 adds fields to this copy many times faster than to a plain `{ ...value }`.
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
