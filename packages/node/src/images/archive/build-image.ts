/** Builds an image from a folder, alone or on top of another image, like a Dockerfile with FROM and COPY. */
import { stat } from "node:fs/promises";
import { pipeline, Readable } from "node:stream";
import { createGzip } from "node:zlib";
import { digestText, hashFor } from "../format/digest.ts";
import { parseImageReference, referenceText } from "../format/image-reference.ts";
import {
  type Descriptor,
  type ImageConfig,
  OCI_CONFIG,
  OCI_LAYER,
  OCI_MANIFEST,
} from "../format/manifest.ts";
import { hostPlatform, type Platform } from "../format/platform.ts";
import { ImageError } from "../image-error.ts";
import type { ImageStore, OpenedImage } from "../store/image-store.ts";
import type { NamedImage } from "../store/name-index.ts";
import { archiveFolder } from "./archive-folder.ts";

export interface BuildOptions {
  readonly folder: string;
  /** Folder in the image that receives the files. Default: its root. */
  readonly at?: string | undefined;
  readonly base?: OpenedImage | undefined;
  readonly platform?: Platform | undefined;
  /** Settings of the new image. Missing fields are taken from the base image. */
  readonly config: NonNullable<ImageConfig["config"]>;
}

const DEFAULT_PATH = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

export async function buildImage(
  store: ImageStore,
  name: string,
  options: BuildOptions,
): Promise<NamedImage> {
  const { tag, digest, ...place } = parseImageReference(name);
  if (digest !== undefined)
    throw new ImageError(
      "invalid",
      `Cannot name an image ${name}: its digest is computed from its content`,
    );
  const { folder, at = "", base, config } = options;
  if (!(await stat(folder)).isDirectory())
    throw new ImageError("invalid", `${folder} is not a folder`);
  const hold = await store.createHold();
  try {
    const seen = { newestSeconds: 0 };
    const { layer, diffId } = await storeLayer(store, archiveFolder(folder, at, seen));
    const created = new Date(seen.newestSeconds * 1000).toISOString();
    const platform = base ? platformOf(base.config) : (options.platform ?? hostPlatform());
    const document = {
      ...base?.config,
      ...platform,
      created,
      config: mergeConfig(base?.config.config, config),
      rootfs: { type: "layers", diff_ids: [...(base?.config.rootfs.diff_ids ?? []), diffId] },
      history: [
        ...(base?.config.history ?? []),
        { created, created_by: "sagong image build-from-folder" },
      ],
    };
    const manifest = {
      schemaVersion: 2,
      mediaType: OCI_MANIFEST,
      config: await store.blobs.putJson(OCI_CONFIG, document),
      layers: [...(base?.manifest.layers ?? []), layer],
    };
    const target = { ...(await store.blobs.putJson(OCI_MANIFEST, manifest)), platform };
    const image = { name: referenceText({ ...place, tag }), target };
    await store.name([image.name], target);
    return image;
  } finally {
    await hold.release();
  }
}

/**
 * Stores a compressed layer. The manifest holds the digest of the compressed layer. The
 * configuration (`diff_ids`) holds the digest of the uncompressed layer.
 */
async function storeLayer(
  store: ImageStore,
  archive: AsyncIterable<Uint8Array>,
): Promise<{ readonly layer: Descriptor; readonly diffId: string }> {
  const hash = hashFor(undefined);
  const hashed = (async function* () {
    for await (const chunk of archive) {
      hash.update(chunk);
      yield chunk;
    }
  })();
  const packed = createGzip();
  // The reader of `packed` receives the error.
  pipeline(Readable.from(hashed, { objectMode: false }), packed, () => undefined);
  const blob = await store.blobs.putStream(packed);
  return { layer: { mediaType: `${OCI_LAYER}+gzip`, ...blob }, diffId: digestText(hash) };
}

/**
 * Merges settings like a Dockerfile: a new entrypoint drops the base's command; variables, labels
 * and ports are added.
 */
function mergeConfig(
  base: ImageConfig["config"] = {},
  own: NonNullable<ImageConfig["config"]>,
): object {
  const names = new Set(own.Env?.map((one) => one.split("=", 1)[0]));
  const kept = (base.Env ?? [DEFAULT_PATH]).filter((one) => !names.has(one.split("=", 1)[0]));
  return {
    ...base,
    ...(own.Entrypoint ? { Cmd: null } : {}),
    ...own,
    Env: [...kept, ...(own.Env ?? [])],
    Labels: { ...base.Labels, ...own.Labels },
    ExposedPorts: { ...base.ExposedPorts, ...own.ExposedPorts },
  };
}

function platformOf({
  os = "linux",
  architecture = hostPlatform().architecture,
  variant,
}: ImageConfig): Platform {
  return { os, architecture, ...(variant === undefined ? {} : { variant }) };
}
