import { expect, it } from "vitest";
import { escapedOutput, EXEMPT, type EscapeExemption } from "./escaped-output.ts";

const EXACT = "\u001b[31ma\u001b[0m\u001b[2J";
const COLOURED = "\u001b[31ma\u001b[0m\\u001b[2J";
const ESCAPED = String.raw`\u001b[31ma\u001b[0m\u001b[2J`;

function captureOutput(
  isTerminal: boolean,
  parts: readonly (string | Uint8Array)[],
  how?: EscapeExemption,
): Buffer {
  const chunks: Buffer[] = [];
  const output = escapedOutput({ isTerminal, write: (chunk) => chunks.push(Buffer.from(chunk)) });
  for (const part of parts) {
    if (typeof part === "string") output.text(part, how);
    else output.bytes(part, how);
  }
  return Buffer.concat(chunks);
}

it.each([
  ["text by default", undefined, ESCAPED, ESCAPED],
  ["data", EXEMPT.data, ESCAPED, EXACT],
  ["a log", EXEMPT.log, COLOURED, EXACT],
  ["a coloured report", EXEMPT.colours, COLOURED, COLOURED],
  ["terminal control sequences", EXEMPT.control, EXACT, EXACT],
])("escapedOutput() prints %s", (_what, how, inTerminal, inPipe) => {
  for (const part of [EXACT, Buffer.from(EXACT)]) {
    expect(String(captureOutput(true, [part], how))).toBe(inTerminal);
    expect(String(captureOutput(false, [part], how))).toBe(inPipe);
  }
});

it("escapedOutput() detects a control character that is split across writes", () => {
  const parts = [Buffer.of(0xc2), Buffer.of(0x9b, 0x9b)];
  expect(String(captureOutput(true, parts, EXEMPT.data))).toBe("\\u009b\ufffd");
  expect(captureOutput(false, parts, EXEMPT.data)).toEqual(Buffer.concat(parts));
});
