import { ifFound, NAMESPACES } from "@sagong/api";
import type { Session } from "@sagong/client/session";

/** Creates the session's namespace if it is missing. */
export async function ensureNamespace({ calls, namespace: name }: Session): Promise<void> {
  if (await ifFound(calls.get(NAMESPACES, { name }))) return;
  await calls.create(NAMESPACES, { apiVersion: "v1", kind: "Namespace", metadata: { name } });
}
