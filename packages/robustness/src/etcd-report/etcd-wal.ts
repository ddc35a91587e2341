/**
 * Writes the requests of our log as a file of etcd's write-ahead log, for etcd's validator. Our
 * entries hold many requests and etcd's hold one, so the entries get new indexes, and no terms.
 */
import { concatBytes, crc32c } from "@sagong/base";
import {
  AlarmAction,
  AlarmType,
  CompactionRequest,
  DeleteRangeRequest,
  PutRequest,
  TxnRequest,
} from "@sagong/kv/testing";
import { Writer } from "@sagong/rpc/message";
import type { LoggedRequest } from "./committed-log.ts";

const ENTRY_RECORD = 2;
const SNAPSHOT_RECORD = 5;
const WORD_BYTES = 8;

export function encodeEtcdWal(requests: Iterable<LoggedRequest>): Uint8Array {
  // A `walpb.Record` has a type, the checksum of all data so far, and its data.
  const frames = [frame(encodeFields({ 1: SNAPSHOT_RECORD }))];
  let crc = 0;
  for (const request of omitRefusedByAlarm(requests)) {
    const data = encodeRequest(request);
    if (!data) continue;
    // A `raftpb.Entry` with its index and data.
    const entry = encodeFields({ 3: frames.length, 4: data });
    crc = crc32c(entry, crc);
    frames.push(frame(encodeFields({ 1: ENTRY_RECORD, 2: crc, 3: entry })));
  }
  return concatBytes(frames);
}

/** The model has no alarms, and would apply the puts that NOSPACE refuses. */
function* omitRefusedByAlarm(requests: Iterable<LoggedRequest>): Generator<LoggedRequest> {
  const fullMembers = new Set<bigint>();
  for (const request of requests) {
    if (request.kind === "alarm" && request.value.alarm === AlarmType.NOSPACE) {
      const { action, memberId } = request.value;
      if (action === AlarmAction.ACTIVATE) fullMembers.add(memberId);
      if (action === AlarmAction.DEACTIVATE) fullMembers.delete(memberId);
    }
    if (fullMembers.size === 0 || !hasPut(request)) yield request;
  }
}

function hasPut({ kind, value }: LoggedRequest): boolean {
  if (kind !== "txn") return kind === "put";
  return [...value.success, ...value.failure].some(({ request }) => request?.kind === "requestPut");
}

/** Encodes an `InternalRaftRequest`. Returns undefined for the members' own requests. */
function encodeRequest({ kind, value }: LoggedRequest): Uint8Array | undefined {
  if (kind === "put") return encodeFields({ 4: PutRequest.encode(value) });
  if (kind === "deleteRange") return encodeFields({ 5: DeleteRangeRequest.encode(value) });
  if (kind === "txn") return encodeFields({ 6: TxnRequest.encode(value) });
  if (kind === "compact") return encodeFields({ 7: CompactionRequest.encode(value) });
  if (kind === "memberAttributes" || kind === "alarm" || kind === "damage") return undefined;
  throw new Error(
    `Cannot export the log: it has a ${kind} request, expected only requests on keys`,
  );
}

/** Encodes a protobuf message from its values by field number. */
function encodeFields(fields: Readonly<Record<number, number | Uint8Array>>): Uint8Array {
  const writer = new Writer();
  for (const [field, value] of Object.entries(fields)) {
    writer.uint32((Number(field) << 3) | (typeof value === "number" ? 0 : 2));
    if (typeof value === "number") writer.uint64(value);
    else writer.bytes(value);
  }
  return writer.finish();
}

/** Pads a record to whole words. The first word has its length, and the padding in the top byte. */
function frame(record: Uint8Array): Uint8Array {
  const paddingBytes = -record.length & (WORD_BYTES - 1);
  const bytes = new Uint8Array(WORD_BYTES + record.length + paddingBytes);
  new DataView(bytes.buffer).setUint32(0, record.length, true);
  if (paddingBytes > 0) bytes[WORD_BYTES - 1] = 0x80 | paddingBytes;
  bytes.set(record, WORD_BYTES);
  return bytes;
}
