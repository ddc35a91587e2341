import { limitJsonDepth } from "./limit-json-depth.ts";

/** Returns undefined if the text is not JSON, or is nested too deeply. */
export function tryParseJson(text: string): unknown {
  try {
    return JSON.parse(limitJsonDepth(text));
  } catch {
    return undefined; // The caller treats it like any other value that it does not expect.
  }
}
