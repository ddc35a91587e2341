import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { request } from "node:https";
import type { Clock } from "@sagong/base";
import { startDeadline } from "@sagong/client/objects";

const ANSWER_MS = 2_000;

export interface HealthCheckOptions {
  readonly ca: string;
  /** Name that the server's certificate must contain. */
  readonly servername: string;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/** Whether the API server at `url` reports that it and its store are ready. Never rejects. */
export async function isServerReady(
  url: string,
  { clock, signal, ...tls }: HealthCheckOptions,
): Promise<boolean> {
  const limit = startDeadline(clock, { ms: ANSWER_MS, signal });
  const asked = request(`${url}/readyz`, { ...tls, agent: false, signal: limit.signal });
  asked.end();
  try {
    const [answer] = (await once(asked, "response")) as [IncomingMessage]; // The type of this event's argument.
    answer.resume();
    await once(answer, "end", { signal: limit.signal });
    return answer.statusCode === 200;
  } catch {
    return false; // The server is not usable, whatever the error is.
  } finally {
    limit.cancel();
    asked.on("error", () => {});
    asked.destroy();
  }
}
