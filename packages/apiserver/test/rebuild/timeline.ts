/**
 * The reference for all checks: each state that the store had, with authors and times. States come
 * from plain reads at each revision. Thus they depend neither on watches nor on the recorded history.
 */
import type { KubeObject } from "@sagong/api";
import { decodeUtf8, encodeUtf8, prefixEnd } from "@sagong/base";
import type { EtcdClient } from "@sagong/kv/client";
import { ObjectCodec } from "../../src/storage/object-codec.ts";
import { CHECKED } from "./resources.ts";

export interface ObjectVersion {
  readonly revision: number;
  readonly object: KubeObject;
}

/** Objects by their key in the store. */
export type State = ReadonlyMap<string, ObjectVersion>;

export interface Change {
  readonly key: string;
  readonly revision: number;
  readonly before: ObjectVersion | undefined;
  readonly after: ObjectVersion | undefined;
}

export interface Author {
  readonly user: string;
  readonly ms: number;
  /** The only server that knows the author. Undefined once the author is in the store. */
  pendingAt: string | undefined;
}

/** A time, and the store's revision at that time. */
export interface TimeMark {
  readonly ms: number;
  readonly revision: number;
}

/** Plain data, so that a backup can have a copy. */
export interface Timeline {
  revision: number;
  readonly changes: Change[];
  readonly authors: Map<number, Author>;
  /** The first answer that contained each object version, by key and revision. */
  readonly served: Map<string, unknown>;
  /** One mark after each step. */
  readonly marks: TimeMark[];
  /** One mark for each time that the history was recorded. */
  turns: TimeMark[];
  compacted: number;
  /** The beginning of the recorded history. Undefined before the first recording. */
  since: TimeMark | undefined;
}

const CODEC = new ObjectCodec();

export function emptyTimeline(): Timeline {
  const lists = { changes: [], marks: [], turns: [], authors: new Map(), served: new Map() };
  return { ...lists, revision: 1, compacted: 0, since: undefined };
}

export async function currentRevision(store: EtcdClient): Promise<number> {
  return (await store.range({ key: encodeUtf8("/") })).header?.revision ?? 0;
}

/** Adds the revisions that the store has written since the last call, and returns their changes. */
export async function readChanges(timeline: Timeline, store: EtcdClient): Promise<Change[]> {
  const count = timeline.changes.length;
  const latest = await currentRevision(store);
  while (timeline.revision < latest) {
    const old = stateAt(timeline, timeline.revision);
    const revision = ++timeline.revision;
    const now = await readState(store, revision);
    for (const key of new Set([...old.keys(), ...now.keys()])) {
      const [before, after] = [old.get(key), now.get(key)];
      if (before?.revision !== after?.revision)
        timeline.changes.push({ key, revision, before, after });
    }
  }
  return timeline.changes.slice(count);
}

export async function readState(store: EtcdClient, revision: number): Promise<State> {
  const state = new Map<string, ObjectVersion>();
  for (const { prefix } of CHECKED) {
    const start = encodeUtf8(prefix);
    const { kvs } = await store.range({ key: start, rangeEnd: prefixEnd(start), revision });
    for (const kv of kvs) {
      const key = decodeUtf8(kv.key);
      const text = JSON.stringify(CODEC.decode(key, kv.value));
      const object = JSON.parse(text) as KubeObject; // Without undefined fields, as in an answer.
      state.set(key, { revision: kv.modRevision, object });
    }
  }
  return state;
}

export function stateAt({ changes }: Timeline, at: number): State {
  const state = new Map<string, ObjectVersion>();
  for (const { key, revision, after } of changes) {
    if (revision > at) break;
    if (after) state.set(key, after);
    else state.delete(key);
  }
  return state;
}

/** Whether the store has compacted changes that are not recorded. */
export function hasGap({ turns, compacted }: Timeline): boolean {
  return compacted > (turns.at(-1)?.revision ?? 0);
}

/** An object's history contains every change after this revision. */
export function historyStart(timeline: Timeline): number {
  return hasGap(timeline) ? timeline.compacted : (timeline.since?.revision ?? 0);
}

/** The oldest revision that is still in the store or in the recorded history. */
export function oldestReadable(timeline: Timeline): number {
  return Math.min(historyStart(timeline), timeline.compacted);
}
