/**
 * Turns a decoded body or patch into an object of the expected kind. Reports unknown fields for
 * strict validation and for warnings, with the messages of Kubernetes' decoders.
 */
import { isRecord } from "@sagong/base";
import { type ApiError, badRequest } from "../api-status.ts";
import { checkFields, type FieldCheck, FieldTypeError } from "../codec/check-fields.ts";
import { type FieldValidation, validateFields } from "../codec/field-validation.ts";
import type { Occurrences, WholeFloats } from "../codec/json-parser.ts";
import type { Tree } from "../codec/json-tree.ts";
import type { CustomKindDetails } from "../kinds/kind-definition.ts";
import { apiVersionOf, type KubeObject } from "../resource.ts";
import type { Schema } from "../schema/schema.ts";
import { normalizeZeroValues } from "../types/normalize-zero-values.ts";

export interface ExpectedKind {
  readonly group: string;
  readonly version: string;
  readonly kind: string;
  readonly custom?: CustomKindDetails;
}

export interface DecodedObject {
  readonly object: KubeObject;
  /** Texts for `Warning` headers: unknown and duplicate fields under fieldValidation=Warn. */
  readonly warnings: readonly string[];
}

export interface ReadOptions {
  readonly schema: Schema;
  readonly fieldValidation: FieldValidation;
  readonly expected: ExpectedKind;
}

/** The result of parsing a body. */
export interface ObjectSource {
  readonly tree: unknown;
  readonly occurrences?: Occurrences;
  readonly wholeFloats?: WholeFloats;
  /** Errors that the parser found, for strict validation. */
  readonly errors: readonly string[];
  /** True for protobuf. Its fields are identified by number and need no type check. */
  readonly isTyped?: boolean;
  /** If the tree results from a patch, this is the object before the patch. */
  readonly patched?: KubeObject;
}

/** Reads the object. Throws `ApiError` if it is invalid. */
export function readObject(source: ObjectSource, options: ReadOptions): DecodedObject {
  const { expected, fieldValidation } = options;
  if (source.isTyped) {
    const typeName = options.schema.typeNameOf(expected);
    const object = asKind(source.tree, options);
    // Protobuf contains every zero value. Responses must not repeat them.
    const bare =
      typeName === undefined ? object : normalizeZeroValues(options.schema, typeName, object);
    return { object: bare, warnings: [] };
  }
  const cannot = (why: string): ApiError =>
    badRequest(
      `${expected.kind} in version "${expected.version}" cannot be handled as a ${expected.kind}: ${why}`,
    );
  let inspected: InspectedObject;
  try {
    inspected = inspectObject(source, options);
  } catch (error) {
    if (!(error instanceof FieldTypeError)) throw error;
    throw cannot(error.message);
  }
  const { object, strictErrors } = inspected;
  const problems = [...source.errors, ...strictErrors];
  const text = strictErrorText(source.errors, strictErrors);
  const warnings = validateFields(fieldValidation, problems, { refused: cannot, text });
  return { object, warnings };
}

export interface InspectedObject {
  readonly object: KubeObject;
  readonly strictErrors: readonly string[];
}

/**
 * Checks the fields and returns the object. Throws `FieldTypeError` if a value does not fit its
 * field, and `ApiError` if the object has the wrong kind.
 */
export function inspectObject(
  source: ObjectSource,
  options: Pick<ReadOptions, "schema" | "expected">,
): InspectedObject {
  const { value, strictErrors } = checkSourceFields(source, options);
  return { object: asKind(value, options), strictErrors };
}

/** Go's YAML decoder joins its errors into one message of several lines. */
function strictErrorText(yaml: readonly string[], fields: readonly string[]): string {
  const first = yaml.length === 0 ? [] : [`yaml: unmarshal errors:\n  ${yaml.join("\n  ")}`];
  return [...first, ...fields].join(", ");
}

/** Checks the fields. Throws `FieldTypeError`, or `ApiError` if the tree has another kind. */
function checkSourceFields(
  { tree, occurrences = new Map(), wholeFloats, patched }: ObjectSource,
  { schema, expected }: Pick<ReadOptions, "schema" | "expected">,
): FieldCheck {
  if (!isRecord(tree)) {
    const got = Array.isArray(tree) ? "array" : tree === null ? "null" : typeof tree;
    throw badRequest(
      `the object provided is unrecognized (must be of type ${expected.kind}): the body is ${got}, expected an object`,
    );
  }
  const named = {
    ...tree,
    kind: tree["kind"] || expected.kind,
    apiVersion: tree["apiVersion"] || apiVersionOf(expected),
  };
  const typeName = schema.typeNameOf(expected);
  // An object of the wrong kind is refused later for its kind, so its unknown fields are not
  // reported.
  if (typeName === undefined || !isOfType(named, schema, typeName))
    return { value: named, strictErrors: [] };
  const sent = {
    value: named,
    occurrences: copyOccurrences(occurrences, { from: tree, to: named }),
    wholeFloats,
    done: patched,
  };
  return expected.custom?.read(sent) ?? checkFields(schema, typeName, sent);
}

/**
 * Setting the kind copies the root object. This function transfers the root's duplicate keys to the
 * copy.
 */
function copyOccurrences(
  occurrences: Occurrences,
  { from, to }: { readonly from: object; readonly to: Tree },
): Occurrences {
  const own = occurrences.get(from);
  if (!own) return occurrences;
  const added = ["kind", "apiVersion"].filter((key) => !Object.hasOwn(from, key));
  return new Map([...occurrences, [to, [...own, ...added.map((key) => [key, to[key]] as const)]]]);
}

/** Types that every group serves, such as DeleteOptions, may name the version of any group. */
function isOfType(value: Readonly<Record<string, unknown>>, schema: Schema, type: string): boolean {
  const { kind, apiVersion } = value;
  if (typeof kind !== "string" || typeof apiVersion !== "string") return false;
  const slash = apiVersion.indexOf("/");
  const [group, version] = [apiVersion.slice(0, Math.max(0, slash)), apiVersion.slice(slash + 1)];
  return schema.typeNameOf({ group, version, kind }) === type;
}

function asKind(
  value: unknown,
  { schema, expected }: Pick<ReadOptions, "schema" | "expected">,
): KubeObject {
  if (!isRecord(value)) throw badRequest("the body of the request is not an object");
  const { kind, apiVersion, metadata } = value;
  const wanted = apiVersionOf(expected);
  const typeName = schema.typeNameOf(expected);
  const isExpected =
    (kind === expected.kind && apiVersion === wanted) ||
    (typeName !== undefined && isOfType(value, schema, typeName));
  if (isExpected) return { ...value, metadata: isRecord(metadata) ? metadata : {} } as KubeObject; // Its type was checked above.
  if (kind === expected.kind) {
    throw badRequest(
      `the API version in the data (${String(apiVersion)}) does not match the expected API version (${wanted})`,
    );
  }
  const version = String(apiVersion).split("/").at(-1);
  throw badRequest(
    `${String(kind)} in version "${version}" cannot be handled as a ${expected.kind}: got ${String(apiVersion)} ${String(kind)}, expected ${wanted} ${expected.kind}`,
  );
}
