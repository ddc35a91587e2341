import { ObjectError } from "@sagong/client/objects";
import type { FieldList, FieldQuery } from "../../protocol/schema.ts";
import type { ClusterAccess } from "../cluster-access.ts";
import { fieldsAt } from "../schema/fields-at.ts";

export async function listFields(
  { type, path }: FieldQuery,
  cluster: ClusterAccess,
): Promise<FieldList> {
  if (typeof type !== "string" || !Array.isArray(path)) {
    throw new ObjectError("expected the type of an object and the path to a field");
  }
  const resource = await cluster.resource(type);
  return fieldsAt(await cluster.typeDocuments.read(resource), resource, path);
}
