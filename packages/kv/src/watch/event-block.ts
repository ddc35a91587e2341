/**
 * Encoded events, shared by all watchers that receive the same events. They form the `events` field
 * of a WatchResponse, which follows the per-watcher fields.
 */
import { EventType } from "../gen/kv.ts";
import type { Change } from "../mvcc/change.ts";
import type { MvccStore } from "../mvcc/mvcc-store.ts";
import { BYTES_PER_KEY, runAll, type Steps, type Wait } from "../mvcc/steps.ts";
import { PreviousValues } from "./previous-values.ts";

/** Field 11 of WatchResponse, a message. */
const EVENTS_TAG = (11 << 3) | 2;
/** mvccpb.Event: type = 1 (a number), kv = 2 and prev_kv = 3 (messages). */
const TYPE_TAG = 1 << 3;
const KV_TAG = (2 << 3) | 2;
const PREV_KV_TAG = (3 << 3) | 2;

const STEP_EVENTS = 250;
const STEP_BYTES = STEP_EVENTS * BYTES_PER_KEY;

/** The wire form of the pair before each change. Undefined if the key did not exist. */
type Previous = readonly (Uint8Array | undefined)[];

interface BlockOptions {
  /** The position of the block's first change. */
  readonly first: number;
  /** The revision up to which the changes are complete. */
  readonly to: number;
  readonly hasPrevious: boolean;
  /** The block ends with the revision whose previous values reach this size. */
  readonly bytesMax: number;
}

type EncodedEvents = Pick<EventBlock, "bytes" | "starts">;

export class EventBlock {
  /** The changes in order. There is at least one, and a revision is never split across blocks. */
  readonly changes: readonly Change[];
  /** The revision for the header. All wanted events up to this revision are in this block or an earlier one. */
  readonly revision: number;
  readonly bytes: Uint8Array;
  /** The start offset of each event. */
  readonly starts: readonly number[];

  constructor(
    changes: readonly Change[],
    { revision, previous = [] }: { readonly revision: number; readonly previous?: Previous },
    { bytes, starts }: EncodedEvents = runAll(encodeEvents(changes, previous)),
  ) {
    this.changes = changes;
    this.revision = revision;
    this.starts = starts;
    this.bytes = bytes;
  }

  /** The revision of the first event. */
  get firstRevision(): number {
    return (this.changes[0] as Change).revision; // There is at least one.
  }

  /** Returns the events from a revision on, or undefined if there are none. */
  from(revision: number): EventBlock | undefined {
    if (revision <= this.firstRevision) return this;
    const first = this.changes.findIndex((change) => change.revision >= revision);
    const offset = this.starts[first];
    if (offset === undefined) return undefined;
    const starts = this.starts.slice(first).map((start) => start - offset);
    const bytes = this.bytes.subarray(offset);
    return new EventBlock(this.changes.slice(first), this, { bytes, starts });
  }

  /** Splits the events into parts of at most `bytesMax` bytes. A single larger event is not split. */
  fragments(bytesMax: number): readonly Uint8Array[] {
    if (this.bytes.length <= bytesMax) return [this.bytes];
    const parts: Uint8Array[] = [];
    let begin = 0;
    for (const [i, start] of this.starts.entries()) {
      const end = this.starts[i + 1] ?? this.bytes.length;
      if (end - begin <= bytesMax || start === begin) continue;
      parts.push(this.bytes.subarray(begin, start));
      begin = start;
    }
    parts.push(this.bytes.subarray(begin));
    return parts;
  }
}

/** Encodes the next block of `changes`. It has whole revisions, and at least one. */
export function* encodeBlock(
  store: MvccStore,
  changes: readonly Change[],
  { first, to, hasPrevious, bytesMax }: BlockOptions,
): Steps<EventBlock, Wait> {
  const previous = hasPrevious ? new PreviousValues(store, changes, first) : undefined;
  if (previous) yield* previous.read(bytesMax);
  const end = previous ? first + previous.values.length : changes.length;
  const part = end - first === changes.length ? changes : changes.slice(first, end);
  const revision = (changes[end]?.revision ?? to + 1) - 1;
  return new EventBlock(part, { revision }, yield* encodeEvents(part, previous?.values ?? []));
}

function* encodeEvents(changes: readonly Change[], previous: Previous): Steps<EncodedEvents> {
  const starts: number[] = [];
  let length = 0;
  for (const change of changes) {
    const before = previous[starts.length];
    starts.push(length);
    length += fieldBytes(eventBytes(change, before));
    if (starts.length % STEP_EVENTS === 0) yield STEP_EVENTS;
  }
  const bytes = new Uint8Array(length);
  let offset = 0;
  let count = 0;
  let stepEnd = STEP_BYTES;
  for (const change of changes) {
    offset = writeEvent(bytes, offset, { change, previous: previous[count++] });
    if (offset < stepEnd) continue;
    stepEnd = offset + STEP_BYTES;
    yield STEP_EVENTS;
  }
  return { bytes, starts };
}

function eventBytes(
  { type, bytes }: Pick<Change, "type" | "bytes">,
  previous: Uint8Array | undefined,
): number {
  let length = fieldBytes(bytes.length);
  if (type === EventType.DELETE) length += 2;
  if (previous) length += fieldBytes(previous.length);
  return length;
}

/** Returns the size of a message field: one byte for the tag, the length, and `length` bytes. */
function fieldBytes(length: number): number {
  let bytes = 2 + length;
  for (let rest = length >>> 7; rest > 0; rest >>>= 7) bytes++;
  return bytes;
}

function writeEvent(
  into: Uint8Array,
  offset: number,
  event: { readonly change: Change; readonly previous: Uint8Array | undefined },
): number {
  const { previous } = event;
  const change = { type: event.change.type, bytes: event.change.bytes };
  let at = writeTagAndLength(into, offset, {
    tag: EVENTS_TAG,
    length: eventBytes(change, previous),
  });
  if (change.type === EventType.DELETE) {
    into[at++] = TYPE_TAG;
    into[at++] = EventType.DELETE;
  }
  at = writeField(into, at, { tag: KV_TAG, bytes: change.bytes });
  return previous ? writeField(into, at, { tag: PREV_KV_TAG, bytes: previous }) : at;
}

function writeField(
  into: Uint8Array,
  offset: number,
  { tag, bytes }: { readonly tag: number; readonly bytes: Uint8Array },
): number {
  const at = writeTagAndLength(into, offset, { tag, length: bytes.length });
  into.set(bytes, at);
  return at + bytes.length;
}

function writeTagAndLength(
  into: Uint8Array,
  offset: number,
  { tag, length }: { readonly tag: number; readonly length: number },
): number {
  let at = offset;
  into[at++] = tag;
  let rest = length;
  while (rest > 0x7f) {
    into[at++] = (rest & 0x7f) | 0x80;
    rest >>>= 7;
  }
  into[at++] = rest;
  return at;
}
