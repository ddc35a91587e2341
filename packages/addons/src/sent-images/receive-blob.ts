/**
 * Writes an uploaded blob into the store. A blob is stored only if it is complete and matches its
 * digest. The beginning of an interrupted upload stays in `incoming/`, for the next attempt.
 */
import { type Readable, pipeline } from "node:stream";
import { createGunzip } from "node:zlib";
import { type Clock, errorText } from "@sagong/base";
import type { IncomingBlob } from "@sagong/node/for-add-ons";
import { ImageError, type ImageStore } from "@sagong/node/images";
import type { MissingBlob } from "../annotations/index.ts";

export interface BlobUpload extends MissingBlob {
  /** The content from `offset` on. */
  readonly body: Readable;
  /** Whether the body was compressed with gzip for the transport. */
  readonly isCompressed: boolean;
}

/** An upload without data for this long counts as cut. */
const SILENCE_MS_MAX = 60_000;
const CHUNK_BYTES = 256 * 1024;

/** Rejects with `unreachable` if the sender should ask for the offset again and repeat the upload. */
export async function receiveBlob(
  { blobs }: ImageStore,
  upload: BlobUpload,
  clock: Clock,
): Promise<void> {
  const { digest, size, offset } = upload;
  const incoming = await blobs.openIncoming(digest);
  try {
    if (offset === 0) await incoming.restart();
    if (offset !== incoming.size) {
      const why = `The upload of ${digest} begins at byte ${offset}, expected ${incoming.size}`;
      throw new ImageError("unreachable", why);
    }
    await appendBody(incoming, upload, clock);
    await incoming.commit(blobs.path, { digest, size });
  } catch (error) {
    const reason = error instanceof ImageError ? error.reason : undefined;
    if (reason === "unreachable" && incoming.size > 0) await incoming.keep();
    else await incoming.discard();
    // A crash may have damaged the part of the earlier upload. The next attempt begins at byte 0.
    const isWorthRepeating = reason === "damaged" && offset > 0;
    throw isWorthRepeating ? new ImageError("unreachable", errorText(error)) : error;
  }
}

async function appendBody(
  incoming: IncomingBlob,
  { digest, size, body, isCompressed }: BlobUpload,
  clock: Clock,
): Promise<void> {
  // `pipeline` forwards errors to the last stream, which is read below.
  const content = isCompressed
    ? pipeline(body, createGunzip({ chunkSize: CHUNK_BYTES }), () => {})
    : body;
  const chunks: AsyncIterator<Buffer> = content[Symbol.asyncIterator]();
  for (;;) {
    const timer = clock.schedule(SILENCE_MS_MAX, () =>
      body.destroy(new Error(`nothing came for ${SILENCE_MS_MAX / 1000} s`)),
    );
    const next = await chunks
      .next()
      .catch((error: unknown) => {
        const why = `The upload of ${digest} ended at byte ${incoming.size} of ${size}`;
        throw new ImageError("unreachable", `${why}: ${errorText(error)}`);
      })
      .finally(() => timer.cancel());
    if (next.done === true) return;
    if (incoming.size + next.value.length > size)
      throw new ImageError("damaged", `The upload of ${digest} has more than its ${size} bytes`);
    await incoming.append(next.value);
  }
}
