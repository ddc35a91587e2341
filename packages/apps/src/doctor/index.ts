/** Examines whether a machine can run apps. */
export { DoctorChecks } from "./examine.js";
export { explainFailedStart, type FailedStart } from "./explain-failed-start.js";
export { readTarget } from "./target.js";
export { type PodCheckWatch, watchPodCheck } from "./watch-pod-check.js";
