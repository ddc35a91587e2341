/** Sends the selected lines of a container's log. */
import type { ServerResponse } from "node:http";
import type { Clock } from "@sagong/base";
import { waitForDrain, waitUntilClosed } from "@sagong/base/real";
import { KEPT_LINES_HEADER } from "@sagong/client/agent";
import type { LogQuery } from "../logs/log-query.ts";
import { readLog } from "../logs/log-reader.ts";
import type { ContainerLog } from "./container-logs.ts";

export async function sendLog(
  response: ServerResponse,
  log: ContainerLog,
  { query, clock }: { readonly query: LogQuery; readonly clock: Clock },
): Promise<void> {
  const abort = new AbortController();
  void waitUntilClosed(response).then(() => abort.abort(new Error("client gone")));
  if (log.isKept) response.setHeader(KEPT_LINES_HEADER, "true");
  response.writeHead(200, { "content-type": "text/plain; charset=utf-8" });
  response.flushHeaders();
  for await (const text of readLog({ ...log, clock, signal: abort.signal }, query)) {
    if (abort.signal.aborted) return;
    if (!response.write(text)) await waitForDrain(response);
  }
  response.end();
}
