import type { AbortSignalLike } from "./clock.js";

declare const AbortSignal: { any<Signal>(signals: readonly Signal[]): Signal };
declare const process: { readonly versions: { readonly node: string } } | undefined;

/** Later versions do not leak, and their internals may change. */
const NEEDS_PRUNING = typeof process === "object" && Number.parseInt(process.versions.node) < 24;
/** Dead references are removed whenever a signal has a multiple of this many references. */
const PRUNE_EVERY = 256;

/**
 * `AbortSignal.any` without the leak of Node 20. There, a source keeps a weak reference for each
 * call. A signal that lives as long as the process would fill its set, and the next call would throw.
 */
export function anySignal<Signal extends AbortSignalLike>(signals: readonly Signal[]): Signal {
  // oxlint-disable-next-line no-restricted-properties
  const combined = AbortSignal.any(signals);
  if (!NEEDS_PRUNING) return combined;
  for (const source of findReferences(combined, "kSourceSignals") ?? []) {
    const dependants = findReferences(source.deref() ?? {}, "kDependantSignals");
    if (!dependants || dependants.size % PRUNE_EVERY !== 0) continue;
    for (const dependant of dependants) if (!dependant.deref()) dependants.delete(dependant);
  }
  return combined;
}

/** Returns one of Node's internal sets, or undefined if the signal has none. */
function findReferences(signal: object, name: string): Set<WeakRef<object>> | undefined {
  const key = Object.getOwnPropertySymbols(signal).find(({ description }) => description === name);
  return key && Reflect.get(signal, key);
}
