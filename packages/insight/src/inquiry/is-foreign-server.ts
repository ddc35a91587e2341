import { ignoreApiError } from "@sagong/api";
import { isRecord } from "@sagong/base";
import type { ApiCalls } from "@sagong/client/objects";

/** Whether the API server is not Sagong's. It then has no history and no undo. */
export async function isForeignServer(calls: ApiCalls): Promise<boolean> {
  const request = calls.json({ method: "GET", path: "/version" });
  const version = await ignoreApiError(request, "Forbidden", "NotFound"); // Sagong shows it to everybody.
  return !isRecord(version) || !String(version["gitVersion"]).includes("+sagong");
}
