import { expect, it } from "vitest";
import { HeadReader } from "./head-reader.ts";
import { ChunkedDecoder } from "./message/chunked-decoder.ts";
import { isKeepAlive } from "./message/request-head.ts";

const readChunks = (extension: string): number =>
  new ChunkedDecoder().read(Buffer.from(`1${extension}\r\na\r\n0\r\n\r\n`), () => {});

it.each([";a", " ; a = b;c", ';a="b;\\"c"'])("accepts the chunk extension %s", (extension) => {
  expect(readChunks(extension)).toBe(11 + extension.length);
});

it.each([';a="b', ';a="b\\"', ";", ";a b", ";a="])(
  "rejects the chunk extension %s",
  (extension) => {
    expect(() => readChunks(extension)).toThrow("invalid extension");
  },
);

it.each([
  ["no-keep-alive", true, false],
  ["a, keep-alive", true, true],
  ["x-close", false, true],
  ["a ,close", false, false],
])("reads the options in Connection: %s as whole words", (value, isHttp10, isKept) => {
  expect(isKeepAlive(value, isHttp10)).toBe(isKept);
});

it("accepts a header at the size limit whose end arrives in two parts", () => {
  const reader = new HeadReader(4);
  expect(reader.read(Buffer.from("head\r\n\r"))).toBeUndefined();
  expect(reader.read(Buffer.from("\n"))).toBe("head\r\n");
});

it("isKeepAlive() closes if a blank stands in place of the comma beside close", () => {
  const values = ["close d", "d\tclose", "closed", "x-close"];
  expect(values.map((value) => isKeepAlive(value, false))).toEqual([false, false, true, true]);
});
