/** Options of every call. */
export interface CallOptions {
  /** Cancels the call. A write may still take effect. */
  readonly signal?: AbortSignal | undefined;
  /** Timeout in milliseconds for the whole call, including retries. Default: 10,000. */
  readonly timeoutMs?: number | undefined;
}

/** Throws `TypeError` for a field that would be ignored. JavaScript callers have no type check. */
export function refuseOtherFields(caller: string, given: object, known: readonly string[]): void {
  const other = Object.keys(given).find((name) => !known.includes(name));
  if (other === undefined) return;
  throw new TypeError(`${caller}: unknown field "${other}", expected ${known.join(", ")}`);
}

/** Throws `TypeError` unless the field is missing, or is a key of `choices`. */
export function checkChoice(field: string, value: string | undefined, choices: object): void {
  if (value === undefined || Object.hasOwn(choices, value)) return;
  throw new TypeError(`${field} is "${value}", expected ${Object.keys(choices).join(", ")}`);
}
