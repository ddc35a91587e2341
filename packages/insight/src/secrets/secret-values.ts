/**
 * Finds the values of Secrets in any text, in one pass however many there are. Secrets also hold user
 * names, ports and hosts, without which no answer could be read, so these are left out. Pure.
 */
import { isSecret, type KubeObject } from "@sagong/api";
import type { Secret } from "@sagong/api/gen/core-v1";
import { hasCredentialWord } from "./withhold-lines.ts";

const MIN_LENGTH = 4;
/** Not searched, unless the key is a word for a credential. */
const ORDINARY = /^(?:[A-Z]?[a-z]{0,12}|[\d.]{0,15}|.{0,5})$/;
const SWITCH = /^(?:true|false|none|null)$/i;
/** Parts of a longer value that may be copied alone: a URL's password, and a long word with a digit. */
const URL_PASSWORD = /(?<=:\/\/[^\s/:@]{0,99}:)[^\s/@]+(?=@)/g;
const LONG_WORD = /[\w+-]{12,}/g;
/** The start of a timestamp is a long word, too. */
const DATE_AND_HOUR = /^\d{4}-\d\d-\d\dT\d\d$/;
const SETTING = /^[\s"-]*([\w.-]+)"?\s*[=:]\s*["']?(.*?)["',;]*$/;
/** Reports shorten a text with `…`, maybe in the middle of a value. */
const CUT_WORD = /(?<=…)[^\s"…]{6,}|(?<![^\s"…])[^\s"…]{6,}(?=…)/g;
const CUT_LENGTH = 6;
/** A script reads a variable. It neither compares the variable with a value nor writes to its file. */
const READ_VARIABLE = /(?<![=>$]\s"?|[>$]"?)\$+(?:\w+\b|\{\w+\}|\(\w+\))(?!"?\s*[=!])/g;
const PLAIN_WORD = /(?<=^|[\s"'/;])[A-Z]?[a-z]{1,12}(?=$|[\s"'/;,:])/g;

export class SecretValues {
  /** By their first characters. */
  readonly #values = new Map<string, Set<string>>();

  add(object: KubeObject): void {
    for (const [key, value] of entriesOfSecret(object)) {
      if (!this.#addValue(key, value.trim())) continue;
      this.#addValue(key, Buffer.from(value).toString("base64"));
      this.#addValue(key, JSON.stringify(value.trim()).slice(1, -1));
      this.#addValue(key, encodeURIComponent(value.trim().replaceAll(/\p{Surrogate}/gu, "")));
      for (const part of value.match(URL_PASSWORD) ?? []) this.#addValue("password", part);
      for (const part of value.match(LONG_WORD) ?? [])
        if (/\d/.test(part) && !DATE_AND_HOUR.test(part)) this.#addValue("", part);
      for (const line of value.split(/[\r\n]+/).map((one) => one.trim())) {
        const [, name, setting = ""] = SETTING.exec(line) ?? [];
        if (name === undefined) this.#addValue("", line);
        else if (hasCredentialWord(name)) this.#addValue(name, setting);
      }
    }
  }

  /** Replaces each run of values in `text`. Values may overlap. */
  replaceIn(
    text: string,
    hide: (run: string) => string,
    isSpared: (value: string) => boolean,
  ): string {
    let shown = "";
    let [start, end] = [0, 0];
    const close = (until: number): void => {
      shown += (end > start ? hide(text.slice(start, end)) : "") + text.slice(end, until);
    };
    for (let at = 0; at + MIN_LENGTH <= text.length; at++)
      for (const value of this.#values.get(text.slice(at, at + MIN_LENGTH)) ?? []) {
        if (!text.startsWith(value, at) || isSpared(value)) continue;
        if (at > end) {
          close(at);
          start = at;
        }
        end = Math.max(end, at + value.length);
      }
    close(text.length);
    if (!shown.includes("…")) return shown;
    return shown.replace(CUT_WORD, (word) => (this.#hasEndOf(word, isSpared) ? hide(word) : word));
  }

  #hasEndOf(word: string, isSpared: (value: string) => boolean): boolean {
    const ends = [word.slice(0, CUT_LENGTH), word.slice(-CUT_LENGTH)];
    for (const values of this.#values.values())
      for (const value of values)
        if (!value.includes("\n") && ends.some((end) => value.includes(end)) && !isSpared(value))
          return true;
    return false;
  }

  #addValue(key: string, value: string): boolean {
    if (value.length < MIN_LENGTH || SWITCH.test(value)) return false;
    if (ORDINARY.test(value) && !hasCredentialWord(key)) return false;
    const start = value.slice(0, MIN_LENGTH);
    this.#values.getOrInsertComputed(start, () => new Set()).add(value);
    return true;
  }
}

/**
 * A script that only reads `$PASSWORD` is withheld, but its plain words are no credentials. Any other
 * text stays whole.
 */
export function withoutScriptWords(withheld: string): string {
  const rest = withheld.replaceAll(READ_VARIABLE, "");
  const isScript = /\s/.test(withheld) && hasCredentialWord(withheld) && !hasCredentialWord(rest);
  return isScript ? rest.replaceAll(PLAIN_WORD, "") : withheld;
}

/** The keys and decoded values of a Secret. Other objects have none. */
export function entriesOfSecret(object: KubeObject): readonly (readonly [string, string])[] {
  const { data, stringData }: Partial<Secret> = isSecret(object) ? object : {};
  return [
    ...Object.entries(data ?? {}).map(
      ([key, code]) => [key, Buffer.from(String(code), "base64").toString()] as const,
    ),
    ...Object.entries(stringData ?? {}).map(([key, text]) => [key, String(text)] as const),
  ];
}
