import { isApiError } from "@sagong/api";
import { isRecord } from "@sagong/base";
import type { ApiCalls } from "@sagong/client/objects";

/** Whether the API server is not Sagong's. It then has no history and no undo. */
export async function isForeignServer(calls: ApiCalls): Promise<boolean> {
  if (calls.pastRevision !== undefined) return false;
  try {
    const version = await calls.json({ method: "GET", path: "/version" });
    return !isRecord(version) || !String(version["gitVersion"]).includes("+sagong");
  } catch (error) {
    if (isApiError(error, "Forbidden", "NotFound")) return true; // Sagong shows it to everybody.
    throw error;
  }
}
