/** Writes responses that the ingress generates itself, and joins connections after an upgrade. */
import type { Duplex } from "node:stream";
import type { HeaderChange } from "../routes/route.ts";
import { type ResponseMessage, STREAM_MS, type UpstreamResponse } from "./endpoint-response.ts";
import type { Exchange } from "./exchange.ts";
import { applyHeaderChange, fieldLine } from "./forwarded-headers.ts";

const NO_TRAILERS = (): string => "";

/** Sends a text response. `text` must not contain anything from the client. */
export function respondWithText(
  exchange: Exchange,
  { status, text }: { readonly status: number; readonly text: string },
  lines = "",
): void {
  respondWithBody(exchange, status, `${status}: ${text}\n`, lines);
}

export function respondWithRedirect(
  exchange: Exchange,
  { status, location }: { readonly status: number; readonly location: string },
  change?: HeaderChange,
): void {
  const response = textResponse(status, `${status}: redirected\n`, fieldLine("location", location));
  exchange.respond({ ...response, lines: applyHeaderChange(response.lines, change) });
}

/** Sends exactly this text. */
export function respondWithBody(
  exchange: Exchange,
  status: number,
  text: string,
  lines = "",
): void {
  exchange.respond(textResponse(status, text, lines));
}

function textResponse(status: number, text: string, lines: string): ResponseMessage {
  const body = Buffer.from(text);
  return {
    status,
    lines: `${lines}content-type: text/plain; charset=utf-8\r\n`,
    hasDate: false,
    length: body.length,
    body,
    trailers: NO_TRAILERS,
  };
}

/** Connects both sides after an upgrade, until either side ends. */
export function pipeUpgradedStreams(
  { lines, upgraded }: UpstreamResponse,
  client: Duplex,
  protocol: string,
  idleMs: number = STREAM_MS,
): void {
  if (!upgraded) return;
  const { socket, head } = upgraded;
  const own = `connection: upgrade\r\nupgrade: ${protocol}\r\n`;
  client.write(`HTTP/1.1 101 Switching Protocols\r\n${own}${lines}\r\n`, "latin1");
  if (head.length > 0) client.write(head);
  for (const [one, other] of [
    [client, socket],
    [socket, client],
  ] as const) {
    one.on("error", () => other.destroy());
    one.once("close", () => other.destroy());
    if ("setTimeout" in one && typeof one.setTimeout === "function") {
      one.setTimeout(idleMs, () => one.destroy());
    }
    one.pipe(other);
  }
}
