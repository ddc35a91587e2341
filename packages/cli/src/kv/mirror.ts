/**
 * Implements `make-mirror`: copies a store's keys to another store, and then copies every change.
 * Changes from one transaction are written in one transaction, up to the target's operation limit.
 */
import { concatBytes, encodeUtf8 } from "@sagong/base";
import {
  DeleteRangeRequest,
  type Event,
  EventType,
  PutRequest,
  type RequestOp,
  type EtcdClient,
} from "@sagong/kv/client";
import { prefixRange } from "./requests/key-range.ts";

export interface MirrorSpec {
  readonly prefix: string;
  /** Replaces `prefix` in the target store. */
  readonly toPrefix: string;
  /** First revision to copy. With 0, all current keys are copied, and then every later change. */
  readonly fromRevision: number;
  readonly operationsMax: number;
  readonly signal: AbortSignal;
  /** Called with the number of written or deleted keys. */
  readonly onCopied: (count: number) => void;
}

/** A key followed by a zero byte is the next possible key. */
const ZERO_BYTE = new Uint8Array(1);
const PAGE_KEYS = 1000;
/** Maximum number of parallel puts while the existing keys are copied. */
const CONCURRENT_PUTS = 32;

/** Runs until aborted. Rejects if a store refuses a call, or if the wanted changes are compacted. */
export async function mirror(
  source: EtcdClient,
  target: EtcdClient,
  spec: MirrorSpec,
): Promise<void> {
  const { signal, fromRevision, onCopied } = spec;
  const startRevision =
    fromRevision > 0 ? fromRevision : (await copyKeys(source, target, spec)) + 1;
  const keys = prefixRange(encodeUtf8(spec.prefix));
  for await (const { events } of source.watch({ ...keys, startRevision, signal })) {
    for (const group of groupIntoTransactions(events, spec.operationsMax)) {
      const success = group.map((event) => toRequestOp(event, spec));
      await target.txn({ success }, { signal });
      onCopied(group.length);
    }
  }
}

/** Copies the existing keys, and resolves with their revision. */
async function copyKeys(source: EtcdClient, target: EtcdClient, spec: MirrorSpec): Promise<number> {
  const { signal, onCopied } = spec;
  const { key: first, rangeEnd } = prefixRange(encodeUtf8(spec.prefix));
  let revision = 0;
  for (let key = first; ;) {
    const page = await source.range({ key, rangeEnd, revision, limit: PAGE_KEYS }, { signal });
    revision ||= page.header?.revision ?? 0;
    for (let at = 0; at < page.kvs.length; at += CONCURRENT_PUTS) {
      const puts = page.kvs
        .slice(at, at + CONCURRENT_PUTS)
        .map((kv) => target.put({ key: replacePrefix(kv.key, spec), value: kv.value }, { signal }));
      await Promise.all(puts);
      onCopied(puts.length);
    }
    const last = page.kvs.at(-1);
    if (!page.more || !last) return revision;
    key = concatBytes([last.key, ZERO_BYTE]);
  }
}

/** Groups events by revision, with at most `operationsMax` events per group. */
function groupIntoTransactions(
  events: readonly Event[],
  operationsMax: number,
): readonly (readonly Event[])[] {
  const groups: Event[][] = [];
  for (const event of events) {
    const group = groups.at(-1);
    const isSame = group?.[0]?.kv?.modRevision === event.kv?.modRevision;
    if (group && isSame && group.length < operationsMax) group.push(event);
    else groups.push([event]);
  }
  return groups;
}

function toRequestOp({ type, kv }: Event, spec: MirrorSpec): RequestOp {
  const key = replacePrefix(kv?.key ?? new Uint8Array(0), spec);
  if (type === EventType.DELETE) {
    return { request: { kind: "requestDeleteRange", value: DeleteRangeRequest.create({ key }) } };
  }
  const value = PutRequest.create({ key, ...(kv ? { value: kv.value } : {}) });
  return { request: { kind: "requestPut", value } };
}

function replacePrefix(key: Uint8Array, { prefix, toPrefix }: MirrorSpec): Uint8Array {
  return concatBytes([encodeUtf8(toPrefix), key.subarray(encodeUtf8(prefix).length)]);
}
