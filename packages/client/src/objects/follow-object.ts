/** Watches objects, for commands that wait or keep something up to date (wait, delete, logs). */
import { isApiError, type ObjectKey, type Resource, type Stored } from "@sagong/api";
import { delay } from "@sagong/base";
import type { ListCall } from "./api-calls.ts";
import type { ObjectSession } from "./object-session.ts";

/** Pause between two watches, in case the server ends them immediately. */
const PAUSE_MS = 200;

type Watcher = Pick<ObjectSession, "calls" | "clock">;

/**
 * Yields the object now and after every change. Yields undefined if the object does not exist.
 * Never ends by itself. Rejects when `signal` is aborted, or if the object cannot be read.
 */
export async function* followObject(
  session: Watcher,
  resource: Resource,
  { signal, namespace, name }: ObjectKey & { readonly signal: AbortSignal },
): AsyncGenerator<Stored | undefined> {
  const one = { namespace, fieldSelector: `metadata.name=${name}`, signal };
  for await (const found of followObjects(session, resource, one))
    yield found.values().next().value;
}

/**
 * Yields the selected objects by namespace and name, and again after every change. The map is
 * updated in place. Never ends by itself: after an interruption or an outdated version, it starts
 * again with the current state. Rejects when `signal` is aborted, or if the objects cannot be read.
 */
export async function* followObjects(
  { calls, clock }: Watcher,
  resource: Resource,
  selection: ListCall & { readonly signal: AbortSignal },
): AsyncGenerator<ReadonlyMap<string, Stored>> {
  const { signal } = selection;
  const keyOf = ({ metadata }: Stored): string => `${metadata.namespace ?? ""}/${metadata.name}`;
  for (;;) {
    const { items, metadata } = await calls.list(resource, selection);
    const found = new Map(items.map((object) => [keyOf(object), object]));
    yield found;
    try {
      const { resourceVersion } = metadata;
      for await (const event of calls.watch(resource, { ...selection, resourceVersion })) {
        if (event.type === "BOOKMARK") continue;
        if (event.type === "DELETED") found.delete(keyOf(event.object));
        else found.set(keyOf(event.object), event.object);
        yield found;
      }
    } catch (error) {
      signal.throwIfAborted();
      if (isApiError(error) && !isApiError(error, "Expired", "Gone")) throw error;
    }
    await delay(clock, PAUSE_MS, signal);
  }
}
