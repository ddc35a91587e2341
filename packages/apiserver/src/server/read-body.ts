/**
 * Reads a request's body up to a limit, and parses it by its content type. Error texts are those of
 * Kubernetes' decoders.
 */
import { ApiError, badRequest, type Steps } from "@sagong/api";
import { checkJsonBytes, decodeProtobufBody, JsonSyntaxError, parseJson } from "@sagong/api/codec";
import type { ExpectedKind, ObjectSource } from "@sagong/api/kinds";
import { MAX_BODY_BYTES, tooLargeError } from "@sagong/api/limits";
import type { Schema } from "@sagong/api/schema";
import { errorText } from "@sagong/base";
import type { HttpRequest } from "@sagong/rpc";
import { PROTOBUF } from "./media/protobuf-media.ts";
import { parseYamlInSteps } from "./parse-yaml.ts";
import { YamlSyntaxError } from "./yaml-value.ts";

/**
 * Reads the body of a client's request. Every route gets its body here, so that the limits apply to
 * all routes. Throws `ApiError` if the body exceeds a limit.
 */
export async function readRequestBody({ body, headers }: HttpRequest): Promise<Buffer> {
  const bytes = await readBody(body, headers["content-length"]);
  // The content type does not matter: JSON is also YAML, and some routes ignore the header.
  const first = bytes.find((byte) => byte > SPACE);
  if (first === OPEN_BRACE || first === OPEN_BRACKET) checkJsonBytes(bytes, "the body");
  return bytes;
}

const [SPACE, OPEN_BRACE, OPEN_BRACKET] = [0x20, 0x7b, 0x5b];

/** Throws `ApiError` RequestEntityTooLarge. If Content-Length is already too large, nothing is read. */
export async function readBody(
  body: AsyncIterable<Uint8Array>,
  contentLength?: string,
): Promise<Buffer> {
  if (Number(contentLength ?? 0) > MAX_BODY_BYTES) throw bodyTooLargeError();
  const parts: Uint8Array[] = [];
  let bytes = 0;
  try {
    for await (const part of body) {
      bytes += part.length;
      if (bytes > MAX_BODY_BYTES) break;
      parts.push(part);
    }
  } catch (error) {
    throw badRequest(`the body of the request could not be read: ${errorText(error)}`);
  }
  if (bytes > MAX_BODY_BYTES) throw bodyTooLargeError();
  return Buffer.concat(parts);
}

function bodyTooLargeError(): ApiError {
  return tooLargeError(`limit is ${MAX_BODY_BYTES}`);
}

/** The media type of a Content-Type header without its parameters. */
export function mediaTypeOf(contentType: string | undefined): string {
  return (contentType ?? "").split(";")[0]?.trim().toLowerCase() ?? "";
}

export interface ParseOptions {
  readonly schema: Schema;
  readonly contentType: string | undefined;
  /** The expected kind, for error texts. */
  readonly expected: ExpectedKind;
}

/** Throws `ApiError`. */
export function* parseBody(
  body: Buffer,
  { schema, contentType, expected }: ParseOptions,
): Steps<ObjectSource> {
  const type = mediaTypeOf(contentType);
  const text = ["application/json", "application/yaml"];
  switch (type) {
    case PROTOBUF:
      // Custom resources have no protobuf message.
      if (expected.custom) throw unsupportedMediaType(text);
      return { tree: decodeProtobufBody(schema, body).value, errors: [], isTyped: true };
    case "":
    case "application/json":
      return yield* jsonSource(body, expected);
    case "application/yaml":
    case "application/x-yaml":
      return yield* yamlSource(body, expected);
    default:
      throw unsupportedMediaType(expected.custom ? text : [...text, PROTOBUF]);
  }
}

export function unsupportedMediaType(accepted: readonly string[]): ApiError {
  return new ApiError(
    "UnsupportedMediaType",
    `the body of the request was in an unknown format - accepted media types include: ${accepted.join(", ")}`,
  );
}

function* jsonSource(body: Buffer, { kind }: ExpectedKind): Steps<ObjectSource> {
  try {
    const parsed = parseJson(body.toString("utf8"));
    yield; // Reading `wholeFloats` can be a long step of its own.
    const { value, ...notes } = parsed;
    return { tree: value, ...notes, errors: [] };
  } catch (error) {
    if (!(error instanceof JsonSyntaxError)) throw error;
    throw badRequest(
      `the object provided is unrecognized (must be of type ${kind}): couldn't get version/kind; json parse error: ${error.message} (${bodyPreview(body)})`,
    );
  }
}

function* yamlSource(body: Buffer, { kind }: ExpectedKind): Steps<ObjectSource> {
  try {
    const { value, duplicates } = yield* parseYamlInSteps(body.toString("utf8"));
    return { tree: value, errors: duplicates };
  } catch (error) {
    if (!(error instanceof YamlSyntaxError)) throw error;
    throw badRequest(
      `the object provided is unrecognized (must be of type ${kind}): ${error.message} (${bodyPreview(body)})`,
    );
  }
}

const SUMMARY_BYTES = 30;

function bodyPreview(body: Buffer): string {
  if (body.length === 0) return "<empty>";
  const start = body.subarray(0, SUMMARY_BYTES);
  const text = body[0] === OPEN_BRACE ? start.toString("utf8") : start.toString("hex");
  return body.length > SUMMARY_BYTES ? `${text} ...` : text;
}
