/** A command's connection to an API server, and its errors. */
export {
  CommandError,
  CommandErrors,
  errorLine,
  ExitCodeError,
  throwAll,
  unexpectedArgumentsError,
} from "./errors.js";
export { LogFollower } from "./log-follower.js";
export {
  type ConnectionFlags,
  openSession,
  printContext,
  type Session,
  withImpersonation,
} from "./open-session.js";
export { type FileFlags, readManifests, readTargets, requireFiles } from "./read-manifests.js";
export { RELEASE_CONTENT_BYTES_MAX, unpackReleaseContent } from "./release-content.js";
export { runForOutput } from "./run-for-output.js";
export { withSignal } from "./with-signal.js";
export { withTimeout } from "./with-timeout.js";
