/** Joins a client's upgraded connection with the connection to the server that handles it. */
import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import type { Clock } from "@sagong/base";
import { waitUntilClosed } from "@sagong/base/real";

/** Time that one side has to read the remaining data after the other side has closed. */
const LEAVE_LIMIT_MS = 10_000;

export interface PipedConnections {
  readonly client: Duplex;
  readonly server: Duplex;
  /** The server's response that switched the protocol. The client gets the same response. */
  readonly answer: IncomingMessage;
}

/** Sends the response to the client, and then joins the connections. */
export async function pipeConnections(
  { client, server, answer }: PipedConnections,
  clock: Clock,
): Promise<void> {
  client.write(upgradeResponseHead(answer));
  await joinConnections(client, server, clock);
}

/** Forwards bytes in both directions, as fast as both sides read, until one side closes. */
export async function joinConnections(client: Duplex, server: Duplex, clock: Clock): Promise<void> {
  const closed = [client, server].map(waitUntilClosed);
  for (const side of [client, server]) {
    side.on("error", () => side.destroy()); // The error needs no handling, because `close` follows.
    if ("setNoDelay" in side && typeof side.setNoDelay === "function") side.setNoDelay(true);
  }
  client.pipe(server);
  server.pipe(client);
  await Promise.race(closed);
  // The pipes forward the remaining data and then end the other side.
  const left = [client, server].filter((side) => !side.destroyed);
  for (const side of left) side.end();
  const timer = clock.schedule(LEAVE_LIMIT_MS, () => {
    for (const side of left) side.destroy();
  });
  await Promise.all(closed);
  timer.cancel();
}

function upgradeResponseHead({ rawHeaders, statusMessage = "" }: IncomingMessage): string {
  const lines = [`HTTP/1.1 101 ${statusMessage}`];
  for (let at = 0; at < rawHeaders.length; at += 2) {
    lines.push(`${rawHeaders[at]}: ${rawHeaders[at + 1]}`);
  }
  return `${lines.join("\r\n")}\r\n\r\n`;
}
