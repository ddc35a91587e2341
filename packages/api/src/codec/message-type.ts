/** Finds the kinds that can be encoded as protobuf. Pure. */
import type { Schema } from "../schema/schema.ts";
import type { ObjectType } from "./encode-protobuf.ts";

/** The type's full name, or undefined if it has no protobuf message. */
export function messageTypeOf(
  schema: Schema,
  { apiVersion, kind }: ObjectType,
): string | undefined {
  const [group = "", version = ""] = apiVersion.includes("/")
    ? apiVersion.split("/")
    : ["", apiVersion];
  const name = schema.typeNameOf({ group, version, kind });
  // Like custom resources, the kinds of other projects have no protobuf messages.
  const metadata = schema.typeOf(name ?? "")?.fields?.["metadata"];
  return metadata && metadata.proto === undefined ? undefined : name;
}
