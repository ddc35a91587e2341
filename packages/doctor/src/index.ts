/** Examines whether a machine can run pods. */
export { DoctorChecks } from "./examine.ts";
export { explainFailedStart, type FailedStart } from "./explain-failed-start.ts";
export { readTarget } from "./target.ts";
export { type PodCheckWatch, watchCachedThenFresh, watchPodCheck } from "./watch-pod-check.ts";
