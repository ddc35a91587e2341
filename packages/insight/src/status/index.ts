/** The state of objects and of the whole cluster. */
export type { App } from "./apps.js";
export { type ClusterStatus, readClusterStatus, type StatusReading } from "./cluster-status.js";
export type { Incident } from "./incidents.js";
export { ingressUrl, type LocalPorts, readLocalPorts } from "./ingress-urls.js";
export type { LatestChange } from "./latest-change.js";
export { readLatestChanges } from "./latest-changes.js";
export { explainFailedReleases, readReleases } from "./releases.js";
export { pressuresOf, stateOf } from "./object-state.js";
export type { Verdicts } from "./verdicts.js";
