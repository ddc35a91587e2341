import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { request } from "node:https";
import { type Clock, hasCode } from "@sagong/base";
import { trustOptions } from "@sagong/base/real";
import { startDeadline } from "@sagong/client/objects";

/** The kernel accepts a connection at once, even if the server is busy. */
const CONNECT_MS = 2_000;
/** A server may pause for seconds, for example to collect a large heap. */
const ANSWER_MS = 8_000;

/** `closed`: the machine works, but the server has closed its port or has not opened it yet. */
export type ServerHealth = "ready" | "closed" | "failing";

export interface HealthCheckOptions {
  readonly ca: string;
  /** Name that the server's certificate must contain. */
  readonly servername: string;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/** Whether the API server at `url` reports that it and its store are ready. Never rejects. */
export async function isServerReady(url: string, options: HealthCheckOptions): Promise<boolean> {
  return (await checkServerHealth(url, options)) === "ready";
}

/** Never rejects. */
export async function checkServerHealth(
  url: string,
  { clock, signal, ...tls }: HealthCheckOptions,
): Promise<ServerHealth> {
  const limit = startDeadline(clock, { ms: ANSWER_MS, signal });
  const asked = request(`${url}/readyz`, {
    ...tls,
    ...trustOptions(tls.ca),
    agent: false,
    signal: limit.signal,
  });
  const connecting = clock.schedule(CONNECT_MS, () => asked.destroy(new Error("unreachable")));
  asked.once("socket", (socket) => socket.once("connect", () => connecting.cancel()));
  asked.end();
  try {
    const [answer] = (await once(asked, "response")) as [IncomingMessage]; // The type of this event's argument.
    answer.resume();
    await once(answer, "end", { signal: limit.signal });
    return answer.statusCode === 200 ? "ready" : "failing";
  } catch (error) {
    return hasCode(error, "ECONNREFUSED") ? "closed" : "failing";
  } finally {
    connecting.cancel();
    limit.cancel();
    asked.on("error", () => {});
    asked.destroy();
  }
}
