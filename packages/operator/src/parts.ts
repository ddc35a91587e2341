/** Parts of operators for the command line and for test clusters. Not a public API. */
export { milliseconds } from "./controller/duration.ts";
export { type ManifestOptions, manifests } from "./manifests/manifests.ts";
export { MovableClock } from "./run/movable-clock.ts";
export { recordRuns } from "./run/recorded-runs.ts";
export { type RunningControllers, startControllers } from "./run/start-controllers.ts";
export { simulate, type SimulateOptions, SimulationError } from "./simulation/simulate.ts";
export { writeTypes } from "./types/write-types.ts";
export { ensureCertificates } from "./webhooks/webhook-certificates.ts";
export { hasWebhooks } from "./webhooks/webhook-configurations.ts";
export { serveWebhooks } from "./webhooks/webhook-server.ts";
