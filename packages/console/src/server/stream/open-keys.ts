/** Sends a page the changes to the key range that it follows. */
import { sleep } from "@sagong/base";
import { CompactedError, type Event, EventType } from "@sagong/kv/client";
import type { KeyEvent } from "../../protocol/store.ts";
import type { Requests } from "../../protocol/stream.ts";
import { keyText } from "../../store/key-text.ts";
import { rangeBytes } from "../store/list-keys.ts";
import type { Part } from "./part.ts";

/** Minimum time between two updates. */
const PAUSE_MS = 200;
/** Maximum number of changes in one update. Pages show the latest. */
const MAX_EVENTS = 100;

export async function followKeys(
  { range, after }: Requests["keys"],
  part: Part<"keys">,
): Promise<void> {
  const { cluster, send, signal } = part;
  const bytes = rangeBytes(range);
  const { header } = await cluster.store.request((client) =>
    client.range({ key: bytes.key, countOnly: true }, { signal }),
  );
  // A restored store may be behind the page.
  let revision = Math.min(after ?? Infinity, header?.revision ?? 0);
  await send({ events: [], omitted: 0, revision });
  /** Changes that wait for the next update. */
  const waiting: KeyEvent[] = [];
  let omitted = 0;
  let isSending = false;
  const sendWaiting = async (): Promise<void> => {
    isSending = true;
    while (waiting.length > 0 && !signal.aborted) {
      await sleep(cluster.clock, PAUSE_MS, signal);
      const update = { events: waiting.splice(0), omitted, revision };
      omitted = 0;
      await send(update);
    }
    isSending = false;
  };
  const watch = cluster.store.client.watch({ ...bytes, startRevision: revision + 1, signal });
  try {
    for await (const batch of watch) {
      for (const event of batch.events) waiting.push(keyEvent(event));
      omitted += waiting.splice(0, waiting.length - MAX_EVENTS).length;
      revision = batch.revision;
      if (!isSending) void sendWaiting();
    }
  } catch (error) {
    if (!(error instanceof CompactedError)) throw error;
    await send({ events: [], omitted: 0, revision, hasGap: true });
    await followKeys({ range }, part);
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
