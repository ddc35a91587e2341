import { NAMESPACES } from "@sagong/api";
import type { Namespace } from "@sagong/api/gen/core-v1";
import type { AdmissionReader } from "./admission.ts";

/** Reads a namespace from the cache, or from the store if it is not cached. */
export async function readNamespace(
  name: string,
  reader: Pick<AdmissionReader, "read" | "getCachedWithVersion">,
): Promise<Namespace | undefined> {
  const recalled = await reader.getCachedWithVersion(NAMESPACES, { name });
  return recalled?.object ?? reader.read(NAMESPACES, { name });
}
