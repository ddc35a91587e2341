/**
 * Pushes an image from the store to a registry: first the blobs and manifests that it refers to,
 * then the manifest with its tag.
 */
import { parseImageReference } from "../format/image-reference.ts";
import { type Descriptor, parseManifest } from "../format/manifest.ts";
import { ImageError } from "../image-error.ts";
import { retry, type RetryOptions } from "../pull/retry.ts";
import type { DockerConfig } from "../registry-client/credentials.ts";
import { HttpClient } from "../registry-client/http-client.ts";
import { RegistryClient } from "../registry-client/registry-client.ts";
import { endpointsOf, type RegistrySettings } from "../registry-client/registry-settings.ts";
import type { ImageStore } from "../store/image-store.ts";
import type { NamedImage } from "../store/name-index.ts";

export interface PushOptions extends RetryOptions {
  /** Mirrors are only used for pulls. */
  readonly settings?: Pick<RegistrySettings, "insecure">;
  readonly credentials?: readonly DockerConfig[];
  /** Called for each blob. `isThere`: the registry already had it. */
  readonly onBlob: (blob: Descriptor, isThere: boolean) => void;
}

/** Pushes the image to the registry and tag in its name. */
export async function pushImage(
  store: ImageStore,
  { name, target }: NamedImage,
  options: PushOptions,
): Promise<void> {
  const reference = parseImageReference(name);
  const { settings = {}, credentials = [], signal } = options;
  const [endpoint] = endpointsOf(reference.registry, { insecure: settings.insecure ?? [] });
  if (!endpoint) throw new ImageError("invalid", `No registry is known for ${name}`);
  const http = new HttpClient();
  try {
    const access = { http, configs: credentials, signal, actions: "pull,push" } as const;
    const client = await RegistryClient.forImage(endpoint, reference, access);
    const push = { store, client, repository: reference.repository, options };
    await pushDocument(push, target, reference.tag ?? target.digest);
  } finally {
    http.close();
  }
}

interface PushContext {
  readonly store: ImageStore;
  readonly client: RegistryClient;
  readonly repository: string;
  readonly options: PushOptions;
}

async function pushDocument(
  push: PushContext,
  target: Descriptor,
  reference: string,
): Promise<void> {
  const { store, client, repository, options } = push;
  const bytes = await store.blobs.read(target.digest);
  const document = parseManifest(bytes, target.digest);
  if (document.kind === "index") {
    for (const one of document.manifests) await pushDocument(push, one, one.digest);
  } else {
    for (const blob of [document.config, ...document.layers]) await pushBlob(push, blob);
  }
  await retry(options, () => client.putManifest(repository, reference, bytes, document.mediaType));
}

async function pushBlob(
  { store, client, repository, options }: PushContext,
  blob: Descriptor,
): Promise<void> {
  const isThere = await retry(options, async () => {
    if (await client.hasBlob(repository, blob.digest)) return true;
    await client.putBlob(repository, blob, () => store.blobs.stream(blob.digest));
    return false;
  });
  options.onBlob(blob, isThere);
}
