/**
 * Splits a stream of JSON objects (`{…}{…}`). Some tools print this format and kubectl accepts it,
 * but it is not valid YAML.
 */
import { jsonBrackets, limitJsonDepth } from "@sagong/base";

export interface TextPart {
  readonly text: string;
  /** Number of preceding lines. */
  readonly lines: number;
}

/** One part per object. Returns the whole text as one part if it is not such a stream. */
export function splitJsonStream(text: string): readonly TextPart[] {
  const whole = [{ text, lines: 0 }];
  if (!/^\s*\{/.test(text)) return whole;
  const parts: TextPart[] = [];
  let [start, lines] = [0, 0];
  for (const end of objectEnds(text)) {
    const part = text.slice(start, end);
    if (!isJson(part.trim())) return whole;
    parts.push({ text: part, lines });
    lines += part.split("\n").length - 1;
    start = end;
  }
  return text.slice(start).trim() === "" ? parts : whole;
}

/** Position after each closing brace of an outermost object. */
function* objectEnds(text: string): Generator<number> {
  for (const { at, isClosing, depth } of jsonBrackets(text))
    if (isClosing && depth === 0) yield at + 1;
}

function isJson(text: string): boolean {
  try {
    JSON.parse(limitJsonDepth(text));
    return true;
  } catch {
    return false;
  }
}
