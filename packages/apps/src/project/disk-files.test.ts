import { expect, it } from "vitest";
import { diskFiles, STDIN } from "./disk-files.ts";

const textOf = (latin1: string): string => diskFiles(Buffer.from(latin1, "latin1")).text(STDIN);

it("diskFiles() accepts Windows-1252 in the comments of an env file, but not in its values", () => {
  expect(textOf("# Größe\r\nA=1\r\n")).toBe("# Gr\uFFFD\uFFFDe\r\nA=1\r\n");
  expect(() => textOf("# Größe\nA=ö\n")).toThrow("line 2 is not UTF-8: save the file as UTF-8");
});
