/**
 * Joins the fragments of a watch response by revision. If the events of a revision continue in the
 * next response, they are held back until the revision is complete. So a watch on all keys needs
 * only the memory of one fragment and one transaction. A client that resumes after a revision is
 * sure to have all events of that revision.
 */
import type { Event } from "../gen/kv.ts";
import type { WatchResponse } from "../gen/rpc.ts";

export class FragmentAssembler {
  /** Events of the last revision, which may be incomplete. */
  #held: readonly Event[] = [];

  /** Returns all events of the revisions that are complete now. */
  take({ events, fragment }: Pick<WatchResponse, "events" | "fragment">): readonly Event[] {
    const all = this.#held.length === 0 ? events : [...this.#held, ...events];
    const last = all.at(-1)?.kv?.modRevision;
    const isOfLast = (event: Event): boolean => event.kv?.modRevision === last;
    const whole = fragment ? all.findIndex(isOfLast) : all.length;
    this.#held = all.slice(whole);
    return whole === all.length ? all : all.slice(0, whole);
  }
}
