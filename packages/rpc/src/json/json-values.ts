/**
 * Reads a sequence of JSON objects from a request body. Each object is returned as soon as it is
 * complete. Only white space is allowed between them.
 */
import { concatBytes, decodeUtf8, errorText, limitJsonDepth } from "@sagong/base";
import { RpcError, StatusCode } from "../status.ts";
import type { JsonObject } from "./json-messages.ts";

const [QUOTE, BACKSLASH] = [0x22, 0x5c];
const OPENS: ReadonlySet<number> = new Set([0x7b, 0x5b]); // { [
const CLOSES: ReadonlySet<number> = new Set([0x7d, 0x5d]); // } ]
const SPACES: ReadonlySet<number> = new Set([0x20, 0x09, 0x0a, 0x0d]);

/**
 * Throws `RpcError`: invalidArgument if the body contains anything but JSON objects,
 * resourceExhausted if an object is larger than `maxBytes`.
 */
export async function* jsonObjects(
  body: AsyncIterable<Uint8Array>,
  maxBytes: number,
): AsyncGenerator<JsonObject> {
  const scan = new ObjectEndScanner();
  let parts: Uint8Array[] = [];
  let heldBytes = 0;
  for await (const part of body) {
    let start = 0;
    for (let i = 0; i < part.length; i++) {
      if (!scan.endsWith(part[i] as number)) continue; // The loop keeps the index in range.
      checkSize(heldBytes + i - start, maxBytes);
      const last = part.subarray(start, i + 1);
      yield parse(parts.length === 0 ? last : concatBytes([...parts, last]));
      [parts, heldBytes, start] = [[], 0, i + 1];
    }
    if (!scan.isInside) continue;
    // A copy, because the transport may reuse the memory.
    parts.push(part.slice(start));
    heldBytes += part.length - start;
    checkSize(heldBytes, maxBytes);
  }
  if (scan.isInside) throw invalidJsonError("unexpected EOF");
}

/** Finds the end of an object. The JSON parser checks whether it is valid. */
class ObjectEndScanner {
  #depth = 0;
  #isText = false;
  #isEscaped = false;

  get isInside(): boolean {
    return this.#depth > 0;
  }

  endsWith(byte: number): boolean {
    if (this.#isText) {
      if (this.#isEscaped) this.#isEscaped = false;
      else if (byte === BACKSLASH) this.#isEscaped = true;
      else if (byte === QUOTE) this.#isText = false;
      return false;
    }
    if (this.#depth === 0 && byte !== 0x7b) {
      if (SPACES.has(byte)) return false;
      throw invalidJsonError(`syntax error: unexpected token ${String.fromCodePoint(byte)}`);
    }
    if (byte === QUOTE) this.#isText = true;
    else if (OPENS.has(byte)) this.#depth++;
    else if (CLOSES.has(byte)) return --this.#depth === 0;
    return false;
  }
}

function parse(bytes: Uint8Array): JsonObject {
  const text = decodeUtf8(bytes);
  try {
    return JSON.parse(limitJsonDepth(quoteLargeIntegers(text))) as JsonObject; // The text begins with a brace.
  } catch (error) {
    throw invalidJsonError(errorText(error));
  }
}

/**
 * Converts numbers that JSON.parse would round, such as lease ids, to strings. ProtoJSON treats
 * numbers and numeric strings alike.
 */
function quoteLargeIntegers(text: string): string {
  if (!/[^\d"]\d{16}/.test(text)) return text;
  return text.replaceAll(/"[^"\\]*(?:\\.[^"\\]*)*"|(?<![\d.eE+-])-?\d{16,}(?![\d.eE])/gs, (found) =>
    found.startsWith('"') ? found : `"${found}"`,
  );
}

function checkSize(bytes: number, maxBytes: number): void {
  if (bytes <= maxBytes) return;
  throw new RpcError(
    StatusCode.resourceExhausted,
    `a JSON message of more than ${maxBytes} bytes, which is the limit`,
  );
}

function invalidJsonError(message: string): RpcError {
  return new RpcError(StatusCode.invalidArgument, `proto: ${message}`);
}
