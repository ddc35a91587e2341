import type { Clock } from "./clock.ts";

/** Records a call. `error` is the rejection reason, or undefined if the call succeeded. */
export type CallObserver = (seconds: number, error: unknown) => void;

/** Labels for each asynchronous method, keyed by method name. */
export type MethodLabels<T> = { readonly [Method in keyof T]?: string };

/**
 * Wraps `target` so that the methods named in `labels` are measured. `observerOf` is called once
 * for each of these methods. All other properties come unchanged from `target`.
 */
export function measureCalls<T extends object>(
  target: T,
  labels: MethodLabels<T>,
  { clock, observerOf }: { clock: Clock; observerOf: (label: string) => CallObserver },
): T {
  const measured = new Map<PropertyKey, unknown>();
  for (const [name, label] of Object.entries<string | undefined>(labels)) {
    const method: unknown = Reflect.get(target, name);
    if (label === undefined || typeof method !== "function") continue;
    const observe = observerOf(label);
    measured.set(name, async (...args: readonly unknown[]): Promise<unknown> => {
      const beganMs = clock.monotonicMs();
      const end = (error?: unknown): void =>
        observe((clock.monotonicMs() - beganMs) / 1_000, error);
      try {
        const result: unknown = await Reflect.apply(method, target, args);
        end();
        return result;
      } catch (error) {
        end(error ?? new Error("rejected without an error"));
        throw error;
      }
    });
  }
  return new Proxy(target, {
    get: (_, name) => {
      const own = measured.get(name);
      if (own) return own;
      const value: unknown = Reflect.get(target, name);
      // Private fields exist on the target only.
      return typeof value === "function" ? value.bind(target) : value;
    },
  });
}
