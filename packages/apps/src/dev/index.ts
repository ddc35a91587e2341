/** Runs a project on this machine. */
export { AppLog } from "./app-log.js";
export type { PortsAnswer, PortsRequest, UpRequest } from "./project-host.js";
export { findProjectProcess, requestFromProjectProcess } from "./projects/project-process.js";
export { withProjectSession, writeProjectKubeconfig } from "./projects/project-session.js";
export { assignVolumeFolder, mountedVolumes } from "./projects/project-volumes.js";
export { serveInBackground } from "./run-host.js";
export { readServices, runProject, startDetached } from "./run-project.js";
export { restartApp, startApp, stopApp } from "./verbs/control-containers.js";
export { type OneOffOptions, oneOffPod } from "./verbs/one-off-pod.js";
export { containersText, listContainers, type ListOptions } from "./verbs/list-containers.js";
export { chooseApps, findContainer, type RunningProject } from "./verbs/project-pods.js";
export { type OneOffRun, runOneOff } from "./verbs/run-one-off.js";
export { findRecord, throwNotRunning, withRunningProject } from "./verbs/running-project.js";
export { type LogOptions, showLogs } from "./verbs/show-logs.js";
export { dependsOn, runInOrder, runsOnce, withDependencies } from "./verbs/service-order.js";
export { down } from "./verbs/take-down.js";
