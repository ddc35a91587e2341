/** Reads, builds and applies a project. */
export { buildAll } from "./build/build-all.js";
export { readPatterns } from "./build/build-files.js";
export { digestOf, recordOf, withRecord } from "./build/build-inputs.js";
export { type BuilderName, BUILDERS } from "./build/builders.js";
export { settingsText } from "./build/plan-builds.js";
export { findBuilder, runBuilder, withBuildFolder } from "./build/run-builder.js";
export { ServiceBuilds } from "./build/service-builds.js";
export { withoutCredentials } from "./build/without-credentials.js";
export { diskFiles, STDIN } from "./disk-files.js";
export { defaultDataDir, hasApp } from "./find-app.js";
export { findApplyErrors } from "./find-refusals.js";
export { loadProject, type ProjectSelection } from "./load-project.js";
export { manifestText, prepareForReapply } from "./manifest-text.js";
export {
  type App,
  isRunning,
  listApps,
  ONE_OFF_LABEL,
  SERVICE,
  TIMEOUT_MS,
} from "./project-apps.js";
export { getOrCreateProject, projectFile, readProject, writeProject } from "./project-records.js";
export { remarkLine } from "./remark-line.js";
export { type SchedulerFlags, withSchedulerSettings } from "./scheduler-settings.js";
export { explainStoppedCluster, localClusterServer } from "./stopped-cluster.js";
