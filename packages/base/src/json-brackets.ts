export interface JsonBracket {
  readonly at: number;
  readonly isClosing: boolean;
  /** The number of open objects and arrays after this bracket. */
  readonly depth: number;
}

/** Finds the brackets and braces outside of strings. The text need not be valid JSON. */
export function* jsonBrackets(text: string): Generator<JsonBracket> {
  let depth = 0;
  let isString = false;
  for (let at = 0; at < text.length; at++) {
    const char = text[at];
    if (isString) {
      if (char === "\\") at++;
      else isString = char !== '"';
    } else if (char === '"') isString = true;
    else if (char === "{" || char === "[") yield { at, isClosing: false, depth: ++depth };
    else if (char === "}" || char === "]") yield { at, isClosing: true, depth: --depth };
  }
}
