/** The state of objects and of the whole cluster. */
export type { App } from "./apps.ts";
export { type ClusterStatus, readClusterStatus, type StatusReading } from "./cluster-status.ts";
export type { Incident } from "./incidents.ts";
export { ingressUrl, type LocalPorts, readLocalPorts } from "./ingress-urls.ts";
export type { LatestChange } from "./latest-change.ts";
export { readLatestChanges } from "./latest-changes.ts";
export { explainFailedReleases, readReleases } from "./releases.ts";
export { pressuresOf, stateOf } from "./object-state.ts";
export type { Verdicts } from "./verdicts.ts";
