/** Images: pulling and pushing them, storing them on disk, and unpacking them. */
export { buildImage, type BuildOptions } from "./archive/build-image.js";
export { loadArchive } from "./archive/load-archive.js";
export { saveArchive } from "./archive/save-archive.js";
export { digestOf, shortDigest } from "./format/digest.js";
export {
  DOCKER_HUB,
  familiarName,
  parseImageReference,
  referenceText,
  storedName,
} from "./format/image-reference.js";
export { parseConfig, parseManifest } from "./format/manifest.js";
export {
  choosePlatform,
  hostPlatform,
  parsePlatform,
  type Platform,
  platformText,
} from "./format/platform.js";
export { ImageError } from "./image-error.js";
export type { PullEvent, PullProgress } from "./pull/pull-event.js";
export { pullImage } from "./pull/pull-image.js";
export { retry } from "./pull/retry.js";
export { pushImage } from "./push/push-image.js";
export {
  type DockerConfig,
  findCredentials,
  parseDockerConfig,
  readDockerConfig,
} from "./registry-client/credentials.js";
export { HttpClient } from "./registry-client/http-client.js";
export { RegistryClient } from "./registry-client/registry-client.js";
export {
  endpointsOf,
  parseEndpoint,
  type RegistryEndpoint,
  type RegistrySettings,
} from "./registry-client/registry-settings.js";
export { startRegistry } from "./registry/start-registry.js";
export { defaultStoreFolder, nodeStoreFolder } from "./store/default-folder.js";
export { withFolderLock } from "./store/folder-lock.js";
export { ImageStore, type OpenedImage } from "./store/image-store.js";
export type { NamedImage } from "./store/name-index.js";
export { encodeFileName } from "./tar/file-name.js";
export { readTar, TAR_BLOCK, type TarEntry, type TarItem } from "./tar/read-tar.js";
export { TAR_END, tarHeader, tarPadding } from "./tar/write-tar.js";
export { unpackImage } from "./unpack/unpack-image.js";
