/** Runs a project on this machine. */
export type { PortsAnswer, PortsRequest, UpRequest } from "./project-host.ts";
export { findProjectProcess, requestFromProjectProcess } from "./projects/project-process.ts";
export { withProjectSession, writeProjectKubeconfig } from "./projects/project-session.ts";
export { assignVolumeFolder, mountedVolumes } from "./projects/project-volumes.ts";
export { serveInBackground } from "./run-host.ts";
export { readServices, runProject, startDetached } from "./run-project.ts";
export { restartApp, startApp, stopApp } from "./verbs/control-containers.ts";
export { type OneOffOptions, oneOffPod } from "./verbs/one-off-pod.ts";
export { containersText, listContainers, type ListOptions } from "./verbs/list-containers.ts";
export { chooseApps, findContainer, type RunningProject } from "./verbs/project-pods.ts";
export { type OneOffRun, runOneOff } from "./verbs/run-one-off.ts";
export { findRecord, throwNotRunning, withRunningProject } from "./verbs/running-project.ts";
export { type LogOptions, showLogs } from "./verbs/show-logs.ts";
export { dependsOn, runInOrder, runsOnce, withDependencies } from "./verbs/service-order.ts";
export { down } from "./verbs/take-down.ts";
