/** Parses the header fields of a gRPC request (gRPC over HTTP/2, "Requests"). */
import type { HeaderField } from "../hpack/header-field.ts";
import type { Metadata } from "../../status.ts";

export interface RequestHead {
  readonly path: string;
  /** The caller's timeout, if it has set one. */
  readonly timeoutMs: number | undefined;
  /** The encoding of compressed messages in the request; `identity` if they are not compressed. */
  readonly encoding: string;
  /** Whether messages of the response may be compressed with gzip. */
  readonly acceptsGzip: boolean;
}

/** The HTTP status to answer with if this is not a gRPC request. */
export interface NonGrpcRequest {
  readonly httpStatus: "405" | "415";
}

/** The supported message encodings (gRPC over HTTP/2, "Message-Encoding"). */
export const IDENTITY = "identity";
export const GZIP = "gzip";

const CONTENT_TYPE = "application/grpc";
const TIMEOUT = /^(\d{1,8})([HMSmun])$/;
const UNIT_MS: Readonly<Record<string, number>> = {
  H: 3_600_000,
  M: 60_000,
  S: 1_000,
  m: 1,
  u: 0.001,
  n: 0.000_001,
};
/** Fields of the protocol itself, which are not metadata. */
const RESERVED: ReadonlySet<string> = new Set(["content-type", "te", "host", "content-length"]);

/**
 * Parses the fields. A malformed `grpc-timeout` is ignored, because the caller enforces its own
 * timeout.
 */
export function parseRequestHead(fields: readonly HeaderField[]): RequestHead | NonGrpcRequest {
  let [method, path, contentType, timeout] = ["", "", "", ""];
  let [encoding, accepted] = [IDENTITY, ""];
  for (const { name, value } of fields) {
    if (name === ":method") method = value;
    else if (name === ":path") path = value;
    else if (name === "content-type") contentType = value;
    else if (name === "grpc-timeout") timeout = value;
    else if (name === "grpc-encoding") encoding = value;
    else if (name === "grpc-accept-encoding") accepted = value;
  }
  if (method !== "POST") return { httpStatus: "405" };
  if (!isGrpc(contentType)) return { httpStatus: "415" };
  return {
    path,
    timeoutMs: timeout === "" ? undefined : parseTimeout(timeout),
    encoding,
    acceptsGzip: accepted.split(",").some((one) => one.trim() === GZIP),
  };
}

/** Converts the caller's own fields to metadata. Several values of one name are joined by commas. */
export function metadataOf(fields: readonly HeaderField[]): Metadata {
  // No prototype, because a field may have the name of a property of Object.
  const metadata: Record<string, string> = Object.create(null);
  for (const { name, value } of fields) {
    if (name.startsWith(":") || name.startsWith("grpc-") || RESERVED.has(name)) continue;
    const text = name.endsWith("-bin") ? padBase64(value) : value;
    const before = metadata[name];
    metadata[name] = before === undefined ? text : `${before},${text}`;
  }
  return metadata;
}

/** Converts a timeout to milliseconds. Returns undefined if `text` is invalid. */
export function parseTimeout(text: string): number | undefined {
  const [, digits = "", unit = ""] = TIMEOUT.exec(text) ?? [];
  const unitMs = UNIT_MS[unit];
  return unitMs === undefined ? undefined : Number(digits) * unitMs;
}

/** Accepts `application/grpc`, alone or followed by `+proto` or parameters, but not `application/grpc-web`. */
function isGrpc(contentType: string): boolean {
  if (!contentType.startsWith(CONTENT_TYPE)) return false;
  const next = contentType.charAt(CONTENT_TYPE.length);
  return next === "" || next === "+" || next === ";";
}

/** Adds base64's padding, which senders may omit. */
function padBase64(base64: string): string {
  return base64.padEnd(Math.ceil(base64.length / 4) * 4, "=");
}
