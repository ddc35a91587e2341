import { KV_EXIT, KvError } from "../kv-error.ts";
import { byteStringText } from "../text/byte-string.ts";
import { unquoteAt } from "../text/quote.ts";

/**
 * Splits a line of a transaction or an interactive watch into words. The line is a byte string.
 * Words are separated by ASCII's white space. `"…"` with Go's escapes and `'…'` without escapes are one
 * word each. Throws `KvError` if a closing quote is missing. etcdctl drops such a quote.
 */
export function splitWords(line: string): readonly string[] {
  const words: string[] = [];
  for (let at = 0; at < line.length;) {
    const character = line.charAt(at);
    if (/[\t-\r ]/.test(character)) {
      at++;
    } else if (character === '"') {
      const word = unquoteAt(line, at) ?? throwSyntaxError(line, at);
      words.push(word.value);
      at = word.end;
    } else if (character === "'") {
      const end = line.indexOf("'", at + 1);
      if (end < 0) throwSyntaxError(line, at);
      words.push(line.slice(at + 1, end));
      at = end + 1;
    } else {
      const [word = character] = /^[^\t-\r ]+/.exec(line.slice(at)) ?? [];
      words.push(word);
      at += word.length;
    }
  }
  return words;
}

function throwSyntaxError(line: string, at: number): never {
  throw new KvError(
    KV_EXIT.invalidInput,
    `invalid syntax: ${byteStringText(line)}: expected a quoted string at column ${at + 1}`,
  );
}
