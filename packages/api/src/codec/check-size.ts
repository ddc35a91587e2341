/**
 * Checks JSON against the size and shape limits, either as unparsed text or as a value. All
 * functions throw an `ApiError` whose message names `subject` and the limit.
 */
import { isRecord } from "@sagong/base";
import {
  MAX_BODY_VALUES,
  MAX_DEPTH_LEVELS,
  MAX_FIELD_MANAGERS,
  MAX_MANAGED_VALUES,
  MAX_MAP_ENTRIES,
  MAX_OBJECT_CHARACTERS,
  MAX_OBJECT_VALUES,
  MAX_PATHS_CHARACTERS,
  tooDeepError,
  tooManyError,
} from "../limits.ts";

const [SPACE, QUOTE, COMMA, COLON, BACKSLASH] = [0x20, 0x22, 0x2c, 0x3a, 0x5c];
const [OPEN_BRACE, CLOSE_BRACE, OPEN_BRACKET, CLOSE_BRACKET] = [0x7b, 0x7d, 0x5b, 0x5d];
/** The usual length of an index in a path, such as `[12]`. */
const INDEX_CHARACTERS = 4;
const KEYS = "keys in one map";
const PATHS = "characters in the paths of all values";

/** Checks UTF-8 bytes, and returns the number of values. Malformed JSON passes: the parser reports it. */
export function checkJsonBytes(bytes: Uint8Array, subject: string): number {
  /** The path length of each enclosing object or list, except the innermost. */
  const outer: number[] = [];
  /** The key count of each enclosing object or list, except the innermost. */
  const outerKeys: number[] = [];
  let [values, allPaths, path, keys, textLength, last] = [1, 0, 0, 0, 0, 0];
  for (let i = 0; i < bytes.length; i++) {
    const code = bytes[i] ?? 0;
    if (code <= SPACE) continue;
    const isEnd = code === CLOSE_BRACE || code === CLOSE_BRACKET;
    if (!isEnd && (last === COMMA || last === OPEN_BRACE || last === OPEN_BRACKET)) {
      if (++values > MAX_BODY_VALUES) throw tooManyError(subject, MAX_BODY_VALUES, "values");
      allPaths += path;
    }
    if (code === QUOTE) {
      textLength = endOfString(bytes, i) - i;
      i += textLength;
    } else if (code === OPEN_BRACE || code === OPEN_BRACKET) {
      if (outer.push(path) > MAX_DEPTH_LEVELS) throw tooDeepError(subject);
      if (last !== 0) path += last === COLON ? textLength : INDEX_CHARACTERS;
      outerKeys.push(keys);
      keys = 0;
    } else if (isEnd) {
      path = outer.pop() ?? 0;
      keys = outerKeys.pop() ?? 0;
    } else if (code === COLON && ++keys > MAX_MAP_ENTRIES + 1) {
      // The managed fields of a map have one more key than the map.
      throw tooManyError(subject, MAX_MAP_ENTRIES, KEYS);
    }
    last = code;
  }
  if (allPaths > MAX_PATHS_CHARACTERS) throw tooManyError(subject, MAX_PATHS_CHARACTERS, PATHS);
  return values;
}

/** The position of the closing quote. */
function endOfString(bytes: Uint8Array, start: number): number {
  let end = start + 1;
  while (end < bytes.length && bytes[end] !== QUOTE) end += bytes[end] === BACKSLASH ? 2 : 1;
  return end;
}

/** Checks any value, and returns its number of values. A part that occurs several times counts each time. */
export function checkTreeSize(tree: unknown, subject: string): number {
  const measure = new SizeCounter(subject, MAX_BODY_VALUES, undefined);
  measure.add(tree, 0, 0);
  return measure.values;
}

/** Checks an object or a patch. Its managed fields have a limit of their own. */
export function checkObjectSize(object: unknown, subject: string): void {
  const metadata = isRecord(object) ? object["metadata"] : undefined;
  const managedFields = isRecord(metadata) ? metadata["managedFields"] : undefined;
  new SizeCounter(subject, MAX_OBJECT_VALUES, managedFields).add(object, 0, 0);
  checkManagedFieldsSize(managedFields);
}

export function checkManagedFieldsSize(managedFields: unknown): void {
  if (managedFields === undefined) return;
  const subject = "metadata.managedFields";
  if (Array.isArray(managedFields) && managedFields.length > MAX_FIELD_MANAGERS)
    throw tooManyError(subject, MAX_FIELD_MANAGERS, "entries");
  new SizeCounter(subject, MAX_MANAGED_VALUES, undefined).add(managedFields, 0, 0);
}

class SizeCounter {
  values = 0;
  readonly #subject: string;
  readonly #maxValues: number;
  readonly #skipped: unknown;
  #characters = 0;
  #allPaths = 0;

  constructor(subject: string, maxValues: number, skipped: unknown) {
    this.#subject = subject;
    this.#maxValues = maxValues;
    this.#skipped = skipped;
  }

  /** `path` is the length of the value's path. */
  add(value: unknown, depth: number, path: number): void {
    if (typeof value === "string") this.#characters += value.length;
    if (++this.values > this.#maxValues)
      throw tooManyError(this.#subject, this.#maxValues, "values");
    if (this.#characters > MAX_OBJECT_CHARACTERS)
      throw tooManyError(this.#subject, MAX_OBJECT_CHARACTERS, "characters");
    if (typeof value !== "object" || value === null || value === this.#skipped) return;
    if (depth >= MAX_DEPTH_LEVELS) throw tooDeepError(this.#subject);
    if (isRecord(value)) {
      let keys = 0;
      for (const key in value) {
        if (key !== "." && ++keys > MAX_MAP_ENTRIES)
          throw tooManyError(this.#subject, MAX_MAP_ENTRIES, KEYS);
        this.#characters += key.length;
        this.#allPaths += path;
        if (value[key] !== undefined) this.add(value[key], depth + 1, path + key.length + 1);
      }
    } else if (Array.isArray(value)) {
      this.#allPaths += path * value.length;
      for (const item of value) this.add(item, depth + 1, path + INDEX_CHARACTERS);
    }
    if (this.#allPaths > MAX_PATHS_CHARACTERS)
      throw tooManyError(this.#subject, MAX_PATHS_CHARACTERS, PATHS);
  }
}
