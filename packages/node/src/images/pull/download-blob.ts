/**
 * Downloads one blob from a registry into the store. The digest is checked during the download, and
 * an interrupted download is resumed.
 */
import { errorText } from "@sagong/base";
import type { Descriptor } from "../format/manifest.ts";
import { ImageError } from "../image-error.ts";
import type { IncomingBlob } from "../store/incoming-blob.ts";
import type { ImageStore } from "../store/image-store.ts";
import type { ImageSource } from "./image-source.ts";
import { retry, type RetryOptions } from "./retry.ts";

export interface DownloadOptions extends RetryOptions {
  readonly client: ImageSource;
  readonly repository: string;
  readonly onProgress: (receivedBytes: number) => void;
}

/**
 * Running downloads, keyed by their path in the store. Pods that start together share the downloads
 * of common layers.
 */
const underWay = new Map<string, Promise<void>>();

export async function downloadBlob(
  store: ImageStore,
  blob: Descriptor,
  options: DownloadOptions,
): Promise<void> {
  const path = store.blobs.path(blob.digest);
  for (let other = underWay.get(path); other; other = underWay.get(path)) {
    await other.catch(() => undefined); // The other caller gets the error. This call tries again.
  }
  // Registered before the first await. Otherwise a second call would see no running download and
  // start its own.
  const fetched = store.blobs
    .touch(blob.digest)
    .then((isHere) => (isHere ? options.onProgress(blob.size) : fetchBlob(store, blob, options)));
  underWay.set(path, fetched);
  try {
    await fetched;
  } finally {
    underWay.delete(path);
  }
}

async function fetchBlob(
  store: ImageStore,
  blob: Descriptor,
  options: DownloadOptions,
): Promise<void> {
  const incoming = await store.blobs.openIncoming(blob.digest);
  const complete = async (): Promise<void> => {
    if (incoming.size > blob.size) await incoming.restart();
    if (incoming.size < blob.size) {
      await retry(
        options,
        () => downloadRemainder(incoming, blob, options),
        () => incoming.size,
      );
    }
    await incoming.commit(store.blobs.path, blob);
  };
  const isResumed = incoming.size > 0;
  try {
    await complete().catch(async (error: unknown) => {
      // The partial file of an earlier attempt may have been damaged by a crash.
      if (!isResumed || !isCorruptionError(error)) throw error;
      await incoming.restart();
      await complete();
    });
  } catch (error) {
    if (isCorruptionError(error)) await incoming.discard();
    else await incoming.keep();
    throw error;
  }
}

function isCorruptionError(error: unknown): boolean {
  return error instanceof ImageError && error.reason === "damaged";
}

/** Downloads from the current size to the end. Rejects with `unreachable` if the connection breaks again. */
async function downloadRemainder(
  incoming: IncomingBlob,
  blob: Descriptor,
  options: DownloadOptions,
): Promise<void> {
  const { client, repository, signal, onProgress } = options;
  const { stream, offset } = await client.fetchBlob(repository, blob.digest, incoming.size);
  if (offset !== incoming.size) await incoming.restart();
  const chunks = stream[Symbol.asyncIterator]();
  for (;;) {
    const next = await chunks.next().catch((error: unknown) => {
      if (signal?.aborted) throw signal.reason;
      throw new ImageError(
        "unreachable",
        `${client.host} stopped sending at byte ${incoming.size} of ${blob.size}: ${errorText(error)}`,
      );
    });
    if (next.done === true) break;
    if (incoming.size + next.value.length > blob.size) {
      await chunks.return?.();
      throw new ImageError(
        "damaged",
        `${client.host} gives more than the ${blob.size} bytes that ${blob.digest} has`,
      );
    }
    await incoming.append(next.value);
    onProgress(incoming.size);
  }
  if (incoming.size < blob.size) {
    throw new ImageError(
      "unreachable",
      `${client.host} ends at byte ${incoming.size} of ${blob.size}`,
    );
  }
}
