/** Sends a page all future changes to the key range that it follows. */
import { sleep } from "@sagong/base";
import { type Event, EventType } from "@sagong/kv/client";
import type { KeyEvent, KeyRange } from "../../protocol/store.ts";
import { keyText } from "../../store/key-text.ts";
import { rangeBytes } from "../store/list-keys.ts";
import type { FollowOptions } from "./part-options.ts";

/** Minimum time between two updates. */
const PAUSE_MS = 200;
/** Maximum number of changes in one update. Pages show the latest. */
const MAX_EVENTS = 100;

export async function followKeys(
  { id, range }: { readonly id: number; readonly range: KeyRange },
  { cluster, send, signal }: FollowOptions,
): Promise<void> {
  /** Changes that wait for the next update. */
  const waiting: KeyEvent[] = [];
  let omitted = 0;
  let isSending = false;
  const sendWaiting = async (): Promise<void> => {
    isSending = true;
    while (waiting.length > 0 && !signal.aborted) {
      await sleep(cluster.clock, PAUSE_MS, signal);
      const update = { events: waiting.splice(0), omitted };
      omitted = 0;
      await send({ kind: "keys", id, ...update });
    }
    isSending = false;
  };
  for await (const { events } of cluster.store.client.watch({ ...rangeBytes(range), signal })) {
    for (const event of events) waiting.push(keyEvent(event));
    omitted += waiting.splice(0, waiting.length - MAX_EVENTS).length;
    if (!isSending) void sendWaiting();
  }
}

function keyEvent({ type, kv }: Event): KeyEvent {
  const { key, modRevision = 0, version = 0, value } = kv ?? {};
  return {
    revision: modRevision,
    key: key ? keyText(key) : "",
    what: type === EventType.DELETE ? "deleted" : version === 1 ? "created" : "changed",
    sizeBytes: value?.length ?? 0,
  };
}
