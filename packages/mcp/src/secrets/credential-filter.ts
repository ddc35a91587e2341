/**
 * Hides credentials that can be recognized by their form or name, in objects of any kind. Equal values
 * get the same numbered placeholder, so that a change is still a change. Pure.
 */
import { HIDDEN, hideSecretValues } from "@sagong/api";
import { isRecord } from "@sagong/base";
import { LAST_APPLIED } from "@sagong/client/objects";
import { isSecretValue } from "@sagong/compose";

export const PLACEHOLDER: RegExp = /\*\*\*hidden-\d+\*\*\*/g;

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
/** Each pattern captures a name and its value: in flags and env files, JSON, YAML, and a pod's `env`. */
const ASSIGNMENTS: readonly RegExp[] = [
  /(?<![\w-])([\w-]+)(?= ?= ?("[^"\n]*"|'[^'\n]*'|[^\s&;"']{1,4096}))/dg,
  /"([\w.-]+)\\?": ?\\?"((?:[^"\\\n]|\\.)+)/dg,
  /^[ \t-]*(\w[\w.-]*): +(.+)/dgm,
  /\bname"?: ?"?([\w.-]+)"?,?\s*"?value"?: ?("[^"\n]*"|.+)/dg,
];
/** References to variables, and the words with which reports describe a hidden value. */
const NO_VALUE = /^["']?(?:\*\*\*|\$[({]|…|(?:changed|new|gone)\b)/;
/** Fields by which objects are found. */
const SELECTORS = new Set(["labels", "matchLabels", "selector", "nodeSelector", "managedFields"]);

export class CredentialFilter {
  readonly #placeholders = new Map<string, string>();

  /** The values that were hidden so far. */
  get values(): readonly string[] {
    return [...this.#placeholders.keys()];
  }

  /** Leaves Secrets as they are: the rules of `why` read their certificates. */
  hideInResponse(response: unknown): unknown {
    return this.#hide(response, "", false);
  }

  /** Also hides Secrets, and drops managed fields and the last applied manifest. */
  hideInAnswer(answer: object): object {
    return this.#hide(answer, "", true) as object; // An object stays an object.
  }

  #hide(value: unknown, name: string, isAnswer: boolean): unknown {
    if (typeof value === "string") return this.#hideText(value, name);
    if (Array.isArray(value))
      return value.map((item, at) => this.#hide(item, flagName(value[at - 1]), isAnswer));
    if (!isRecord(value) || SELECTORS.has(name)) return value;
    const isSecret = value["kind"] === "Secret" || value["kind"] === "SecretList";
    if (isSecret && !isAnswer) return value;
    const fields = Object.entries(isSecret ? hideSecretValues(value) : value)
      .filter(([key]) => !isAnswer || (key !== LAST_APPLIED && key !== "managedFields"))
      .map(([key, one]) => [key, this.#hide(one, valueName(value, key), isAnswer)]);
    return Object.fromEntries(fields);
  }

  #hideText(text: string, name: string): string {
    if (isDocument(text) || isCredential(name, text)) return this.#placeholderOf(text);
    let shown = text
      .replace(BASE64, (code) =>
        isDocument(Buffer.from(code, "base64").toString()) ? this.#placeholderOf(code) : code,
      )
      .replace(TOKENS, (token) => (NO_VALUE.test(token) ? token : this.#placeholderOf(token)));
    if (/[:=]/.test(shown)) for (const form of ASSIGNMENTS) shown = this.#hideAssigned(shown, form);
    return shown;
  }

  #hideAssigned(text: string, form: RegExp): string {
    let shown = "";
    let end = 0;
    for (const { 1: name = "", 2: value = "", indices } of text.matchAll(form)) {
      const start = indices?.[2]?.[0] ?? 0;
      if (start < end || !isCredential(name, value)) continue;
      shown += text.slice(end, start) + this.#placeholderOf(value);
      end = start + value.length;
    }
    return shown + text.slice(end);
  }

  #placeholderOf(value: string): string {
    const placeholder =
      this.#placeholders.get(value) ?? `${HIDDEN}hidden-${this.#placeholders.size + 1}${HIDDEN}`;
    this.#placeholders.set(value, placeholder);
    return placeholder;
  }
}

function isDocument(text: string): boolean {
  return DOCUMENTS.some((forms) => forms.every((form) => form.test(text)));
}

function isCredential(name: string, value: string): boolean {
  // An annotation such as `…/auth-secret` names a Secret. Of a URL, only the password is hidden.
  if (/\/.*secret$/.test(name) || NO_VALUE.test(value)) return false;
  return isSecretValue(name.replaceAll(/[.-]/g, "_"), value.replaceAll("://", ""));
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
