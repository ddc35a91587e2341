import { type Held, HeldQueuePosition } from "./queue-place.ts";

/** A held lock. Release it with `unlock()`, or use `await using lock = await store.lock("report")`. */
export interface Lock extends Held {
  /** Releases the lock. The next program in the queue gets it. */
  unlock(): Promise<void>;
}

export class HeldLock extends HeldQueuePosition implements Lock {
  unlock(): Promise<void> {
    return this.release();
  }
}
