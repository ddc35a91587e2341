/** Finds the previous value of a list item in an update. This is only possible for lists with keys. */
import { isRecord } from "@sagong/base";
import { writeJson } from "../codec/json.ts";
import type { JSONSchemaProps } from "./json-schema-props.ts";

/**
 * The value before an update, or undefined if it cannot be determined. The update may keep errors
 * that this value already had.
 */
export type PreviousValue = { readonly value: unknown } | undefined;

export function previousItemFinder(
  props: JSONSchemaProps,
  before: PreviousValue,
): (item: unknown) => PreviousValue {
  const { "x-kubernetes-list-type": type, "x-kubernetes-list-map-keys": keys = [] } = props;
  const list = before?.value;
  if (type !== "map" || !Array.isArray(list)) return () => undefined;
  const keyOf = (item: unknown): string =>
    writeJson(keys.map((key) => (isRecord(item) ? item[key] : undefined)));
  const known = new Map(list.map((item: unknown) => [keyOf(item), { value: item }]));
  return (item) => known.get(keyOf(item));
}
