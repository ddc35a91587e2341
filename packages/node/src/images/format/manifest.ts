/**
 * Documents of an image, as OCI and Docker define them: an index lists one manifest per platform,
 * and a manifest lists the configuration and the layers. Digests, sizes and counts are validated
 * here, so that all other code can trust them. Pure.
 */
import { isRecord, tryParseJson } from "@sagong/base";
import { ImageError } from "../image-error.ts";
import { checkDigest, type Digest } from "./digest.ts";
import type { Platform } from "./platform.ts";

export interface Descriptor {
  readonly mediaType: string;
  readonly digest: Digest;
  readonly size: number;
  readonly platform?: Platform | undefined;
  readonly annotations?: Readonly<Record<string, string>> | undefined;
}

export interface ImageManifest {
  readonly kind: "manifest";
  readonly mediaType: string;
  readonly config: Descriptor;
  /** Ordered from the lowest layer to the highest. */
  readonly layers: readonly Descriptor[];
}

export interface ImageIndex {
  readonly kind: "index";
  readonly mediaType: string;
  readonly manifests: readonly Descriptor[];
}

/** The fields of an image's configuration that Sagong reads. Other fields are kept unchanged. */
export interface ImageConfig {
  readonly architecture?: string;
  readonly os?: string;
  readonly variant?: string;
  readonly created?: string;
  readonly config?: {
    readonly User?: string;
    readonly Env?: readonly string[];
    readonly Entrypoint?: readonly string[] | null;
    readonly Cmd?: readonly string[] | null;
    readonly WorkingDir?: string;
    readonly StopSignal?: string;
    /** Docker's extension. Times are in nanoseconds. */
    readonly Healthcheck?: {
      readonly Test?: readonly string[] | null;
      readonly Interval?: number;
      readonly Timeout?: number;
      readonly StartPeriod?: number;
      readonly StartInterval?: number;
      readonly Retries?: number;
    } | null;
    readonly Shell?: readonly string[] | null;
    readonly Labels?: Readonly<Record<string, string>> | null;
    readonly ExposedPorts?: Readonly<Record<string, object>> | null;
    readonly Volumes?: Readonly<Record<string, object>> | null;
  };
  readonly rootfs: { readonly type: string; readonly diff_ids: readonly Digest[] };
  readonly history?: readonly object[];
}

export const OCI_INDEX = "application/vnd.oci.image.index.v1+json";
export const OCI_MANIFEST = "application/vnd.oci.image.manifest.v1+json";
export const OCI_CONFIG = "application/vnd.oci.image.config.v1+json";
export const OCI_LAYER = "application/vnd.oci.image.layer.v1.tar";
const DOCKER_INDEX = "application/vnd.docker.distribution.manifest.list.v2+json";
const DOCKER_MANIFEST = "application/vnd.docker.distribution.manifest.v2+json";
/** Media types that are accepted from a registry. */
export const MANIFEST_TYPES: readonly string[] = [
  OCI_INDEX,
  OCI_MANIFEST,
  DOCKER_INDEX,
  DOCKER_MANIFEST,
];

/** Maximum size of a manifest: 4 MiB, as in other registries and clients. */
export const MANIFEST_BYTES_MAX: number = 4 * 1024 * 1024;
/** Maximum number of layers. Overlayfs supports 500, Docker 127. */
const LAYERS_MAX = 500;

export function parseManifest(bytes: Uint8Array, name: string): ImageManifest | ImageIndex {
  const document = parseObject(bytes, name);
  const { mediaType, schemaVersion, manifests, config, layers } = document;
  if (schemaVersion !== 2) {
    throw new ImageError(
      "unsupported",
      `${name} has schemaVersion ${JSON.stringify(schemaVersion)}, expected 2: it must be pushed again by a newer client`,
    );
  }
  const type = typeof mediaType === "string" ? mediaType : undefined;
  if (Array.isArray(manifests)) {
    return {
      kind: "index",
      mediaType: type ?? OCI_INDEX,
      manifests: manifests.map((one, at) => descriptorOf(one, `manifests[${at}] of ${name}`)),
    };
  }
  if (!Array.isArray(layers) || config === undefined) {
    throw new ImageError(
      "damaged",
      `${name} has neither manifests nor config and layers: it is no image`,
    );
  }
  if (layers.length > LAYERS_MAX) {
    throw new ImageError(
      "refused",
      `${name} has ${layers.length} layers, expected at most ${LAYERS_MAX}`,
    );
  }
  return {
    kind: "manifest",
    mediaType: type ?? OCI_MANIFEST,
    config: descriptorOf(config, `config of ${name}`),
    layers: layers.map((one, at) => descriptorOf(one, `layers[${at}] of ${name}`)),
  };
}

/** The manifests of an index, or the configuration and layers of a manifest. */
export function referencesOf(document: ImageManifest | ImageIndex): readonly Descriptor[] {
  return document.kind === "index" ? document.manifests : [document.config, ...document.layers];
}

export function parseConfig(bytes: Uint8Array, name: string): ImageConfig {
  const document = parseObject(bytes, `the configuration of ${name}`);
  const { rootfs } = document as { rootfs?: { diff_ids?: unknown } };
  if (!Array.isArray(rootfs?.diff_ids)) {
    throw new ImageError(
      "unsupported",
      `${name} is no container image: its configuration has no rootfs.diff_ids`,
    );
  }
  for (const [at, digest] of rootfs.diff_ids.entries())
    checkDigest(digest, `rootfs.diff_ids[${at}] of ${name}`);
  return document as unknown as ImageConfig; // Other fields are checked where they are used.
}

function descriptorOf(value: unknown, field: string): Descriptor {
  const { mediaType, digest, size, platform, annotations } = (value ?? {}) as Record<
    string,
    unknown
  >;
  if (typeof size !== "number" || !Number.isSafeInteger(size) || size < 0) {
    throw new ImageError(
      "damaged",
      `The size in ${field} is ${JSON.stringify(size)}, expected a number of bytes`,
    );
  }
  return {
    mediaType: typeof mediaType === "string" ? mediaType : "",
    digest: checkDigest(digest, `The digest in ${field}`),
    size,
    ...(isRecord(platform) ? { platform: platform as unknown as Platform } : {}),
    ...(isRecord(annotations) ? { annotations: annotations as Record<string, string> } : {}),
  };
}

function parseObject(bytes: Uint8Array, name: string): Record<string, unknown> {
  const value = tryParseJson(Buffer.from(bytes).toString("utf8"));
  if (isRecord(value)) return value;
  throw new ImageError("damaged", `${name} is no JSON object`);
}
