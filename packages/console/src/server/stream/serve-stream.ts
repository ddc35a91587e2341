/** Serves the WebSocket of one page, which carries all its data. */
import { EventEmitter, on } from "node:events";
import { decodeUtf8, errorText } from "@sagong/base";
import { ObjectError } from "@sagong/client/objects";
import type { AcceptedSocket } from "@sagong/client/streaming";
import type { PartKind, Requests, StreamRequest, StreamUpdate } from "../../protocol/stream.ts";
import { findCall } from "../calls.ts";
import type { ClusterAccess } from "../cluster-access.ts";
import { describeFailure } from "../describe-failure.ts";
import { followKeys } from "./open-keys.ts";
import { followLogs } from "./open-logs.ts";
import { followShownObject } from "./open-object.ts";
import { followTable } from "./open-table.ts";
import { followTerminal } from "./open-terminal.ts";
import { DISCONNECTED, type Part } from "./part.ts";

type Follow<K extends PartKind> = (request: Requests[K], part: Part<K>) => Promise<void>;

const FOLLOW: { readonly [K in PartKind]: Follow<K> } = {
  call: async ({ name, input }, { cluster, signal, send }) =>
    send(await findCall(`/call/${name}`)?.(input, cluster, signal)),
  table: followTable,
  object: followShownObject,
  logs: followLogs,
  keys: followKeys,
  terminal: followTerminal,
};

/** Maximum number of parts of one page. A page has a few. */
const MAX_PARTS = 100;

/** Resolves when the page disconnects. */
export async function serveStream(socket: AcceptedSocket, present: ClusterAccess): Promise<void> {
  const parts = new Map<number, AbortController>();
  const inbox = new EventEmitter().setMaxListeners(MAX_PARTS);
  const tell = (update: StreamUpdate): Promise<void> => socket.send(JSON.stringify(update));
  const stopPulses = present.monitor.follow((outages) => void tell({ kind: "pulse", outages }));
  const take = (asked: StreamRequest): void => {
    const { id } = asked;
    if (asked.kind === "message") return void inbox.emit(String(id), asked.message);
    parts.get(id)?.abort(new Error("closed"));
    parts.delete(id);
    if (asked.kind === "close") return;
    if (parts.size >= MAX_PARTS) throw new ObjectError(`expected at most ${MAX_PARTS} open parts`);
    const { signal } = parts.getOrInsert(id, new AbortController());
    const send = (update: unknown): Promise<void> => tell({ kind: "update", id, update });
    const fail = async (error: unknown): Promise<void> => {
      const { status, message: reason } = describeFailure(error);
      const isRefusal = status < 500 && status !== 401 && status !== 429;
      if (!signal.aborted) await tell({ kind: isRefusal ? "refused" : "failed", id, reason });
    };
    // Only the console's own page has a token, so its requests and messages fit their kind.
    const follow = FOLLOW[asked.kind] as (request: object, part: object) => Promise<void>;
    const messages = on(inbox, String(id), { signal });
    present
      .at(asked.at)
      .then((cluster) => follow(asked.request, { cluster, signal, messages, send, fail }))
      .catch(fail);
  };
  let refusal: string | undefined;
  try {
    for await (const text of socket.messages) take(JSON.parse(decodeUtf8(text)) as StreamRequest);
  } catch (error) {
    refusal = errorText(error); // The page connects again. Its developer tools show the reason.
  } finally {
    stopPulses();
    for (const part of parts.values()) part.abort(DISCONNECTED);
    socket.close(refusal);
  }
}
