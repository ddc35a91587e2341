import { encodeUtf8 } from "@sagong/base";
import { expect, it } from "vitest";
import { keyBytes, keyText } from "./key-text.ts";

it.each([
  ["/registry/pods/shop/web-1", encodeUtf8("/registry/pods/shop/web-1")],
  ["사공 é 🚢", encodeUtf8("사공 é 🚢")],
  ["a\\x00b", Uint8Array.of(97, 0, 98)],
  ["\\xff\\xfe", Uint8Array.of(0xff, 0xfe)],
  ["é\\xc3", Uint8Array.of(0xc3, 0xa9, 0xc3)],
  ["C:\\\\x41", encodeUtf8("C:\\x41")],
  ["\\x0a", encodeUtf8("\n")],
  ["\\xe2\\x80\\xaea", encodeUtf8("\u202ea")],
  ["\\xef\\xbb\\xbfa", encodeUtf8("\ufeffa")],
  ["", new Uint8Array(0)],
])("keyText() writes %j, and keyBytes() reads it", (text, bytes) => {
  expect(keyText(bytes)).toBe(text);
  expect(keyBytes(text)).toEqual(bytes);
});

it.each(["\\", "a\\q", "\\x1", "\\\\\\"])("keyBytes() refuses the backslash in %j", (text) => {
  expect(keyBytes(text)).toBeUndefined();
});
