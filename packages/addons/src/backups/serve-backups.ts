/** Answers `POST /backups`. The caller has checked the right to `nodes/proxy`. */
import type { IncomingMessage, ServerResponse } from "node:http";
import { type Clock, errorText, limitJsonDepth } from "@sagong/base";
import { readStream, waitUntilClosed } from "@sagong/base/real";
import type { BackupReply, BackupRequest } from "../annotations/index.ts";
import type { VolumeBackups } from "./volume-backups.ts";

const REQUEST_MAX_BYTES = 2 * 1024 * 1024;
/** Proxies close a connection that stays silent. */
const HEARTBEAT_MS = 10_000;
const ACTIONS: readonly string[] = [
  "save",
  "list",
  "stage",
  "stage-container",
  "commit",
  "empty",
  "add-key",
];
/** Names become parts of paths. */
const OBJECT_NAME = /^[a-z0-9][-a-z0-9.]*$/;

export async function serveBackups(
  request: IncomingMessage,
  response: ServerResponse,
  { backups, clock }: { readonly backups: Pick<VolumeBackups, "handle">; readonly clock: Clock },
): Promise<void> {
  const body = await readStream(request, REQUEST_MAX_BYTES);
  const gone = new AbortController();
  void waitUntilClosed(response).then(() => gone.abort(new Error("the client is gone")));
  response.writeHead(200, { "content-type": "application/json" }).write(" ");
  const beat = (): void => {
    response.write(" ");
    timer = clock.schedule(HEARTBEAT_MS, beat);
  };
  let timer = clock.schedule(HEARTBEAT_MS, beat);
  let reply: BackupReply<unknown>;
  try {
    reply = { result: await backups.handle(parseRequest(body.toString()), gone.signal) };
  } catch (error) {
    reply = { error: errorText(error) };
  }
  timer.cancel();
  response.end(JSON.stringify(reply));
}

function parseRequest(text: string): BackupRequest {
  const request = JSON.parse(limitJsonDepth(text)) as BackupRequest; // Checked here, and where the fields are used.
  if (!ACTIONS.includes(request.action))
    throw new Error(`action is ${JSON.stringify(request.action)}, expected ${ACTIONS.join(", ")}`);
  for (const field of ["namespace", "claim"] as const) {
    const name: unknown = request[field];
    if (typeof name !== "string" || !OBJECT_NAME.test(name))
      throw new Error(`${field} is ${JSON.stringify(name)}, expected the name of an object`);
  }
  return request;
}
