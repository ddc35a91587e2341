/** Serves the WebSocket of one page: everything that it shows and that changes by itself. */
import { decodeUtf8, errorText } from "@sagong/base";
import { ObjectError } from "@sagong/client/objects";
import type { AcceptedSocket } from "@sagong/client/streaming";
import type { OpeningRequest, StreamRequest, StreamUpdate } from "../../protocol/stream.js";
import type { ClusterAccess } from "../cluster-access.js";
import { OpenKeys } from "./open-keys.js";
import { OpenLogs } from "./open-logs.js";
import { OpenObject } from "./open-object.js";
import { OpenTable } from "./open-table.js";
import { OpenTerminal } from "./open-terminal.js";
import type { PartOptions } from "./part-options.js";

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
      return new OpenObject(request, options);
    case "logs":
      return new OpenLogs(request, options);
    case "keys":
      return new OpenKeys(request, options);
    case "terminal":
      return new OpenTerminal(request, options);
  }
}
