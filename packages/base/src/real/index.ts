// The platform's own clock, randomness and log stream; everything pure gets them as parameters.
export { buildInfo, registerBuildInfo } from "./build-info.ts";
export { backgroundClock, realClock } from "./real-clock.ts";
export { callerGlobal } from "./caller-global.ts";
export { serverNameOptions } from "./server-name-options.ts";
export { randomSeed } from "./random-seed.ts";
export { isLogDraining, streamLogger } from "./stream-logger.ts";
export { RotatingLogFile, type LogFileRotation } from "./rotating-log-file.ts";
export { heapLimitBytes } from "./heap-limit.ts";
export { homeFolder } from "./home-folder.ts";
export { memoryLimitBytes } from "./memory-limit.ts";
export { logStalls } from "./log-stalls.ts";
export { installCommand } from "./install-command.ts";
export { findExecutable, isExecutable, toolFolders, envWithToolPath } from "./find-executable.ts";
export { exitWithNpm } from "./platform/exit-with-npm.ts";
export { freePorts } from "./free-ports.ts";
export { diskSpace } from "./disk-space.ts";
export { IS_LINUX, IS_MACOS, IS_WINDOWS, PLATFORM } from "./platform/platform.ts";
export { makeFolders, syncFile, syncFolder } from "./platform/folders.ts";
export { type MountEntry, mountsBelow, parseMountTable, readMountInfo } from "./mount-table.ts";
export {
  checkNoMounts,
  REMOVE_TREE_NODE,
  REMOVE_TREE_SHELL,
  removeTree,
  removeTreeSync,
} from "./remove-tree.ts";
export { tryReadText } from "./try-read-text.ts";
export { readStream } from "./read-stream.ts";
export { waitForDrain, waitUntilClosed } from "./stream-waits.ts";
export { replaceFile, replaceFileDurably, replaceSharedFile } from "./platform/replace-file.ts";
export { renamePath, renamePathSync } from "./platform/rename-path.ts";
export { isFromOwnUser } from "./platform/socket-owner.ts";
export { pollPipeEnd } from "./platform/poll-pipe-end.ts";
export { kubeconfigHomes } from "./platform/kubeconfig-homes.ts";
export { DirectFile } from "./direct-file.ts";
export { shareReadBuffer } from "./share-read-buffer.ts";
export { SocketWriter } from "./socket-writer.ts";
export { loadNativeCrc32c } from "./native-crc32c.ts";
export { architectureName } from "./processor-name.ts";
export { raisePriority } from "./raise-priority.ts";
export { writeAll } from "./write-all.ts";
export { hasId, type IdMaps, parseIdMap, readIdMaps } from "./id-maps.ts";
export {
  identifyProcess,
  isSameProcess,
  type ProcessIdentity,
  requestChildStop,
  requestStop,
  signalProcess,
} from "./platform/process-identity.ts";
export { type LockHolder, readLockFile, takeLockFile, tryLockFile } from "./platform/lock-file.ts";
export { openFilesMax, registerFileMetrics, registerProcessMetrics } from "./process-metrics.ts";
// Requests to other machines
export { CONNECT_OPTIONS, KEEP_ALIVE_OPTIONS } from "./outgoing/connect-options.ts";
export { openProxyTunnel } from "./outgoing/open-proxy-tunnel.ts";
export { failConnection, OutgoingAgent } from "./outgoing/outgoing-agent.ts";
export { OutgoingSettings, outgoingSettings } from "./outgoing/outgoing-settings.ts";
export {
  addressOf,
  createProxySelector,
  type Environment,
  parseProxyUrl,
} from "./outgoing/proxy-choice.ts";
export { startTls } from "./outgoing/start-tls.ts";
export { trustIntermediateCas, trustOptions } from "./trust-options.ts";
