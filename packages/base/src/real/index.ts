// The platform's own clock, randomness and log stream; everything pure gets them as parameters.
export { buildInfo, registerBuildInfo } from "./build-info.js";
export { backgroundClock, realClock } from "./real-clock.js";
export { callerGlobal } from "./caller-global.js";
export { serverNameOptions } from "./server-name-options.js";
export { randomSeed } from "./random-seed.js";
export { isLogDraining, streamLogger } from "./stream-logger.js";
export { RotatingLogFile, type LogFileRotation } from "./rotating-log-file.js";
export { heapLimitBytes } from "./heap-limit.js";
export { homeFolder } from "./home-folder.js";
export { memoryLimitBytes } from "./memory-limit.js";
export { logStalls } from "./log-stalls.js";
export { installCommand } from "./install-command.js";
export { findExecutable, isExecutable, toolFolders, envWithToolPath } from "./find-executable.js";
export { exitWithNpm } from "./platform/exit-with-npm.js";
export { diskSpace } from "./disk-space.js";
export { IS_LINUX, IS_MACOS, IS_WINDOWS, PLATFORM } from "./platform/platform.js";
export { makeFolders, syncFile, syncFolder } from "./platform/folders.js";
export { type MountEntry, mountsBelow, parseMountTable, readMountInfo } from "./mount-table.js";
export {
  checkNoMounts,
  REMOVE_TREE_NODE,
  REMOVE_TREE_SHELL,
  removeTree,
  removeTreeSync,
} from "./remove-tree.js";
export { readStream } from "./read-stream.js";
export { waitForDrain, waitUntilClosed } from "./stream-waits.js";
export { replaceFile, replaceFileDurably, replaceSharedFile } from "./platform/replace-file.js";
export { renamePath, renamePathSync } from "./platform/rename-path.js";
export { isFromOwnUser } from "./platform/socket-owner.js";
export { pollPipeEnd } from "./platform/poll-pipe-end.js";
export { kubeconfigHomes } from "./platform/kubeconfig-homes.js";
export { DirectFile } from "./direct-file.js";
export { shareReadBuffer } from "./share-read-buffer.js";
export { SocketWriter } from "./socket-writer.js";
export { loadNativeCrc32c } from "./native-crc32c.js";
export { architectureName } from "./processor-name.js";
export { raisePriority } from "./raise-priority.js";
export { writeAll } from "./write-all.js";
export { hasId, type IdMaps, parseIdMap, readIdMaps } from "./id-maps.js";
export {
  identifyProcess,
  isSameProcess,
  type ProcessIdentity,
  requestChildStop,
  requestStop,
  signalProcess,
} from "./platform/process-identity.js";
export { openFilesMax, registerFileMetrics, registerProcessMetrics } from "./process-metrics.js";
// Requests to other machines
export { CONNECT_OPTIONS, KEEP_ALIVE_OPTIONS } from "./outgoing/connect-options.js";
export { openProxyTunnel } from "./outgoing/open-proxy-tunnel.js";
export { failConnection, OutgoingAgent } from "./outgoing/outgoing-agent.js";
export { OutgoingSettings, outgoingSettings } from "./outgoing/outgoing-settings.js";
export {
  addressOf,
  createProxySelector,
  type Environment,
  parseProxyUrl,
} from "./outgoing/proxy-choice.js";
export { startTls } from "./outgoing/start-tls.js";
export { trustIntermediateCas, trustOptions } from "./trust-options.js";
