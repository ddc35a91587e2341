/**
 * Lets a tool load a program and collect its controllers without running them. The list is global,
 * because the program may have its own copy of this module.
 */
import type { Controller } from "../controller/controller.ts";

const KEY: unique symbol = Symbol.for("sagong.dev/recorded-runs");

const place = globalThis as { [KEY]?: Controller[] | undefined };

/** The list to which `run()` adds its controllers instead of starting them. Undefined in a normal program. */
export function recordedRuns(): Controller[] | undefined {
  return place[KEY];
}

/** Calls `load`. Resolves with its result and with the controllers that `load` would have run. */
export async function recordRuns<T>(
  load: () => Promise<T>,
): Promise<{ readonly controllers: readonly Controller[]; readonly loaded: T }> {
  const controllers: Controller[] = [];
  place[KEY] = controllers;
  try {
    return { loaded: await load(), controllers };
  } finally {
    place[KEY] = undefined;
  }
}
