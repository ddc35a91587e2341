/**
 * Hides the values of secrets in all reports and messages. Keys stay visible. Two versions of a
 * value get different placeholders exactly when they differ. The placeholders are not valid base64,
 * so an API server refuses to store them. Pure.
 */
import { encodeUtf8, isRecord } from "@sagong/base";
import { equalTrees, type Tree } from "./codec/json-tree.ts";

/** Placeholder of a value, as in `kubectl diff`. */
export const HIDDEN = "***";

/**
 * Detects annotations that contain a copy of the manifest, such as last-applied-configuration or
 * another tool's equivalent.
 */
const WITH_MANIFEST = /"(?:data|stringData)"\s*:/;

/** Whether the object is a secret. Objects from lists and informers may lack their kind. */
export function isSecret(object: unknown): object is Tree {
  if (!isRecord(object)) return false;
  const { apiVersion = "v1", kind } = object;
  if (kind !== undefined) return kind === "Secret" && apiVersion === "v1";
  return "stringData" in object || ("type" in object && "data" in object);
}

/** Replaces a secret's values with placeholders. Returns any other object unchanged. */
export function hideSecretValues<T>(object: T): T {
  return isSecret(object) ? (withPlaceholders(object, undefined, "") as T) : object; // Only values have changed.
}

/** Hides the values of two versions of an object. Changed ones become `*** (before)` and `*** (after)`. */
export function hideChangedValues<B, A>(before: B, after: A): { before: B; after: A } {
  if (!isSecret(before) && !isSecret(after)) return { before, after };
  return {
    before: (isRecord(before) ? withPlaceholders(before, after, " (before)") : before) as B, // Only values have changed.
    after: (isRecord(after) ? withPlaceholders(after, before, " (after)") : after) as A,
  };
}

function withPlaceholders(secret: Tree, other: unknown, mark: string): Tree {
  const { stringData, ...shown }: Record<string, unknown> = secret;
  const hide = (own: Tree, others: Tree): Tree =>
    mapValues(own, (value, key) =>
      Object.hasOwn(others, key) && !equalTrees(others[key], value) ? `${HIDDEN}${mark}` : HIDDEN,
    );
  const { metadata, data } = secret;
  if (data !== undefined || stringData !== undefined) {
    shown["data"] = hide(valuesOf(secret), valuesOf(other));
  }
  if (isRecord(metadata) && isRecord(metadata["annotations"])) {
    const annotations = {
      ...metadata["annotations"],
      ...hide(manifestAnnotationsOf(secret), manifestAnnotationsOf(other)),
    };
    shown["metadata"] = { ...metadata, annotations };
  }
  return shown;
}

/** The values as a server would store them. */
function valuesOf(secret: unknown): Tree {
  const encoded = mapValues(recordField(secret, "stringData"), (text) =>
    typeof text === "string" ? encodeUtf8(text).toBase64() : text,
  );
  return { ...recordField(secret, "data"), ...encoded };
}

function manifestAnnotationsOf(secret: unknown): Tree {
  const annotations = Object.entries(recordField(recordField(secret, "metadata"), "annotations"));
  return Object.fromEntries(
    annotations.filter(([, text]) => typeof text === "string" && WITH_MANIFEST.test(text)),
  );
}

function recordField(tree: unknown, name: string): Tree {
  const part = isRecord(tree) ? tree[name] : undefined;
  return isRecord(part) ? part : {};
}

function mapValues(tree: Tree, map: (value: unknown, key: string) => unknown): Tree {
  return Object.fromEntries(Object.entries(tree).map(([key, value]) => [key, map(value, key)]));
}
