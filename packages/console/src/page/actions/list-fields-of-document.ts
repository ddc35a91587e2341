import type { FieldList } from "../../protocol/schema.ts";
import type { DocumentType } from "../../yaml/document-type.ts";
import { call } from "../session.ts";

/** Lists the fields at a path of a document. Empty until the document names a known kind. */
export async function listFieldsOfDocument(
  path: readonly string[],
  { group, kind }: DocumentType,
): Promise<FieldList> {
  const types = kind === "" ? [] : await call("types", {});
  const known = types.find((one) => one.kind === kind && one.group === group);
  return known ? call("fields", { type: known.type, path }) : { fields: [], values: [] };
}
