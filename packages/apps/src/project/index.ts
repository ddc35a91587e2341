/** Reads, builds and applies a project. */
export { buildAll } from "./build/build-all.ts";
export { readPatterns } from "./build/build-files.ts";
export { digestOf, recordOf, withRecord } from "./build/build-inputs.ts";
export { type BuilderName, BUILDERS } from "./build/builders.ts";
export { settingsText } from "./build/plan-builds.ts";
export { findBuilder, runBuilder, withBuildFolder } from "./build/run-builder.ts";
export { ServiceBuilds } from "./build/service-builds.ts";
export { withoutCredentials } from "./build/without-credentials.ts";
export { diskFiles, STDIN } from "./disk-files.ts";
export { defaultDataDir, hasApp } from "./find-app.ts";
export { findApplyErrors } from "./find-refusals.ts";
export { loadProject, type ProjectSelection } from "./load-project.ts";
export { manifestText, prepareForReapply } from "./manifest-text.ts";
export { type App, TIMEOUT_MS } from "./project-apps.ts";
export { getOrCreateProject, projectFile, readProject, writeProject } from "./project-records.ts";
export { remarkLine } from "./remark-line.ts";
export { type SchedulerFlags, withSchedulerSettings } from "./scheduler-settings.ts";
export { explainStoppedCluster, localClusterServer } from "./stopped-cluster.ts";
