/** The cluster and its types, which the frame and many pages need. */
import { computed, type ReadonlySignal, signal } from "@preact/signals";
import type { ClusterSummary, ObjectType } from "../protocol/calls.ts";

const summary = signal<ClusterSummary | undefined>(undefined);
const listed = signal<readonly ObjectType[]>([]);

/** Undefined until it is known. */
export const cluster: ReadonlySignal<ClusterSummary | undefined> = summary;
export const types: ReadonlySignal<readonly ObjectType[]> = listed;
/** Whether there is an API server. Otherwise the console shows only a store. */
export const hasObjects: ReadonlySignal<boolean> = computed(() => summary.value?.server !== "");
/** Whether the API server can show the past and undo changes. */
export const hasHistory: ReadonlySignal<boolean> = computed(
  () => hasObjects.value && !summary.value?.isForeign,
);

/** Only the frame calls this. */
export function setFrameData(
  one: ClusterSummary | undefined,
  all: readonly ObjectType[] = [],
): void {
  summary.value = one;
  listed.value = all;
}
