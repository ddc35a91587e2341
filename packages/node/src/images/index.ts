/** Images: pulling and pushing them, storing them on disk, and unpacking them. */
export { buildImage, type BuildOptions } from "./archive/build-image.ts";
export { loadArchive } from "./archive/load-archive.ts";
export { saveArchive } from "./archive/save-archive.ts";
export { digestOf, shortDigest } from "./format/digest.ts";
export {
  DOCKER_HUB,
  familiarName,
  parseImageReference,
  referenceText,
  storedName,
} from "./format/image-reference.ts";
export { parseConfig, parseManifest } from "./format/manifest.ts";
export {
  choosePlatform,
  hostPlatform,
  parsePlatform,
  type Platform,
  platformText,
} from "./format/platform.ts";
export { ImageError } from "./image-error.ts";
export type { PullEvent, PullProgress } from "./pull/pull-event.ts";
export { pullImage } from "./pull/pull-image.ts";
export { retry } from "./pull/retry.ts";
export { pushImage } from "./push/push-image.ts";
export {
  type DockerConfig,
  findCredentials,
  parseDockerConfig,
  readDockerConfig,
} from "./registry-client/credentials.ts";
export { HttpClient } from "./registry-client/http-client.ts";
export { RegistryClient } from "./registry-client/registry-client.ts";
export {
  endpointsOf,
  parseEndpoint,
  type RegistryEndpoint,
  type RegistrySettings,
} from "./registry-client/registry-settings.ts";
export { startRegistry } from "./registry/start-registry.ts";
export { defaultStoreFolder, nodeStoreFolder } from "./store/default-folder.ts";
export { FileOwners } from "./store/file-owners.ts";
export { type ContentHold, ImageStore, type OpenedImage } from "./store/image-store.ts";
export type { NamedImage } from "./store/name-index.ts";
export { encodeFileName } from "./tar/file-name.ts";
export { readTar, TAR_BLOCK, type TarEntry, type TarItem } from "./tar/read-tar.ts";
export { TAR_END, tarHeader, tarPadding } from "./tar/write-tar.ts";
export { unpackImage } from "./unpack/unpack-image.ts";
