/**
 * Requests about one image to one node's agent, through the API server. A failure of the node or of
 * the connection is an `ImageError`, with the reason `unreachable` if a repetition may help. Other
 * errors concern the whole cluster.
 */
import { pipeline, Readable } from "node:stream";
import { constants, createGzip } from "node:zlib";
import {
  type FetchResult,
  type ImageAction,
  imageActionPath,
  type MissingBlob,
} from "@sagong/addons/annotations";
import { isApiError } from "@sagong/api";
import { errorText, hasCode, type Timer } from "@sagong/base";
import type { ObjectSession } from "@sagong/client/objects";
import { ConnectionError } from "@sagong/client/rest";
import { CommandError } from "@sagong/client/session";
import { ImageError, type ImageStore } from "@sagong/node/images";
import type { OutgoingImage } from "./outgoing-image.ts";
import { USE_A_REGISTRY } from "./plan-receivers.ts";

export interface ImageCallsDependencies extends Pick<ObjectSession, "calls" | "clock"> {
  readonly store: ImageStore;
  readonly signal: AbortSignal;
}

interface CallOptions {
  readonly query?: Readonly<Record<string, string>>;
  readonly body?: unknown;
  readonly content?: Readable;
  readonly silenceMsMax?: number;
}

/** A call fails if no data moves for this long. A working agent shows signs of life more often. */
const SILENCE_MS_MAX = 15_000;
/** The limit for uploads. It covers the buffers of a slow line, and the node's final sync. */
const UPLOAD_SILENCE_MS_MAX = 60_000;
const ANSWER_BYTES_MAX = 1024 * 1024;
/** The fastest level is still faster than most lines, and halves a typical layer. */
const GZIP = { level: constants.Z_BEST_SPEED, chunkSize: 256 * 1024 };

export class ImageCalls {
  readonly node: string;
  readonly #image: OutgoingImage;
  readonly #dependencies: ImageCallsDependencies;

  constructor(node: string, image: OutgoingImage, dependencies: ImageCallsDependencies) {
    this.node = node;
    this.#image = image;
    this.#dependencies = dependencies;
  }

  async findMissing(signal?: AbortSignal): Promise<readonly MissingBlob[]> {
    const body = this.#image.blobs.map(({ digest, size }) => ({ digest, size }));
    const missing = (await this.#call("missing", { body }, signal)) as readonly MissingBlob[];
    // A node must not be able to ask for other content of this machine.
    return body.flatMap((blob) => {
      const { offset } = missing.find(({ digest }) => digest === blob.digest) ?? {};
      return offset === undefined ? [] : { ...blob, offset };
    });
  }

  async write({ digest, size, offset }: MissingBlob): Promise<void> {
    const file = this.#dependencies.store.blobs.stream(digest, { start: offset });
    const isCompressed = this.#image.blobs.some(
      (blob) => blob.digest === digest && blob.isCompressible,
    );
    // `pipeline` forwards errors to the last stream, which the request reads.
    const content = isCompressed ? pipeline(file, createGzip(GZIP), () => {}) : file;
    const encoding = isCompressed ? "gzip" : "identity";
    const query = { digest, size: String(size), offset: String(offset), encoding };
    try {
      await this.#call("write", { query, content, silenceMsMax: UPLOAD_SILENCE_MS_MAX });
    } finally {
      content.destroy();
    }
  }

  async commit(): Promise<void> {
    await this.#call("commit", {});
  }

  async fetch(): Promise<void> {
    const { failure } = (await this.#call("fetch", {})) as FetchResult;
    if (failure !== undefined) throw new ImageError("refused", failure);
  }

  async #call(action: ImageAction, options: CallOptions, cancel?: AbortSignal): Promise<unknown> {
    const { query, body, content, silenceMsMax = SILENCE_MS_MAX } = options;
    const { calls, clock, signal: outer } = this.#dependencies;
    const ended = new AbortController();
    const signal = AbortSignal.any([outer, ended.signal, ...(cancel ? [cancel] : [])]);
    const silence = new Error(`nothing came for ${silenceMsMax / 1000} s`);
    let timer: Timer | undefined;
    const restartTimer = (): void => {
      timer?.cancel();
      if (!signal.aborted) timer = clock.schedule(silenceMsMax, () => ended.abort(silence));
    };
    const search = new URLSearchParams({ image: this.#image.reference, ...query }).toString();
    const path = `/api/v1/nodes/${this.node}/proxy${imageActionPath(action)}?${search}`;
    const bodyStream =
      content && Readable.from(watch(content, restartTimer), { objectMode: false });
    restartTimer();
    try {
      const answer = await calls.send({ method: "POST", path, body, bodyStream, signal });
      let text = "";
      for await (const chunk of watch(answer, restartTimer)) {
        text = (text + chunk.toString("utf8")).trimStart();
        if (text.length > ANSWER_BYTES_MAX) throw new Error("the answer is too long");
      }
      return JSON.parse(text);
    } catch (error) {
      // An answer may come before the end of the upload. Nobody reads the rest.
      const cause = signal.aborted ? signal.reason : error;
      ended.abort(error);
      outer.throwIfAborted();
      throw classify(cause, action);
    } finally {
      timer?.cancel();
    }
  }
}

async function* watch(chunks: AsyncIterable<Buffer>, onChunk: () => void): AsyncGenerator<Buffer> {
  for await (const chunk of chunks) {
    onChunk();
    yield chunk;
  }
}

export function forbiddenError(error: unknown): CommandError {
  return new CommandError(
    `Cannot send images: only administrators of the cluster may (${errorText(error)}). ${USE_A_REGISTRY}`,
  );
}

function classify(error: unknown, action: ImageAction): Error {
  // Nothing listens any more, for example at the end of an ssh tunnel. No other node would help.
  if (error instanceof ConnectionError && hasCode(error.cause, "ECONNREFUSED")) {
    return new CommandError(
      `The connection to the cluster was lost while images were sent (${error.message}). Repeat the command: it sends only the rest`,
    );
  }
  if (!isApiError(error)) return new ImageError("unreachable", errorText(error));
  const { code, message } = error;
  if (code === 401) return error;
  if (code === 403) return forbiddenError(error);
  if (code === 405 || (code === 404 && action === "missing")) {
    const why = "Its version of Sagong cannot take images. Upgrade it, or use a registry";
    return new ImageError("unsupported", error.reason === "NotFound" ? message : why);
  }
  if (code === 501) return new ImageError("unsupported", message);
  // 404: garbage collection has removed a blob before its image had a name.
  const isTemporary = [404, 408, 409, 429, 502, 503, 504].includes(code);
  return new ImageError(isTemporary ? "unreachable" : "refused", message);
}
