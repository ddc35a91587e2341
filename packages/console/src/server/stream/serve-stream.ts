/** Serves the WebSocket of one page, which carries all its live updates. */
import { decodeUtf8, errorText } from "@sagong/base";
import { ObjectError } from "@sagong/client/objects";
import type { AcceptedSocket } from "@sagong/client/streaming";
import type { DataRequest, Pulse, StreamRequest, StreamUpdate } from "../../protocol/stream.ts";
import { findCall } from "../calls.ts";
import type { ClusterAccess } from "../cluster-access.ts";
import { describeFailure } from "../describe-failure.ts";
import type { SourceMonitor } from "../source-monitor.ts";
import { followKeys } from "./open-keys.ts";
import { followLogs } from "./open-logs.ts";
import { followShownObject } from "./open-object.ts";
import { followTable } from "./open-table.ts";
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
export async function serveStream(
  socket: AcceptedSocket,
  cluster: ClusterAccess,
  monitor: SourceMonitor,
): Promise<void> {
  const parts = new Map<number, OpenPart>();
  const send = (update: StreamUpdate | Pulse): Promise<void> => socket.send(JSON.stringify(update));
  const stopPulses = monitor.follow((outages) => void send({ kind: "pulse", outages }));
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
      const open = { cluster, send };
      parts.set(
        id,
        kind === "terminal" ? new OpenTerminal(request, open) : openData(request, open),
      );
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
    stopPulses();
    for (const part of parts.values()) {
      if (part.disconnect) part.disconnect();
      else part.close();
    }
    socket.close(refusal);
  }
}

type OpeningRequest = DataRequest & { readonly id: number; readonly at?: number | undefined };

function openData(request: OpeningRequest, { cluster, send }: PartOptions): OpenPart {
  const closing = new AbortController();
  const { signal } = closing;
  const fail = async (error: unknown): Promise<void> => {
    const { status, message } = describeFailure(error);
    const isRefusal = status < 500 && status !== 401 && status !== 429;
    if (!signal.aborted) await send({ kind: "failed", id: request.id, message, isRefusal });
  };
  const latest: FollowOptions["latest"] = { request };
  cluster
    .at(request.at)
    .then((then) => follow(request, { cluster: then, send, signal, fail, latest }))
    .catch(fail);
  return {
    change: (next) => {
      latest.request = next;
      latest.onChange?.();
    },
    close: () => closing.abort(new Error("closed")),
  };
}

async function follow(request: OpeningRequest, options: FollowOptions): Promise<void> {
  switch (request.kind) {
    case "call": {
      const call = findCall(`/call/${request.name}`);
      if (!call) throw new ObjectError(`there is no call ${request.name}`);
      const output = await call(request.input, options.cluster, options.signal);
      return options.send({ kind: "answer", id: request.id, output });
    }
    case "table":
      return followTable(request, options);
    case "object":
      return followShownObject(request, options);
    case "logs":
      return followLogs(request, options);
    case "keys":
      return followKeys(request, options);
  }
}
