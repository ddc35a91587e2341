/** Serves the WebSocket of one page, which carries all its live updates. */
import { decodeUtf8, errorText } from "@sagong/base";
import { ObjectError } from "@sagong/client/objects";
import type { AcceptedSocket } from "@sagong/client/streaming";
import type { OpeningRequest, StreamRequest, StreamUpdate } from "../../protocol/stream.ts";
import type { ClusterAccess } from "../cluster-access.ts";
import { followKeys } from "./open-keys.ts";
import { followLogs } from "./open-logs.ts";
import { followShownObject } from "./open-object.ts";
import { OpenTable } from "./open-table.ts";
import { OpenTerminal } from "./open-terminal.ts";
import type { FollowOptions, PartOptions } from "./part-options.ts";

/** A part of a page that gets updates. */
interface OpenPart {
  change(request: StreamRequest): void;
  close(): void;
  /** Called instead of `close()` if the connection was lost and the page may come back. */
  disconnect?(): void;
}

/** Maximum number of parts of one page. A page has a few. */
const MAX_PARTS = 100;

/** Resolves when the page disconnects. */
export async function serveStream(socket: AcceptedSocket, cluster: ClusterAccess): Promise<void> {
  const parts = new Map<number, OpenPart>();
  const send = (update: StreamUpdate): Promise<void> => socket.send(JSON.stringify(update));
  const take = (request: StreamRequest): void => {
    const { id, kind } = request;
    const known = parts.get(id);
    if (kind === "close") {
      known?.close();
      parts.delete(id);
    } else if (known) {
      known.change(request);
    } else if (kind === "input" || kind === "size") {
      throw new ObjectError(`there is no terminal ${id}`);
    } else if (parts.size < MAX_PARTS) {
      parts.set(id, openPart(request, { cluster, send }));
    } else {
      throw new ObjectError(`expected at most ${MAX_PARTS} open parts`);
    }
  };
  let refusal: string | undefined;
  try {
    for await (const message of socket.messages) {
      take(JSON.parse(decodeUtf8(message)) as StreamRequest); // Only the console's own page has a token.
    }
  } catch (error) {
    refusal = errorText(error); // The page connects again. Its developer tools show the reason.
  } finally {
    for (const part of parts.values()) {
      if (part.disconnect) part.disconnect();
      else part.close();
    }
    socket.close(refusal);
  }
}

function openPart(request: OpeningRequest, options: PartOptions): OpenPart {
  switch (request.kind) {
    case "table":
      return new OpenTable(request, options);
    case "object":
      return openFixedPart(request, options, followShownObject);
    case "logs":
      return openFixedPart(request, options, followLogs);
    case "keys":
      return openFixedPart(request, options, followKeys);
    case "terminal":
      return new OpenTerminal(request, options);
  }
}

/** A part whose request cannot change. Another object or range needs a new part. */
function openFixedPart<Request extends { readonly id: number }>(
  request: Request,
  options: PartOptions,
  follow: (request: Request, options: FollowOptions) => Promise<void>,
): OpenPart {
  const closing = new AbortController();
  const { signal } = closing;
  const fail = async (error: unknown): Promise<void> => {
    if (!signal.aborted)
      await options.send({ kind: "failed", id: request.id, message: errorText(error) });
  };
  follow(request, { ...options, signal, fail }).catch(fail);
  return { change: () => {}, close: () => closing.abort(new Error("closed")) };
}
