import { expect, it } from "vitest";
import { escapeKeepingColours, escapeLine, escapeText } from "./terminal-text.ts";

const ESC = "\u001b";

it("escapeText() escapes control characters, and keeps tabs, line ends and letters", () => {
  expect(escapeText(`${ESC}[2J\0\u007f\u009b\u202e\u2066\u2028a\rb`)).toBe(
    String.raw`\u001b[2J\u0000\u007f\u009b\u202e\u2066\u2028a\rb`,
  );
  const harmless = "a\tb\r\nc\n사공 👩‍💻 שלום \\";
  expect(escapeText(harmless)).toBe(harmless);
});

it("escapeText() does not change the value that JSON text parses to", () => {
  const all = Array.from({ length: 0x2100 }, (_, code) => `\\${String.fromCharCode(code)}`);
  expect(JSON.parse(escapeText(JSON.stringify(all, undefined, 2)))).toEqual(all);
});

it("escapeLine() also escapes tabs and line ends", () => {
  expect(escapeLine(`a\tb\r\n${ESC}`)).toBe(String.raw`a\tb\r\n\u001b`);
});

it("escapeKeepingColours() keeps colours, and resets them at the end of the text", () => {
  const closed = `${ESC}[01;31m${ESC}[Kred${ESC}[m ${ESC}[38;5;8mgrey${ESC}[0m\n`;
  expect(escapeKeepingColours(closed)).toBe(closed);
  expect(escapeKeepingColours(`${ESC}[32mopen\r\n`)).toBe(`${ESC}[32mopen${ESC}[0m\r\n`);
  expect(escapeKeepingColours(`${ESC}[32mopen`)).toBe(`${ESC}[32mopen${ESC}[0m`);
});

it.each([
  "[2J",
  "[1A",
  "[2K",
  "[8m",
  "[1;08m",
  "[38;5;1;8m",
  "[>4;2m",
  "]52;c;eA==\u0007",
  "c",
  "[",
])("escapeKeepingColours() escapes ESC %j", (rest) => {
  expect(escapeKeepingColours(`${ESC}${rest}`)).toBe(escapeText(`${ESC}${rest}`));
});
