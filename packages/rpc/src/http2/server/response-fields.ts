/** The header and trailer fields of gRPC responses (gRPC over HTTP/2, "Responses"). */
import { encodeUtf8 } from "@sagong/base";
import { checkTrailerFields } from "../connection/message-fields.ts";
import { GZIP } from "./request-head.ts";
import type { HeaderField } from "../hpack/header-field.ts";
import { type RpcError, StatusCode } from "../../status.ts";

/** The head of every response that has messages. */
export const RESPONSE_HEAD: readonly HeaderField[] = [
  { name: ":status", value: "200" },
  { name: "content-type", value: "application/grpc", indexing: "incremental" },
];

/** The head of a response whose messages may be compressed. */
export const GZIP_RESPONSE_HEAD: readonly HeaderField[] = [
  ...RESPONSE_HEAD,
  { name: "grpc-encoding", value: GZIP, indexing: "incremental" },
];

export const OK_TRAILERS: readonly HeaderField[] = [
  { name: "grpc-status", value: String(StatusCode.ok), indexing: "incremental" },
];

/**
 * Builds the trailers of a failed call. If the error carries invalid trailers, an internal error is
 * sent instead. Invalid trailers would break the connection for all of its calls.
 */
export function errorTrailers({ code, message, trailers }: RpcError): HeaderField[] {
  const own = Object.entries(trailers).map(([name, value]) => ({ name, value }));
  const { fault } = checkTrailerFields(own);
  if (fault === undefined) return [...statusFields(code, message), ...own];
  return statusFields(StatusCode.internal, `Cannot send the trailers of "${message}": ${fault}`);
}

function statusFields(code: StatusCode, message: string): HeaderField[] {
  return [
    { name: "grpc-status", value: String(code) },
    { name: "grpc-message", value: percentEncode(message) },
  ];
}

/** The whole response of a call that failed before its first message ("Trailers-Only"). */
export function trailersOnly(error: RpcError): HeaderField[] {
  return [...RESPONSE_HEAD, ...errorTrailers(error)];
}

/**
 * Percent-encodes text as UTF-8. The percent sign and every byte outside printable ASCII become
 * `%XX`.
 */
export function percentEncode(text: string): string {
  let encoded = "";
  for (const byte of encodeUtf8(text)) {
    const isPlain = byte >= 0x20 && byte <= 0x7e && byte !== 0x25;
    encoded += isPlain
      ? String.fromCharCode(byte)
      : `%${byte.toString(16).toUpperCase().padStart(2, "0")}`;
  }
  // RFC 9113 §8.2.1: a field value must not begin or end with white space.
  return encoded.replace(/^ | $/g, "%20");
}
