/**
 * Writes strings so that Kubernetes' tools read them back unchanged. The `yaml` library writes YAML
 * 1.2. Kubernetes' reader refuses control characters, and treats U+0085, U+2028 and U+2029 as line
 * breaks. The text after such a break would be read as further fields. Pure.
 */
import { escapeLine, escapeText } from "../terminal-text.ts";
import type { ScalarTag, Tags } from "yaml";

const STRING = "tag:yaml.org,2002:str";
/** Characters that YAML forbids, although they do no harm to a terminal. */
const FORBIDDEN = /[\ufeff\ufffe\uffff]/g;
/**
 * Matches strings that YAML's block style would change: they begin with a tab or have only blank
 * lines.
 */
const UNFIT_FOR_BLOCK = /^\n*\t|^\s+$/;

/**
 * Returns the YAML option `customTags` that double-quotes and escapes strings with special
 * characters.
 */
export function withExactStrings(tags: Tags): Tags {
  return tags.map((tag) => {
    if (typeof tag === "string" || tag.collection !== undefined || tag.tag !== STRING) return tag;
    const usual = tag.stringify;
    const stringify: ScalarTag["stringify"] = (item, ...rest) => {
      const text = String(item.value);
      return usual && !needsEscapes(text) ? usual(item, ...rest) : doubleQuote(text);
    };
    return { ...tag, stringify };
  });
}

function needsEscapes(text: string): boolean {
  return escapeText(text) !== text || text.search(FORBIDDEN) >= 0 || UNFIT_FOR_BLOCK.test(text);
}

function doubleQuote(text: string): string {
  const json = escapeLine(JSON.stringify(text));
  return json.replace(FORBIDDEN, (character) => `\\u${character.charCodeAt(0).toString(16)}`);
}
