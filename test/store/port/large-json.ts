/**
 * Sends a huge JSON message to the gateway. Returns the status, and the number of bytes sent before
 * the status arrived.
 */
import { once } from "node:events";
import { request } from "node:http";

const PART_BYTES = 1_048_576;

export interface LargeJsonResult {
  /**
   * HTTP status; undefined if the server accepted the whole message or closed the connection
   * without an answer.
   */
  readonly status: number | undefined;
  readonly sentBytes: number;
}

export async function sendLargeJson(endpoint: string, bytes: number): Promise<LargeJsonResult> {
  const sending = request(`http://${endpoint}/v3/kv/put`, { method: "POST" });
  let status: number | undefined;
  const over = new Promise<void>((resolve) => {
    sending.once("error", () => resolve()); // A server that has answered stops reading.
    sending.once("response", (response) => {
      status = response.statusCode;
      response.resume().once("close", resolve);
    });
  });
  let isOver = false;
  void over.then(() => (isOver = true));
  sending.write('{"key":"eA==","value":"');
  const part = Buffer.alloc(PART_BYTES, "A");
  let sentBytes = 0;
  while (!isOver && status === undefined && sentBytes < bytes) {
    sentBytes += part.length;
    if (!sending.write(part)) await Promise.race([once(sending, "drain").catch(() => {}), over]);
  }
  if (sentBytes >= bytes) sending.end('"}');
  await over;
  sending.destroy();
  return { status, sentBytes };
}
