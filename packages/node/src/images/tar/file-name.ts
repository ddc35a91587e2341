/**
 * File names as text. Linux permits any bytes, and some images have names in Latin-1. In a part of a
 * path that is not UTF-8, each byte above 0x7f becomes the lone surrogate U+DC00 + byte, as in
 * Python's `surrogateescape`. Such text can be joined, compared and printed like any other.
 */
import { isUtf8 } from "node:buffer";

const ESCAPED = /([\udc80-\udcff])/u;
const ESCAPE = 0xdc00;

export function decodeFileName(bytes: Uint8Array): string {
  if (isUtf8(bytes)) return Buffer.from(bytes).toString("utf8");
  return Buffer.from(bytes).toString("latin1").split("/").map(decodePart).join("/");
}

function decodePart(latin1: string): string {
  const bytes = Buffer.from(latin1, "latin1");
  if (isUtf8(bytes)) return bytes.toString("utf8");
  return latin1.replaceAll(/[\u0080-\u00ff]/g, (byte) =>
    String.fromCharCode(ESCAPE + byte.charCodeAt(0)),
  );
}

/** Converts a name from `decodeFileName()` back to its bytes. */
export function encodeFileName(name: string): Buffer {
  const parts = name
    .split(ESCAPED)
    .map((part) =>
      ESCAPED.test(part) ? Buffer.of(part.charCodeAt(0) - ESCAPE) : Buffer.from(part),
    );
  return Buffer.concat(parts);
}

/**
 * Converts a path for Node's `fs`. Returns the text unchanged, or bytes if the path is not UTF-8.
 */
export function diskPath(path: string): string | Buffer {
  return ESCAPED.test(path) ? encodeFileName(path) : path;
}
