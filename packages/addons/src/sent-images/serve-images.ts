/**
 * Answers the agent's route `/images/ACTION`. `IMAGE_ACTIONS` describes the requests. The caller has
 * checked the client's rights.
 */
import type { IncomingMessage, ServerResponse } from "node:http";
import { pipeline } from "node:stream/promises";
import { parseNamespacedImage, NAMESPACED_IMAGES_HOST } from "@sagong/api/extensions";
import { type Clock, isRecord, type Timer, tryParseJson } from "@sagong/base";
import { readStream } from "@sagong/base/real";
import { checkDigest, type ImageErrorReason } from "@sagong/node/for-add-ons";
import { ImageError } from "@sagong/node/images";
import {
  type FetchResult,
  IMAGE_ACTIONS,
  type ImageAction,
  imageActionOf,
  type SentBlob,
} from "../annotations/index.ts";
import { failureText, isDiskFull } from "./failure-text.ts";
import type { SentImages } from "./sent-images.ts";

export interface ImageRouteDependencies {
  readonly images: SentImages;
  readonly clock: Clock;
}

interface ImageCall extends ImageRouteDependencies {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly query: URLSearchParams;
  readonly image: string;
}

const STATUS_OF: Readonly<Record<ImageErrorReason, number>> = {
  invalid: 400,
  denied: 403,
  "not-found": 404,
  unreachable: 409,
  damaged: 422,
  refused: 422,
  unsupported: 501,
};
/** Enough for the 500 layers that an image may have. */
const LIST_BYTES_MAX = 128 * 1024;
const SIGN_OF_LIFE_MS = 2_000;

export async function serveImages(
  request: IncomingMessage,
  response: ServerResponse,
  dependencies: ImageRouteDependencies,
): Promise<void> {
  const { pathname, searchParams: query } = new URL(request.url ?? "/", "https://agent");
  try {
    const action = request.method === "POST" ? imageActionOf(pathname) : undefined;
    if (action === undefined) {
      const expected = `POST /images/ with one of ${IMAGE_ACTIONS.join(", ")}`;
      throw invalid(`Cannot ${request.method} ${pathname}, expected ${expected}`);
    }
    const image = query.get("image") ?? "";
    if (!parseNamespacedImage(image)) {
      const expected = `${NAMESPACED_IMAGES_HOST}/NAMESPACE/NAME@sha256:…`;
      throw invalid(`image is ${JSON.stringify(image)}, expected ${expected}`);
    }
    await ACTIONS[action]({ ...dependencies, request, response, query, image });
  } catch (error) {
    // The client sees that the answer is incomplete, and resumes it.
    if (response.headersSent) return void response.destroy();
    const status = error instanceof ImageError ? STATUS_OF[error.reason] : 500;
    response.writeHead(isDiskFull(error) ? 507 : status, { "content-type": "text/plain" });
    response.end(failureText(error));
  }
}

const ACTIONS: Readonly<Record<ImageAction, (call: ImageCall) => Promise<void>>> = {
  missing: async ({ images, image, request, response }) => {
    const tooLong = (): Error => invalid(`The list has more than ${LIST_BYTES_MAX} bytes`);
    const blobs = parseBlobs((await readStream(request, LIST_BYTES_MAX, tooLong)).toString("utf8"));
    sendJson(response, await images.findMissing(image, blobs));
  },
  write: async ({ images, image, query, request, response }) => {
    await images.write(image, {
      digest: checkDigest(query.get("digest"), "digest"),
      size: byteCount(query, "size"),
      offset: byteCount(query, "offset"),
      body: request,
      isCompressed: query.get("encoding") === "gzip",
    });
    sendJson(response, {});
  },
  commit: async ({ images, image, response }) => {
    await images.commit(image);
    sendJson(response, {});
  },
  fetch: async ({ images, image, response, clock }) => {
    response.writeHead(200, { "content-type": "application/json" });
    let timer: Timer | undefined;
    const showLife = (): void => {
      response.write("\n");
      timer = clock.schedule(SIGN_OF_LIFE_MS, showLife);
    };
    showLife();
    const result: FetchResult = await images.fetch(image).then(
      () => ({}),
      (error: unknown) => ({ failure: failureText(error) }),
    );
    timer?.cancel();
    response.end(JSON.stringify(result));
  },
  read: async ({ images, image, query, response }) => {
    const digest = checkDigest(query.get("digest"), "digest");
    const content = await images.read(image, digest, byteCount(query, "offset"));
    response.writeHead(200, { "content-type": "application/octet-stream" });
    await pipeline(content, response);
  },
};

function parseBlobs(text: string): readonly SentBlob[] {
  const expected = 'expected a list such as [{"digest": "sha256:…", "size": 1}]';
  const list = tryParseJson(text);
  if (list === undefined) throw invalid(`The body is not JSON, ${expected}`);
  if (!Array.isArray(list)) throw invalid(`The body is no list, ${expected}`);
  return list.map((one: unknown, at) => {
    const { digest, size } = isRecord(one) ? one : {};
    return {
      digest: checkDigest(digest, `[${at}].digest`),
      size: checkByteCount(size, `[${at}].size`),
    };
  });
}

function byteCount(query: URLSearchParams, field: string): number {
  const text = query.get(field) ?? "";
  return checkByteCount(/^\d+$/.test(text) ? Number(text) : text, field);
}

function checkByteCount(value: unknown, field: string): number {
  if (typeof value === "number" && Number.isSafeInteger(value) && value >= 0) return value;
  throw invalid(`${field} is ${JSON.stringify(value)}, expected a number of bytes`);
}

function invalid(message: string): ImageError {
  return new ImageError("invalid", message);
}

function sendJson(response: ServerResponse, value: object): void {
  response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify(value));
}
