/** A single watch: its options, its progress, and the sink for its events. */
import type { KeyRange } from "../mvcc/key-range.ts";
import type { Cohort } from "./cohort.ts";
import type { EventBlock } from "./event-block.ts";
import type { WatchGroup } from "./watch-index.ts";

/** Receives the events of the watchers that belong to one stream. A sink never calls the store. */
export interface WatchSink {
  /** Whether the sink would refuse events now. */
  readonly isFull: boolean;
  /** Returns false if the sink is full. The same events are offered again later. */
  offer(watcher: Watcher, block: EventBlock): boolean;
  /** Called after one or more offers, to send the accepted events. May end watchers of this sink. */
  flush(): void;
  /** Called once, when changes that the watcher still needs have been compacted. */
  onCompacted(watcher: Watcher, compactRevision: number): void;
}

export interface WatcherOptions {
  readonly range: KeyRange;
  /** The first revision to deliver. It may lie in the future. 0 means the next revision. */
  readonly startRevision: number;
  readonly prevKv: boolean;
  readonly noPut: boolean;
  readonly noDelete: boolean;
  /**
   * Keys in the range whose changes are not delivered. If set, this is the same range for every
   * watcher.
   */
  readonly hidden?: KeyRange | undefined;
  readonly sink: WatchSink;
}

/** The options of a watcher as bits. Watchers of the same range with the same bits get the same bytes. */
export const PREV_KV = 1;
export const NO_PUT = 2;
export const NO_DELETE = 4;
const HIDES = 8;

/** A watcher's options, followed by fields that the watchable store manages. */
export class Watcher {
  readonly range: KeyRange;
  readonly startRevision: number;
  readonly variant: number;
  readonly hidden: KeyRange | undefined;
  readonly sink: WatchSink;
  /** Everything below this revision has been delivered or is not wanted. See `Cohort` for watchers in a cohort. */
  from: number;
  /** The watcher's place: in a cohort, alone, or waiting for its sink. Undefined if it has none. */
  place: Cohort | "alone" | "stalled" | undefined;
  isCancelled: boolean = false;
  /** The watcher's group in the index of its cohort, and its position in the group's list. */
  group: WatchGroup | undefined;
  slot: number = 0;

  constructor(options: WatcherOptions) {
    const { range, startRevision, prevKv, noPut, noDelete, hidden, sink } = options;
    this.range = range;
    this.startRevision = startRevision;
    this.variant =
      (prevKv ? PREV_KV : 0) |
      (noPut ? NO_PUT : 0) |
      (noDelete ? NO_DELETE : 0) |
      (hidden ? HIDES : 0);
    this.hidden = hidden;
    this.sink = sink;
    this.from = startRevision;
  }
}
