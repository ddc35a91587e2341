/**
 * Node's own timers and clocks, whatever a test has faked or will fake. The bundler makes all code
 * of the package use these instead of the globals, the bundled libraries included: see
 * scripts/build/bundle/unfaked-platform.mjs. No source file imports them.
 */
import { performance as nodePerformance } from "node:perf_hooks";
import timers from "node:timers";
import { rootClass } from "./root-class.ts";

// Jest fakes only the globals of its sandbox, and leaves `node:timers` alone.
export const setTimeout: typeof timers.setTimeout = original(timers, "setTimeout");
export const clearTimeout: typeof timers.clearTimeout = original(timers, "clearTimeout");
export const setInterval: typeof timers.setInterval = original(timers, "setInterval");
export const clearInterval: typeof timers.clearInterval = original(timers, "clearInterval");
export const setImmediate: typeof timers.setImmediate = original(timers, "setImmediate");
export const clearImmediate: typeof timers.clearImmediate = original(timers, "clearImmediate");
export const nextTick: typeof process.nextTick = original(process, "nextTick");
export const queueMicrotask: (callback: () => void) => void = original(
  globalThis,
  "queueMicrotask",
);
export const Date: DateConstructor = rootClass(globalThis.Date, Object);
export const performance: typeof nodePerformance = nodePerformance;

/** Replaces `Date.now()`, which a spy changes on the original class. */
export function dateNow(): number {
  return new Date().getTime();
}

/** Replaces `performance.now()`, which a spy hides with a property of the instance. */
export const performanceNow: () => number =
  // Bun has the method on the instance.
  (Object.getPrototypeOf(nodePerformance).now ?? Reflect.get(nodePerformance, "now")).bind(
    nodePerformance,
  );

/** Replaces `AbortSignal.timeout()`, which `mock.timers` fakes. */
export const timeoutSignal: (ms: number) => AbortSignal =
  globalThis.AbortSignal.timeout.bind(AbortSignal);

/** Finds the function behind a fake of vitest, Jest or sinon. All three keep it on the fake's clock. */
function original<Owner, Name extends keyof Owner & string>(owner: Owner, name: Name): Owner[Name] {
  // Other functions have no `clock`.
  const found = owner[name] as { name: string; clock?: Record<string, Owner[Name]> };
  if (found.name.startsWith("bound #")) {
    process.emitWarning(
      `mock.timers has hidden ${name}(), so Sagong's timers stand still. Import Sagong before you call mock.timers.enable().`,
      "SagongWarning",
    );
  }
  return found.clock?.[`_${name}`] ?? owner[name];
}
