/**
 * Serves a watch: events from the registry as lines of JSON or frames of protobuf. A client that
 * does not read delays only its own watch, and is disconnected after a while.
 */
import { ApiError, invalidOptions, isApiError, parseQueryBoolean } from "@sagong/api";
import { FieldErrors } from "@sagong/api/validation";
import { errorText } from "@sagong/base";
import type { WatchQuery } from "../registry/watch-objects.ts";
import type { StreamMedia } from "./media/media.ts";
import { parseIntegerParameter, parseListOptions, type ResourceCall } from "./resource-request.ts";
import { createObjectEncoder, streamMediaOf, encodeValue } from "./send-response.ts";
import { ResponseWriter, type WatchEventWriter } from "./watch-event-writer.ts";
import { isWebSocketRequest, openSocketWriter } from "./watch-websocket.ts";

/**
 * Errors about the requested version. They are sent as a watch event, even before any other event.
 * client-go's RetryWatcher ends after such an event, but would repeat a refused request forever.
 */
const TOLD_AS_EVENTS = ["Expired", "Timeout"] as const;
/** A client that reads nothing for this long is disconnected, just as when its watch ends. */
const MAX_STALL_MS = 60_000;

export async function handleWatch(call: ResourceCall): Promise<void> {
  const parameters = call.url.searchParams;
  const abort = new AbortController();
  const stop = (): void => abort.abort(new Error("the watch ended"));
  if (call.signal.aborted) stop();
  call.signal.addEventListener("abort", stop);
  const query: WatchQuery = {
    ...parseListOptions(call),
    sendInitialEvents: parameters.has("sendInitialEvents")
      ? parseQueryBoolean(parameters.get("sendInitialEvents"))
      : undefined,
    allowWatchBookmarks: parseQueryBoolean(parameters.get("allowWatchBookmarks")),
    timeoutSeconds: parseIntegerParameter(call.url, "timeoutSeconds") || undefined,
    signal: abort.signal,
  };
  checkWatchOptions(parameters.get("resourceVersionMatch") ?? "", query);
  const media = streamMediaOf(call);
  const form = createObjectEncoder(call, media, true);
  const batches = call.server.registry.watch(call.resource, query);
  const writer = await openEventWriter(call, { query, media });
  try {
    let next = batches.next();
    // The client must learn that its watch has begun even if there is no event.
    if ((await Promise.race([next, waitForImmediate()])) === undefined) writer.begin();
    call.onResponseStart?.(200);
    for (let result = await next; !result.done; result = await next) {
      const events = writer.sendsMessages
        ? result.value.map((event) => form.event(event, media))
        : form.events(result.value, media);
      for (const event of events) {
        const written = writer.add(event);
        if (written) await written;
      }
      await writer.flush();
      await call.server.watchPause.wait();
      next = batches.next();
    }
  } catch (error) {
    if (!writer.hasBegun && !isApiError(error, ...TOLD_AS_EVENTS)) throw error;
    const known = isApiError(error) ? error : new ApiError("InternalError", errorText(error));
    await writer.add(media.event("ERROR", encodeValue(media, known.toStatus())));
    await writer.flush();
  } finally {
    call.signal.removeEventListener("abort", stop);
    stop();
    await batches.return(undefined);
    if (writer.hasBegun) writer.end();
  }
  if (writer.hasBegun) return;
  writer.begin();
  writer.end();
}

function openEventWriter(
  { request, response, server: { clock } }: ResourceCall,
  { query, media }: { readonly query: WatchQuery; readonly media: StreamMedia },
): WatchEventWriter | Promise<WatchEventWriter> {
  const { signal, timeoutSeconds = Infinity } = query;
  // Use the watch's timeout if it is shorter, because the registry cannot detect a stalled client.
  const stallMs = Math.min(MAX_STALL_MS, timeoutSeconds * 1_000);
  if (!isWebSocketRequest(request))
    return new ResponseWriter({ response, media, signal, clock, stallMs });
  const isText = media.bodyName === "json";
  return openSocketWriter({ request, response, clock, isText, stallMs });
}

/** Validates the ListOptions of a watch like apimachinery. Throws `ApiError` Invalid. */
function checkWatchOptions(match: string, { sendInitialEvents }: WatchQuery): void {
  const errors = new FieldErrors();
  const forbidden = (why: string): void => errors.forbidden("resourceVersionMatch", why);
  if (sendInitialEvents !== undefined && match !== "NotOlderThan")
    forbidden("sendInitialEvents requires setting resourceVersionMatch to NotOlderThan");
  if (match !== "" && sendInitialEvents === undefined)
    forbidden("resourceVersionMatch is forbidden for watch unless sendInitialEvents is provided");
  if (match !== "" && match !== "NotOlderThan")
    errors.notSupported("resourceVersionMatch", match, ["NotOlderThan"]);
  if (errors.causes.length > 0) throw invalidOptions("ListOptions", errors.causes);
}

/** Resolves after all events that are ready now have been delivered. */
function waitForImmediate(): Promise<undefined> {
  return new Promise((resolve) => setImmediate(() => resolve(undefined)));
}
