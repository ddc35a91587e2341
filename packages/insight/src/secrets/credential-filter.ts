/**
 * Hides credentials that can be recognized by their form or by a word nearby, in objects of any kind. Equal values
 * get the same numbered placeholder, so that a change is still a change. Pure.
 */
import { HIDDEN, hideSecretValues } from "@sagong/api";
import { isRecord } from "@sagong/base";
import { LAST_APPLIED } from "@sagong/client/objects";
import { hasCredentialWord, withholdLines } from "./withhold-lines.ts";

export const PLACEHOLDER: RegExp = /\*\*\*hidden-\d+\*\*\*/g;

/** Changes the parts of a text that are no placeholders. */
export function outsidePlaceholders(text: string, change: (part: string) => string): string {
  const parts = text.split(new RegExp(`(${PLACEHOLDER.source})`));
  return parts.map((part, at) => (at % 2 === 0 ? change(part) : part)).join("");
}

/** Texts that are hidden as a whole, also in base64. All patterns of one row must match. */
const DOCUMENTS: readonly (readonly RegExp[])[] = [
  // A kubeconfig.
  [
    /\b(?:clusters|users)[\\"]*:/,
    /\b(?:current-context|contexts|client-key-data|kind[\\"]*: ?[\\"]*Config)\b/,
  ],
  [/\bkind[\\"]*: ?[\\"']*Secret\b/, /\b(?:data|stringData)[\\"]*:/],
  [/-----BEGIN [A-Z ]*PRIVATE KEY/],
  [/"auths\\*": ?\{/],
  [/^H4sI[\w+/]{20}/], // gzip in base64, as in the records that Helm keeps in config maps.
];
const BASE64 = /(?<![\w+/])[A-Za-z\d+/]{40,}={0,2}/g;
/** Passwords in URLs, JSON web tokens, and authorization headers. */
const TOKENS =
  /(?<=:\/\/[^\s/:@]{0,99}:)[^\s/@]+(?=@)|(?<![\w-])eyJ[\w-]{8,}\.[\w-]{8,}\.[\w-]*|(?<=\b(?:Bearer|Basic) )[\w.~+/=-]{16,}/g;
/** References to variables, and the words with which reports describe a hidden value. */
const NO_VALUE =
  /^["']?(?:\*\*\*(?:hidden-\d+\*\*\*| \(\w+\))?|\$\(\w+\)|\$\{\w+\}|…|changed|new|gone)["']?$/;
/** Fields of an answer that hold the texts of others. The remaining fields hold Sagong's sentences. */
const QUOTES = new Set([
  "after",
  "before",
  "evidence",
  "items",
  "message",
  "note",
  "object",
  "untrustedLogLines",
]);
/** Fields of a response from which `why` reads the cause of a failure. */
const CAUSES = new Set(["message", "note", "status"]);
/** Ends the name of a field that tells where a credential is, or how it is used. */
const ABOUT_CREDENTIAL =
  /(?:names?|namespace|ref|file|path|dir|ur[il]|endpoint|host|port|type|mode|method|policy|seconds|timestamp|ttl|class|secrets)$/i;
/** Values of settings such as MYSQL_ALLOW_EMPTY_PASSWORD. */
const SWITCH = /^(?:|yes|no|true|false|on|off|0|1)$/i;
const LINES = new Set(["evidence", "untrustedLogLines"]);
/** In these fields, `auth:v1` is no assignment. */
const NAMES = new Set(["image", "imageID", "name"]);
/** Fields by which objects are found. */
const SELECTORS = new Set(["labels", "matchLabels", "selector", "nodeSelector", "managedFields"]);

interface Place {
  readonly isAnswer: boolean;
  /** The text explains something, and may speak of credentials. */
  readonly isProse: boolean;
}

export class CredentialFilter {
  readonly #placeholders = new Map<string, string>();

  /** The values that were hidden so far. */
  get values(): readonly string[] {
    return [...this.#placeholders.keys()];
  }

  /** Leaves Secrets as they are: the rules of `why` read their certificates. */
  hideInResponse(response: unknown): unknown {
    return this.#hide(response, "", { isAnswer: false, isProse: false });
  }

  /** Also hides Secrets, and drops managed fields and the last applied manifest. */
  hideInAnswer(answer: object): object {
    return this.#hide(answer, "", { isAnswer: true, isProse: true }) as object; // An object stays an object.
  }

  /** With `isProse`, a line is only withheld if it assigns a credential. */
  hideInLines(lines: readonly string[], isProse: boolean): readonly string[] {
    const shown = lines.map((line) => this.#hideText(line, ""));
    return this.#withhold(shown, { isAnswer: true, isProse });
  }

  #hide(value: unknown, name: string, place: Place): unknown {
    const { isAnswer } = place;
    if (typeof value === "string" && NAMES.has(name) && !/[\s=]/.test(value))
      return this.#hideText(value, name);
    if (typeof value === "string")
      return this.#withhold(this.#hideText(value, name).split("\n"), place).join("\n");
    if (Array.isArray(value) && LINES.has(name) && value.every((line) => typeof line === "string"))
      return this.#withhold(
        value.map((line) => this.#hideText(line, "")),
        place,
      );
    if (Array.isArray(value))
      return value.map((item, at) => this.#hide(item, flagName(value[at - 1]), place));
    if (!isRecord(value) || SELECTORS.has(name)) return value;
    const isSecret = value["kind"] === "Secret" || value["kind"] === "SecretList";
    if (isSecret && !isAnswer) return value;
    const fields = Object.entries(isSecret ? hideSecretValues(value) : value)
      .filter(([key]) => !isAnswer || (key !== LAST_APPLIED && key !== "managedFields"))
      .map(([key, one]) => [key, this.#hide(one, valueName(value, key), placeOf(key, place))]);
    return Object.fromEntries(fields);
  }

  #hideText(text: string, name: string): string {
    if (isDocument(text) || isCredential(name, text)) return this.placeholderOf(text);
    return text
      .replace(BASE64, (code) =>
        isDocument(Buffer.from(code, "base64").toString()) ? this.placeholderOf(code) : code,
      )
      .replace(TOKENS, (token) => (NO_VALUE.test(token) ? token : this.placeholderOf(token)));
  }

  #withhold(lines: readonly string[], { isAnswer, isProse }: Place): readonly string[] {
    if (isProse && !isAnswer) return lines;
    const hide = (text: string): string => (NO_VALUE.test(text) ? text : this.placeholderOf(text));
    return withholdLines(lines, { hide, isProse });
  }

  placeholderOf(value: string): string {
    return this.#placeholders.getOrInsertComputed(
      value,
      () => `${HIDDEN}hidden-${this.#placeholders.size + 1}${HIDDEN}`,
    );
  }
}

function placeOf(key: string, place: Place): Place {
  const { isAnswer } = place;
  return (isAnswer ? QUOTES : CAUSES).has(key) ? { isAnswer, isProse: !isAnswer } : place;
}

function isDocument(text: string): boolean {
  return DOCUMENTS.some((forms) => forms.every((form) => form.test(text)));
}

function isCredential(name: string, value: string): boolean {
  // An annotation such as `…/auth-secret` names a Secret. Of a URL, only the password is hidden.
  if (/\/.*secret$/.test(name) || NO_VALUE.test(value)) return false;
  const last = name.split(/[/[]/).at(-1) ?? "";
  return hasCredentialWord(last) && !ABOUT_CREDENTIAL.test(last) && !SWITCH.test(value);
}

/** The name of an argument that follows a flag, as in `["--password", "…"]`. */
function flagName(previous: unknown): string {
  return typeof previous === "string" && /^-[\w.-]+$/.test(previous) ? previous : "";
}

/** A variable and a changed field have their name beside their value. */
function valueName({ name, field }: Readonly<Record<string, unknown>>, key: string): string {
  if (key === "value" && typeof name === "string") return name;
  const isChange = (key === "before" || key === "after") && typeof field === "string";
  return isChange ? field.replace(/\]\.value$/, "") : key;
}
