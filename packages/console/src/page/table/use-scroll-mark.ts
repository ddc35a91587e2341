/** Marks an element while it scrolls, so that its style can leave out costly effects. */
import { useRef } from "preact/hooks";
import { pageClock } from "../clock.ts";

const REST_MS = 150;

/** Returns a scroll handler. The element has the attribute `data-scrolling` until it rests. */
export function useScrollMark(): (element: HTMLElement) => void {
  const rest = useRef<{ cancel(): void } | undefined>(undefined);
  return (element) => {
    rest.current?.cancel();
    element.toggleAttribute("data-scrolling", true);
    rest.current = pageClock.schedule(REST_MS, () => element.removeAttribute("data-scrolling"));
  };
}
