/** Reads the timeline again and again while its page is open. */
import { useSignal } from "@preact/signals";
import type { Timer } from "@sagong/base";
import { useEffect } from "preact/hooks";
import type { Timeline } from "../../protocol/timeline.ts";
import { pageClock } from "../clock.ts";
import { hasHistory, TRACES_REFRESH_MS } from "../frame-data.ts";
import { call } from "../session.ts";

const REFRESH_MS = 10_000;

interface TimelineState {
  readonly timeline: Timeline | undefined;
  readonly error: unknown;
  readonly refresh: () => void;
}

export function useTimeline(namespace: string | undefined, hours: number): TimelineState {
  const timeline = useSignal<Timeline | undefined>(undefined);
  const error = useSignal<unknown>(undefined);
  const count = useSignal(0);
  const refresh = (): void => {
    count.value++;
  };
  useEffect(() => {
    const stop = new AbortController();
    let timer: Timer | undefined;
    const read = async (): Promise<void> => {
      try {
        timeline.value = await call("timeline", { namespace, hours }, { signal: stop.signal });
        error.value = undefined;
      } catch (reason) {
        if (stop.signal.aborted) return;
        error.value = reason;
      }
      // The timer starts only after the response, because a request may take longer than the
      // refresh interval.
      timer = pageClock.schedule(hasHistory.value ? REFRESH_MS : TRACES_REFRESH_MS, refresh);
    };
    void read();
    return () => {
      stop.abort();
      timer?.cancel();
    };
  }, [namespace, hours, count.value]);
  return { timeline: timeline.value, error: error.value, refresh };
}
