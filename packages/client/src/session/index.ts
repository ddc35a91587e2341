/** A command's connection to an API server, and its errors. */
export {
  CommandError,
  CommandErrors,
  errorLine,
  ExitCodeError,
  throwAll,
  unexpectedArgumentsError,
} from "./errors.ts";
export { LogFollower } from "./log-follower.ts";
export {
  type ConnectionFlags,
  openSession,
  printContext,
  type Session,
  withImpersonation,
} from "./open-session.ts";
export { type FileFlags, readManifests, readTargets, requireFiles } from "./read-manifests.ts";
export { runForOutput } from "./run-for-output.ts";
export { withSignal } from "./with-signal.ts";
export { withTimeout } from "./with-timeout.ts";
