/** Applies a patch to an object or to one of its parts. */
import { type ApiError, HIDDEN, invalid, isSecret, type KubeObject, type Steps } from "@sagong/api";
import {
  FieldTypeError,
  type FieldValidation,
  validateFields,
  type WholeFloats,
  writeJson,
} from "@sagong/api/codec";
import { type ExpectedKind, inspectObject, type DecodedObject } from "@sagong/api/kinds";
import {
  unmarkWholeFloats,
  jsonPatchInSteps,
  markWholeFloats,
  mergePatch,
  strategicMergePatchInSteps,
} from "@sagong/api/patch";
import type { Schema } from "@sagong/api/schema";
import { isRecord } from "@sagong/base";
import type { PatchType } from "@sagong/client";

export interface ObjectPatch {
  readonly type: PatchType;
  readonly patch: unknown;
  /** Whole numbers that the patch writes as floats. Default: none. */
  readonly wholeFloats?: WholeFloats | undefined;
  /** Errors of the patch's parser, for strict validation. */
  readonly errors: readonly string[];
}

interface PatchOptions {
  readonly schema: Schema;
  readonly fieldValidation: FieldValidation;
  /** The kind of the result. It also defines the merge keys of a strategic merge. */
  readonly expected: ExpectedKind;
}

/** Throws `ApiError` if the patch cannot be applied or the result is invalid. */
export function* patchObject(
  before: KubeObject,
  { type, patch, wholeFloats, errors }: ObjectPatch,
  options: PatchOptions,
): Steps<DecodedObject> {
  const { value: patched, ...floats } = yield* applyPatch(
    before,
    { type, patch, wholeFloats },
    options,
  );
  yield;
  const refused = (why: string): ApiError =>
    patchError(isSecret(before) ? HIDDEN : type === "strategic-merge" ? patch : patched, why);
  try {
    const { managedFields } = before.metadata;
    const isKept = managedFields !== undefined && managedFieldsOf(patched) === managedFields;
    const tree = isKept ? withoutManagedFields(patched) : patched;
    const source = { tree, errors: [], patched: before, ...floats };
    const { object: inspected, strictErrors } = inspectObject(source, options);
    const object = isKept
      ? { ...inspected, metadata: { ...inspected.metadata, managedFields } }
      : inspected;
    const problems = [...errors, ...strictErrors];
    return {
      object: dropInheritedVersion(object, before),
      warnings: validateFields(options.fieldValidation, problems, { refused }),
    };
  } catch (error) {
    if (!(error instanceof FieldTypeError)) throw error;
    throw refused(type === "strategic-merge" ? addConverterText(error.message) : error.message);
  }
}

const NOT_A_CONTAINER = /^json: cannot unmarshal (\w+) .* of type (map|slice|struct)$/;
const GO_KINDS: Readonly<Record<string, string>> = {
  array: "slice",
  number: "int64",
  object: "map",
};

/**
 * Adds the words of Kubernetes' converter, which decodes the result of a strategic merge. They name
 * no field, so they do not replace the message.
 */
function addConverterText(message: string): string {
  const [, got, wanted] = NOT_A_CONTAINER.exec(message) ?? [];
  if (got === undefined) return message;
  const from = wanted === "struct" ? "from:" : "from";
  return `${message} (cannot restore ${wanted} ${from} ${GO_KINDS[got] ?? got})`;
}

function managedFieldsOf(tree: unknown): unknown {
  const metadata = isRecord(tree) ? tree["metadata"] : undefined;
  return isRecord(metadata) ? metadata["managedFields"] : undefined;
}

/** Removes the managed fields before a check, because they are large and the patch rarely changes them. */
function withoutManagedFields(tree: unknown): unknown {
  if (!isRecord(tree) || !isRecord(tree["metadata"])) return tree;
  const { managedFields: _managedFields, ...metadata } = tree["metadata"];
  return { ...tree, metadata };
}

interface PatchResult {
  readonly value: unknown;
  /** Whole numbers of the patch that are written as floats, by their path in the result. */
  readonly wholeFloats?: WholeFloats;
}

function* applyPatch(
  document: KubeObject,
  { type, patch, wholeFloats = new Map() }: Omit<ObjectPatch, "errors">,
  { schema, expected }: PatchOptions,
): Steps<PatchResult> {
  switch (type) {
    case "json":
      if (wholeFloats.size === 0) return { value: yield* jsonPatchInSteps(document, patch) };
      return unmarkWholeFloats(
        yield* jsonPatchInSteps(document, markWholeFloats(patch, wholeFloats)),
      );
    case "merge":
      return { value: mergePatch(document, patch), wholeFloats };
    case "strategic-merge": {
      // Accepts 1.0 for an integer, as in Kubernetes.
      const typeName = schema.typeNameOf(expected) ?? "";
      return {
        value: yield* strategicMergePatchInSteps(schema, typeName, {
          document,
          patch: withoutTypeMeta(patch),
        }),
      };
    }
  }
}

/**
 * Kubernetes ignores `apiVersion` and `kind` in a strategic merge. Ansible's `k8s_scale` relies on
 * this: it sends the kind Deployment to the subresource `scale`.
 */
function withoutTypeMeta(patch: unknown): unknown {
  if (!isRecord(patch)) return patch;
  const { apiVersion: _apiVersion, kind: _kind, ...rest } = patch;
  return rest;
}

/** Maximum length of a patch or its result in an error message. */
const MAX_SHOWN_CHARACTERS = 8_192;

/** The error for an invalid result. Like in Kubernetes' patch.go, it names the patch as the cause. */
function patchError(shown: unknown, why: string): ApiError {
  const text = shown === HIDDEN ? HIDDEN : writeJson(shown);
  const short =
    text.length > MAX_SHOWN_CHARACTERS ? `${text.slice(0, MAX_SHOWN_CHARACTERS)}...` : text;
  const message = `Invalid value: ${JSON.stringify(short)}: ${why}`;
  return invalid({ group: "", kind: "" }, "", [
    { reason: "FieldValueInvalid", field: "patch", message },
  ]);
}

/**
 * Removes the expected version unless the patch set it. Without an expected version, the patch
 * applies to any version.
 */
function dropInheritedVersion(object: KubeObject, before: KubeObject): KubeObject {
  if (object.metadata.resourceVersion !== before.metadata.resourceVersion) return object;
  return { ...object, metadata: { ...object.metadata, resourceVersion: undefined } };
}
