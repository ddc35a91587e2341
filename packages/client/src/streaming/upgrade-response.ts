/** Responses to requests that may switch to another protocol. */
import { once } from "node:events";
import type { ClientRequest, IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";

export interface UpgradeResponse {
  readonly answer: IncomingMessage;
  /** Set if the server has switched to the requested protocol. */
  readonly connection: Duplex | undefined;
}

/** Rejects with the connection's error. `signal` also aborts the connection after the response. */
export function waitForResponse(
  request: ClientRequest,
  signal: AbortSignal,
): Promise<UpgradeResponse> {
  const stop = (): void => void request.destroy();
  if (signal.aborted) stop();
  signal.addEventListener("abort", stop);
  request.once("close", () => signal.removeEventListener("abort", stop));
  request.on("error", () => {}); // The reader of the response handles later errors.
  return waitForUpgrade(request);
}

/** Resolves with the switch of protocols or the refusal. Rejects with the connection's error. */
export async function waitForUpgrade(request: ClientRequest): Promise<UpgradeResponse> {
  const upgraded = once(request, "upgrade");
  const answered = once(request, "response");
  for (const one of [upgraded, answered]) one.catch(() => {}); // An error rejects both promises.
  // The cast matches the arguments of node:http's events.
  const [answer, connection, head] = (await Promise.race([upgraded, answered])) as [
    IncomingMessage,
    Duplex?,
    Buffer?,
  ];
  if (connection && head && head.length > 0) connection.unshift(head);
  return { answer, connection };
}
