import type { ClientRequest } from "node:http";
import { waitForDrain } from "@sagong/base/real";
import type { HttpRequest } from "@sagong/rpc";

/** Sends the body of a request. Never rejects: if the client disconnects, the outgoing request is destroyed. */
export async function sendBody(
  { headers, body }: Pick<HttpRequest, "body" | "headers">,
  outgoing: ClientRequest,
): Promise<void> {
  const isMeasured = headers["content-length"] !== undefined;
  try {
    for await (const part of body) {
      if (part.length === 0) continue;
      if (!isMeasured && !outgoing.headersSent) outgoing.setHeader("transfer-encoding", "chunked");
      if (!outgoing.write(part)) await waitForDrain(outgoing);
    }
    outgoing.end();
  } catch {
    // A server may respond before it has read the whole body. That response is still forwarded.
    if (!outgoing.closed) outgoing.destroy();
  }
}
