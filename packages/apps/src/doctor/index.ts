/** Examines whether a machine can run apps. */
export { DoctorChecks } from "./examine.ts";
export { explainFailedStart, type FailedStart } from "./explain-failed-start.ts";
export { readTarget } from "./target.ts";
export { type PodCheckWatch, watchPodCheck } from "./watch-pod-check.ts";
