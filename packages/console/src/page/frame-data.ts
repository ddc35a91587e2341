/** The cluster and its types, which the frame and many pages need. */
import { computed, type ReadonlySignal, signal } from "@preact/signals";
import type { ClusterSummary, ObjectType } from "../protocol/calls.ts";
import { pageClock } from "./clock.ts";
import { call } from "./session.ts";

const summary = signal<ClusterSummary | undefined>(undefined);
const listed = signal<readonly ObjectType[]>([]);
const failure = signal<unknown>(undefined);

/** Undefined until it is known. */
export const cluster: ReadonlySignal<ClusterSummary | undefined> = summary;
export const types: ReadonlySignal<readonly ObjectType[]> = listed;
export const frameFailure: ReadonlySignal<unknown> = failure;
/** Whether there is an API server. Otherwise the console shows only a store. */
export const hasObjects: ReadonlySignal<boolean> = computed(() => summary.value?.server !== "");
/** Whether the API server can show the past and undo changes. */
export const hasHistory: ReadonlySignal<boolean> = computed(
  () => hasObjects.value && !summary.value?.isForeign,
);
/** The refresh interval without a history. Each read lists many kinds of objects. */
export const TRACES_REFRESH_MS = 60_000;

/** Custom types come and go. A change of the page reads them again, at most this often. */
const REFRESH_MS = 10_000;
let readAtMs = 0;

/** Reads the data, and keeps it up to date. Call it once. */
export async function loadFrameData(): Promise<void> {
  addEventListener("hashchange", () => {
    if (pageClock.monotonicMs() - readAtMs > REFRESH_MS) void refreshFrameData();
  });
  await refreshFrameData();
}

/** Never rejects: the frame shows the error. */
export async function refreshFrameData(): Promise<void> {
  readAtMs = pageClock.monotonicMs();
  try {
    const [one, all] = await Promise.all([summary.value ?? call("cluster", {}), call("types", {})]);
    summary.value = one;
    // Pages that depend on the types start again only if the types have changed.
    if (JSON.stringify(all) !== JSON.stringify(listed.value)) listed.value = all;
    failure.value = undefined;
  } catch (error) {
    failure.value = error;
  }
}
