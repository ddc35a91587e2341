/**
 * Parses the body of a server-side apply. A configuration contains only the fields that its manager
 * wants to set, so no defaults are added. Error texts are those of Kubernetes.
 */
import { ApiError, badRequest, type KubeObject, type ObjectKey } from "@sagong/api";
import { FieldTypeError, type Tree } from "@sagong/api/codec";
import { inspectObject, type ObjectSource, type ReadOptions } from "@sagong/api/kinds";
import { isRecord, stringOrEmpty } from "@sagong/base";

export interface DecodedApplyConfiguration {
  readonly config: KubeObject;
  /** The original body, including fields with null. */
  readonly sent: unknown;
  /** Texts for `Warning` headers. */
  readonly warnings: readonly string[];
}

/** Throws `ApiError`. */
export function readAppliedConfiguration(
  source: ObjectSource,
  key: ObjectKey,
  options: ReadOptions,
): DecodedApplyConfiguration {
  const { tree, errors } = source;
  const { expected, fieldValidation } = options;
  if (!isRecord(tree)) throw badRequest("error decoding patch: the body is not an object");
  const { group, version, kind } = expected;
  const apiVersion = group === "" ? version : `${group}/${version}`;
  if (tree["kind"] !== kind || tree["apiVersion"] !== apiVersion)
    throw badRequest(`invalid object type: ${groupVersionKindText(tree)}`);
  if (isRecord(tree["metadata"]) && isSet(tree["metadata"]["managedFields"]))
    throw badRequest("metadata.managedFields must be nil");
  const refused = (why: string): ApiError => patchTypeError(key, { apiVersion, kind }, [why]);
  try {
    const { object, strictErrors } = inspectObject({ tree, errors: [] }, options);
    // Unknown fields cannot be merged. They are always an error, whatever validation the client requests.
    const unknown = strictErrors.map((error) =>
      error.replace(/^unknown field "(.*)"$/, ".$1: field not declared in schema"),
    );
    if (unknown.length > 0) throw patchTypeError(key, { apiVersion, kind }, unknown);
    if (errors.length === 0 || fieldValidation === "Ignore")
      return { config: object, sent: tree, warnings: [] };
    const why = `error converting YAML to JSON: yaml: unmarshal errors:\n  ${errors.join("\n  ")}`;
    if (fieldValidation === "Warn") return { config: object, sent: tree, warnings: [why] };
    throw badRequest(`error strict decoding patch: ${why}`);
  } catch (error) {
    if (error instanceof FieldTypeError) throw refused(error.message);
    throw error;
  }
}

/** The error for a configuration that does not match its type. */
export function patchTypeError(
  { namespace = "", name }: ObjectKey,
  { apiVersion, kind }: { readonly apiVersion: string; readonly kind: string },
  errors: readonly string[],
): ApiError {
  const why = errors.length === 1 ? errors[0] : `errors:\n  ${errors.join("\n  ")}`;
  const place = `${namespace}/${name}; ${apiVersion}, Kind=${kind}`;
  return new ApiError("Unknown", `failed to create typed patch object (${place}): ${why}`);
}

function isSet(value: unknown): boolean {
  return value !== undefined && value !== null;
}

/** Formats a GroupVersionKind like Go. */
function groupVersionKindText({ kind, apiVersion }: Tree): string {
  const [group, version] = /^(?:(.*)\/)?(.*)/s.exec(stringOrEmpty(apiVersion))?.slice(1) ?? [];
  return `${group ?? ""}/${version ?? ""}, Kind=${stringOrEmpty(kind)}`;
}
