/** The moment that the console shows. It is part of the page's address. */
import { computed, type ReadonlySignal, type Signal, signal } from "@preact/signals";
import type { PastMoment } from "../protocol/timeline.ts";
import { tick } from "./clock.ts";
import { route, showMoment } from "./route.ts";
import { call } from "./session.ts";

/** Whether the user has opened the time slider. It is also shown whenever the past is. */
export const isTimeControlOpen: Signal<boolean> = signal(false);

/** The moment in the past that is shown, or undefined for the present. */
export const past: ReadonlySignal<PastMoment | undefined> = computed(() => route.value.moment);

/**
 * The time from which ages on the page are computed. Advances only while the console shows the
 * present.
 */
export const nowMs: ReadonlySignal<number> = computed(() =>
  past.value ? Date.parse(past.value.time) : tick.value,
);

/**
 * Counts how often a moment was chosen. Only the latest choice applies, even if responses arrive
 * out of order.
 */
let choices = 0;

/**
 * Shows the whole console as it was at this time. Rejects if the time is before the start of the
 * history.
 */
export async function goToTime(atMs: number): Promise<void> {
  const choice = ++choices;
  const found = await call("moment", { atMs });
  if (choice === choices) showMoment(found);
}

export function goToNow(): void {
  choices++;
  showMoment(undefined);
}
