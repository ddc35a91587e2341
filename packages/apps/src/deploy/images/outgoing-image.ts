/** Reads an image of this machine for sending. */
import { type SentBlob, sentImageReference } from "@sagong/addons/annotations";
import { CommandError } from "@sagong/client/session";
import {
  type ImageStore,
  type NamedImage,
  parseImageReference,
  parseManifest,
  parsePlatform,
  storedName,
} from "@sagong/node/images";

export interface OutgoingImage {
  /** The name on this machine. */
  readonly name: string;
  /** The name in the cluster. */
  readonly reference: string;
  /** System and processor: `linux/amd64`. */
  readonly platform: string;
  /** Manifest, configuration and layers. */
  readonly blobs: readonly OutgoingBlob[];
}

export interface OutgoingBlob extends SentBlob {
  /** Whether the blob is an uncompressed layer, as builds produce them. */
  readonly isCompressible: boolean;
}

/** `platform` chooses among the images of a name that has several. */
export async function readOutgoingImage(
  store: ImageStore,
  name: string,
  { namespace, platform }: { readonly namespace: string; readonly platform: string },
): Promise<OutgoingImage> {
  const parsed = parseImageReference(name);
  const found = await findLocalImage(store, name);
  if (!found) throw new CommandError(`Cannot send ${name}: this machine has no such image`);
  const wanted = parsePlatform(platform);
  const { digest, manifest, config } = await store.openImage(found, wanted, name);
  const parts = [{ digest, mediaType: manifest.mediaType }, manifest.config, ...manifest.layers];
  const blobs: OutgoingBlob[] = [];
  // An image may contain the same layer several times.
  for (const part of new Map(parts.map((one) => [one.digest, one])).values()) {
    const { size } = (await store.blobs.find(part.digest)) ?? {};
    if (size === undefined) {
      throw new CommandError(
        `Cannot send ${name}: its part ${part.digest} is missing in ${store.dir}. Remove the image with \`sagong image rm\`, and build it again`,
      );
    }
    blobs.push({ digest: part.digest, size, isCompressible: part.mediaType.endsWith(".tar") });
  }
  const { os = wanted.os, architecture = wanted.architecture } = config;
  const shortName = parsed.repository.slice(parsed.repository.lastIndexOf("/") + 1);
  return {
    name: name.replace(/@.*/, ""),
    reference: sentImageReference({ namespace, name: shortName, digest }),
    platform: `${os}/${architecture}`,
    blobs,
  };
}

/** A reference by digest also finds an image whose name has moved to another one. */
export async function findLocalImage(
  store: ImageStore,
  reference: string,
): Promise<NamedImage["target"] | undefined> {
  const parsed = parseImageReference(reference);
  const { digest } = parsed;
  if (digest === undefined) return (await store.find(storedName(parsed)))?.target;
  if (!(await store.blobs.find(digest))) return undefined;
  const bytes = await store.blobs.read(digest);
  return { mediaType: parseManifest(bytes, reference).mediaType, digest, size: bytes.length };
}
