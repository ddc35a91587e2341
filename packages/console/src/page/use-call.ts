import { type ReadonlySignal, useSignal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";
import { type RepeatedCall, createRepeatedCall } from "../calls/ask-again.ts";
import type { CallInput, CallName, CallOutput } from "../protocol/calls.ts";
import { past } from "./past.ts";
import { call } from "./session.ts";

export interface CallState<T> {
  /** The latest answer. Undefined until the first one. */
  readonly output: T | undefined;
  readonly error: unknown;
}

/**
 * Calls the server for the shown moment, and again whenever `version` or `input` changes. The old
 * answer stays until the new one arrives. A new `input` cancels the running call.
 */
export function useCall<N extends CallName>(
  name: N,
  input: CallInput<N>,
  version: unknown,
): ReadonlySignal<CallState<CallOutput<N>>> {
  const state = useSignal<CallState<CallOutput<N>>>({ output: undefined, error: undefined });
  const question = useRef<RepeatedCall | undefined>(undefined);
  const inputText = JSON.stringify(input);
  useEffect(() => {
    const stop = new AbortController();
    const { signal } = stop;
    question.current = createRepeatedCall(async () => {
      try {
        const output = await call(name, input, { signal, at: past.value?.revision });
        if (!signal.aborted) state.value = { output, error: undefined };
      } catch (error) {
        if (!signal.aborted) state.value = { ...state.value, error };
      }
    });
    return () => {
      question.current?.stop();
      stop.abort();
    };
  }, [inputText]);
  useEffect(() => question.current?.askAgain(), [inputText, version]);
  return state;
}
