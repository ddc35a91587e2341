/** Conditions of `wait --for`, and their evaluation for an object. Pure. */
import type { KubeObject } from "@sagong/api";
import { evaluatePath, type JsonPath, parseRelaxedPath, valueText } from "@sagong/api/json-path";
import { isRecord } from "@sagong/base";
import { CommandError } from "@sagong/client/session";

export type WaitCondition =
  | { readonly kind: "create" }
  | { readonly kind: "delete" }
  | { readonly kind: "condition"; readonly type: string; readonly status: string }
  /** Without `value`, any value fulfils the condition. */
  | { readonly kind: "jsonpath"; readonly path: JsonPath; readonly value?: string };

/** Throws `CommandError`, or `JsonPathError` if the path is invalid. */
export function parseWaitCondition(text: string): WaitCondition {
  const lower = text.toLowerCase();
  if (lower === "create" || lower === "delete") return { kind: lower };
  if (text.startsWith("condition=")) {
    const [type = "", ...status] = text.slice("condition=".length).split("=");
    if (type !== "") {
      const wanted = status.join("=").replaceAll(/^['"]|['"]$/g, "");
      return { kind: "condition", type, status: wanted === "" ? "true" : wanted };
    }
  }
  if (text.startsWith("jsonpath=")) return jsonPathCondition(text.slice("jsonpath=".length));
  throw new CommandError(
    `unrecognized condition: "${text}", expected create, delete, condition=NAME or jsonpath={PATH}=VALUE`,
  );
}

/** Parses `{.a[?(@.b=="c")]}=value`. The equals sign after the braces separates path and value. */
function jsonPathCondition(text: string): WaitCondition {
  const parts =
    /^'?(\{.*\})'?(?:=([\s\S]*))?$/.exec(text) ?? /^([^{=]+)(?:=([\s\S]*))?$/.exec(text);
  const [, path, value] = parts ?? [];
  if (path === undefined) {
    throw new CommandError(
      `jsonpath wait format must be --for=jsonpath='{.status.readyReplicas}'=3, found "${text}"`,
    );
  }
  const wanted = value?.replaceAll(/^['"]|['"]$/g, "");
  if (wanted === "") throw new CommandError("jsonpath wait has to have a value behind =");
  return {
    kind: "jsonpath",
    path: parseRelaxedPath(path),
    ...(wanted === undefined ? {} : { value: wanted }),
  };
}

/**
 * Whether the condition is fulfilled. `object` is undefined if it does not exist. Throws
 * `CommandError` if the condition cannot be evaluated.
 */
export function isMet(condition: WaitCondition, object: KubeObject | undefined): boolean {
  switch (condition.kind) {
    case "create":
      return object !== undefined;
    case "delete":
      return object === undefined;
    case "condition":
      return object !== undefined && hasCondition(object, condition);
    case "jsonpath":
      return object !== undefined && hasValue(object, condition);
  }
}

function hasCondition(
  object: KubeObject,
  { type, status }: { readonly type: string; readonly status: string },
): boolean {
  const found = isRecord(object) && isRecord(object["status"]) ? object["status"] : {};
  const conditions: readonly unknown[] = Array.isArray(found["conditions"])
    ? found["conditions"]
    : [];
  const condition = conditions
    .filter(isRecord)
    .find((one) => String(one["type"]).toLowerCase() === type.toLowerCase());
  if (!condition) return false;
  // A condition of an older generation says nothing about the current one.
  const observed = condition["observedGeneration"] ?? found["observedGeneration"];
  const { generation } = object.metadata;
  if (typeof observed === "number" && generation !== undefined && observed < generation)
    return false;
  return String(condition["status"]).toLowerCase() === status.toLowerCase();
}

function hasValue(
  object: KubeObject,
  { path, value }: { readonly path: JsonPath; readonly value?: string },
): boolean {
  const values = evaluatePath(path, object);
  const [first] = values;
  if (values.length === 0) return false;
  if (value === undefined) return true;
  if (values.length > 1) {
    throw new CommandError("given jsonpath expression matches more than one value");
  }
  if (typeof first === "object" && first !== null) {
    throw new CommandError(
      `jsonpath leads to a ${Array.isArray(first) ? "list" : "map"}, which cannot be compared to "${value}"`,
    );
  }
  return valueText(first) === value;
}
