import { decodeUtf8, encodeUtf8 } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { StandardInput } from "./standard-input.ts";

async function* chunks(...texts: string[]): AsyncGenerator<Uint8Array> {
  for (const text of texts) yield await Promise.resolve(encodeUtf8(text));
}

describe("StandardInput", () => {
  it("readLine() joins lines across chunks, and drops an unterminated last line", async () => {
    const { signal } = new AbortController();
    const input = new StandardInput(chunks("a", "b\nc\n\nd", "", "e"), signal);
    expect(await input.readLine()).toBe("ab");
    expect(await input.readLine()).toBe("c");
    expect(await input.readLine()).toBe("");
    expect(await input.readLine()).toBeUndefined();
  });

  it("readAll() returns the input that readLine() has not consumed", async () => {
    const { signal } = new AbortController();
    const input = new StandardInput(chunks("a\nb", "c\n"), signal);
    await input.readLine();
    expect(decodeUtf8(await input.readAll())).toBe("bc\n");
  });

  it("readLine() ends when aborted", async () => {
    const stop = new AbortController();
    async function* endlessInput(): AsyncGenerator<Uint8Array> {
      await new Promise(() => {});
      yield new Uint8Array(0);
    }
    const line = new StandardInput(endlessInput(), stop.signal).readLine();
    stop.abort();
    await expect(line).rejects.toThrow("interrupted");
  });
});
