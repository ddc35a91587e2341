/** Conversions between stored bytes and a program's values: text, JSON or bytes. */
import { checkString, decodeUtf8, encodeUtf8, errorText } from "@sagong/base";

/** Converts values of one type to bytes and back. Pass it to `StoreClient.as()`. */
export interface Codec<Value> {
  encode(value: Value): Uint8Array;
  decode(bytes: Uint8Array): Value;
}

/** Values as text (UTF-8). The default. */
export const text: Codec<string> = {
  encode: (value) => encodeUtf8(checkString("value", value)),
  decode: decodeUtf8,
};

/** Values as the stored bytes. */
export const bytes: Codec<Uint8Array> = { encode: (value) => value, decode: (value) => value };

/**
 * Values as JSON: `store.as(json<User>())`. The type is not checked at runtime. Stored text that is
 * not valid JSON causes an error.
 */
export function json<Value>(): Codec<Value> {
  return {
    encode: (value) => {
      const written: string | undefined = JSON.stringify(value);
      if (written === undefined) throw new TypeError(`Cannot write ${typeof value} as JSON`);
      return encodeUtf8(written);
    },
    decode: (stored) => {
      const written = decodeUtf8(stored);
      try {
        return JSON.parse(written) as Value; // The caller vouches for the type.
      } catch (error) {
        throw new SyntaxError(`Cannot read a value as JSON: ${errorText(error)}`, { cause: error });
      }
    },
  };
}

/** Encodes a value. Bytes are stored unchanged, whatever the codec. */
export function encodeWith<Value>(codec: Codec<Value>, value: Value | Uint8Array): Uint8Array {
  const encoded: unknown = value instanceof Uint8Array ? value : codec.encode(value);
  if (encoded instanceof Uint8Array) return encoded;
  throw new TypeError(`The encoded value is of type ${typeof encoded}, expected a Uint8Array`);
}
