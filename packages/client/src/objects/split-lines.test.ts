import { expect, it } from "vitest";
import { splitLines } from "./split-lines.ts";

it("splitLines() joins lines that are split across chunks, even within a character", async () => {
  const bytes = new TextEncoder().encode("one\n뗏목\n\nlast");
  const parts = (async function* () {
    await Promise.resolve();
    for (let at = 0; at < bytes.length; at += 2) yield bytes.slice(at, at + 2);
  })();
  const found: string[] = [];
  for await (const line of splitLines(parts)) found.push(line);
  expect(found).toEqual(["one", "뗏목", "", "last"]);
});
