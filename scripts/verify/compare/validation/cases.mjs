// @ts-check
/**
 * Requests that each change one field of a valid object. Every field is removed, and is set to
 * values that are empty, too large, or have another form or type. All requests are dry runs.
 * Changing their order or number requires a new `answers.json`, because the answers are stored by
 * position.
 */
import { pathOf, SAMPLES } from "./objects.mjs";

/** @typedef {import("./objects.mjs").Sample} Sample */
/** @typedef {"create" | "update" | "merge" | "json" | "strategic-merge" | "status"} Way */
/**
 * @typedef {object} Case
 * @property {Sample} sample
 * @property {Way} way
 * @property {readonly string[]} field
 * @property {unknown} value undefined: the field is removed
 * @property {unknown} body
 */

const LONG = "a".repeat(300);
const TEXTS = ["", "Upper Case!", LONG, "-x", "a_b", "a.b", "0", " x", "/a/../b", 5, null];
const NUMBERS = [-1, 0, 1, 65_536, 2_147_483_648, 1.5, "x", "1", null];

/** @param {unknown} value @returns {readonly unknown[]} */
function alternativeValues(value) {
  if (typeof value === "string") return TEXTS;
  if (typeof value === "number") return NUMBERS;
  if (typeof value === "boolean") return [!value, "yes", null];
  return Array.isArray(value) ? [[], [...value, value[0]], "x", null] : [{}, [], null, "x"];
}

/**
 * @typedef {{ readonly field: readonly string[], readonly value: unknown }} Change
 * @param {object} node @param {readonly string[]} path @returns {Generator<Change>}
 */
function* changesOf(node, path = []) {
  for (const [key, inner] of Object.entries(node)) {
    const field = [...path, key];
    yield { field, value: undefined };
    for (const value of alternativeValues(inner)) yield { field, value };
    if (typeof inner === "object" && inner !== null) yield* changesOf(inner, field);
  }
}

/** @param {object} object @param {Change} change */
function withChangedField(object, { field, value }) {
  // A deep copy, because samples share some parts.
  const copy = JSON.parse(JSON.stringify(object));
  const name = field.at(-1) ?? "";
  /** @type {any} */
  let parent = copy;
  for (const step of field.slice(0, -1)) parent = parent[step];
  if (value !== undefined) parent[name] = value;
  else if (Array.isArray(parent)) parent.splice(Number(name), 1);
  else delete parent[name];
  return copy;
}

/**
 * The change as a patch. A merge patch replaces whole lists. A strategic merge patch contains only
 * the changed item.
 * @param {any} object @param {Change} change @param {Way} way @returns {unknown}
 */
function patchOf(object, { field, value }, way) {
  if (way === "json") {
    const path = `/${field.map((step) => step.replaceAll("~", "~0").replaceAll("/", "~1")).join("/")}`;
    return [value === undefined ? { op: "remove", path } : { op: "replace", path, value }];
  }
  const [step = "", ...rest] = field;
  if (Array.isArray(object)) {
    const all = withChangedField(object, { field, value });
    const hasItem = way === "strategic-merge" && rest.length > 0;
    return hasItem ? [all[Number(step)]] : all;
  }
  const inner =
    rest.length === 0 ? (value ?? null) : patchOf(object[step], { field: rest, value }, way);
  return { [step]: inner };
}

/**
 * Each change is sent as a new object. It is also applied to an existing object in one of these
 * ways.
 */
const WAYS = /** @type {const} */ ([
  "update",
  "merge",
  "update",
  "json",
  "update",
  "strategic-merge",
]);

/**
 * The cases of a sample. Creations are first, because they are sent before the sample exists.
 * @param {Sample} sample @returns {readonly Case[]}
 */
export function casesOf(sample) {
  const { object, status } = sample;
  const { apiVersion: _apiVersion, kind: _kind, ...rest } = object;
  const cases = [...changesOf(rest)].flatMap((change, i) => {
    const body = withChangedField(object, change);
    const way = WAYS[i % WAYS.length] ?? "update";
    /** @type {Case[]} */
    const both = [{ sample, way: "create", ...change, body }];
    // The name identifies the object, so an existing object cannot change it.
    const isNamed = change.field[0] === "metadata" && (change.field[1] ?? "name") === "name";
    if (isNamed) return both;
    const sent = way === "update" ? body : patchOf(object, change, way);
    return [...both, { sample, way, ...change, body: sent }];
  });
  const reports = [...changesOf({ status: status ?? {} })].map((change) => {
    const body = withChangedField({ ...object, status }, change);
    return /** @type {Case} */ ({ sample, way: "status", ...change, body });
  });
  const isNew = (/** @type {Case} */ { way }) => way === "create";
  const others = cases.filter((one) => !isNew(one));
  return [...cases.filter(isNew), ...others, ...(status ? reports : [])];
}

/**
 * Adds the resource version to an update, which some kinds require.
 * @param {any} object @param {string | undefined} resourceVersion
 */
export function withResourceVersion(object, resourceVersion) {
  const { metadata } = object ?? {};
  const isTree = typeof metadata === "object" && metadata !== null && !Array.isArray(metadata);
  return isTree ? { ...object, metadata: { ...metadata, resourceVersion } } : object;
}

/** @param {Sample} sample */
export function nameOf({ object, resource }) {
  return `${object.apiVersion} ${resource}`;
}

/** @param {Case} one */
export function textOf({ sample, way, field, value }) {
  const shown = JSON.stringify(value)?.replace(LONG, "aaa…") ?? "(removed)";
  return `${nameOf(sample)} ${way} ${field.join(".")} = ${shown}`;
}

export { pathOf, SAMPLES };
