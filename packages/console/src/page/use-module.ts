import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { outages } from "./stream.ts";

/** Loads a large library on first use. A failed load is repeated when an outage ends. */
export function useModule<M>(load: () => Promise<M>): {
  readonly module?: M;
  readonly error?: unknown;
} {
  const state = useSignal<{ readonly module?: M; readonly error?: unknown }>({});
  useEffect(() => {
    if (state.peek().module) return;
    load().then(
      (module) => (state.value = { module }),
      (error: unknown) => (state.value = { error }),
    );
  }, [outages.value]);
  return state.value;
}
