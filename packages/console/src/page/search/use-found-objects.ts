import { useSignal } from "@preact/signals";
import type { Timer } from "@sagong/base";
import { useEffect } from "preact/hooks";
import type { SearchQuery, SearchResult } from "../../protocol/search.ts";
import { pageClock } from "../clock.ts";
import { past } from "../past.ts";
import { call } from "../session.ts";

export interface FoundObjects extends SearchResult {
  /** False while the objects still belong to an earlier query. */
  readonly isCurrent: boolean;
  readonly error?: unknown;
}

interface Answer {
  readonly queryText: string;
  readonly result: SearchResult;
  readonly error?: unknown;
}

const NOTHING: SearchResult = { objects: [], isLoading: false, gaps: [] };
const POLL_MS = 200;

/** Asks the server for each query, and again for as long as it reads names. */
export function useFoundObjects(query: SearchQuery): FoundObjects {
  const answer = useSignal<Answer>({ queryText: "", result: NOTHING });
  const queryText = JSON.stringify(query);
  useEffect(() => {
    let isOutdated = false;
    let timer: Timer | undefined;
    const ask = async (): Promise<void> => {
      try {
        const result = await call("search", query, { at: past.value?.revision });
        if (isOutdated) return;
        answer.value = { queryText, result };
        if (result.isLoading && query.text !== "")
          timer = pageClock.schedule(POLL_MS, () => void ask());
      } catch (error) {
        if (!isOutdated) answer.value = { queryText, result: NOTHING, error };
      }
    };
    void ask();
    return () => {
      isOutdated = true;
      timer?.cancel();
    };
  }, [queryText]);
  const { result, error } = answer.value;
  return { ...result, error, isCurrent: answer.value.queryText === queryText };
}
