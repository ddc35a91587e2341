/**
 * etcd 3.7's RangeStream: the answer of a range in several messages, all at one revision. Only the
 * last message has the header, `more` and `count`. It also has the last keys.
 *
 * The next message is read when the client has room for it. No revision is pinned in between, so a
 * slow client does not hold up a compaction. Its stream then fails with "compacted", as in etcd.
 */
import { RpcError, StatusCode } from "@sagong/rpc";
import { EncodedMessage, Writer } from "@sagong/rpc/message";
import { PairWriter } from "../apply/pair-writer.ts";
import { isFiltered } from "../apply/range.ts";
import { RangeCursor, type ReadableState, TAG_KVS } from "../apply/range-cursor.ts";
import { validateRange } from "../apply/validate-request.ts";
import { StoreError } from "../errors/store-error.ts";
import { take } from "../fairness/large-answer.ts";
import type { Ticket } from "../fairness/ticket.ts";
import { type RangeRequest, RangeResponse, SortOrder, SortTarget } from "../gen/rpc.ts";
import type { KeyRange } from "../mvcc/key-range.ts";
import type { StepDriver } from "../state/step-driver.ts";
import { finishRange } from "./large-range.ts";
import type { HeaderFactory } from "./response-headers.ts";

interface RangeStreamParts extends ReadableState {
  readonly driver: StepDriver;
  readonly header: HeaderFactory;
}

interface StreamedRead {
  readonly request: RangeRequest;
  readonly hidden: KeyRange | undefined;
  readonly ticket: Ticket;
  /** Throws if the caller may not read the keys at this revision. Called before each message. */
  readonly checkAccess: (revision: number) => void;
}

/** A message ends with the cursor's step that reaches this size. */
const MESSAGE_BYTES = 1024 * 1024;
/** The tag of field 1 (`range_response`) of RangeStreamResponse. */
const TAG_RANGE_RESPONSE = (1 << 3) | 2;
/** Room for a tag and a length. */
const PREFIX_BYTES = 16;

/** Throws for the requests that etcd refuses, with its texts. */
export function validateRangeStream(request: RangeRequest): void {
  validateRange(request);
  const { sortOrder, sortTarget } = request;
  const isByKey = sortTarget === SortTarget.KEY && sortOrder === SortOrder.ASCEND;
  if (sortOrder !== SortOrder.NONE && !isByKey) {
    throw new RpcError(StatusCode.unimplemented, "RangeStream does not support custom sort orders");
  }
  if (isFiltered(request)) {
    throw new RpcError(StatusCode.unimplemented, "RangeStream does not support revision filters");
  }
}

/** Yields encoded RangeStreamResponses. */
export async function* streamRange(
  parts: RangeStreamParts,
  read: StreamedRead,
): AsyncGenerator<EncodedMessage> {
  const { ticket } = read;
  const { rangeStreams } = ticket.connection;
  await take(ticket, rangeStreams, 1);
  try {
    for await (const message of readMessages(parts, read)) {
      ticket.charge(message);
      yield message;
    }
  } finally {
    rangeStreams.release(1);
  }
}

async function* readMessages(
  parts: RangeStreamParts,
  { request, hidden, ticket, checkAccess }: StreamedRead,
): AsyncGenerator<EncodedMessage> {
  const { store, driver } = parts;
  const signal = ticket.caller?.signal;
  while (!store.phase.canRead) await store.phase.whenReadable(() => {});
  checkAccess(request.revision);
  const header = parts.header();
  const upTo = { main: store.readRevision(request.revision), sub: Infinity };
  store.operations.ranges++;
  const writer = new PairWriter();
  const cursor = new RangeCursor(parts, { request, upTo, hidden }, { writer, tag: TAG_KVS });
  let isDone = false;
  const readUpTo = async (endBytes: number): Promise<void> => {
    if (isDone || writer.byteLength >= endBytes) return;
    if (upTo.main < store.compactRevision) throw new StoreError("compacted");
    cursor.pin();
    isDone = await finishRange(cursor, driver, { ticket, signal, bytesMax: Infinity, endBytes });
  };
  for (let takenBytes = 0; ;) {
    await readUpTo(takenBytes + MESSAGE_BYTES);
    const pairs = writer.takeParts();
    takenBytes = writer.byteLength;
    // Only a further pair shows that this message is not the last one.
    await readUpTo(takenBytes + 1);
    if (writer.byteLength === takenBytes) {
      const totals = RangeResponse.encode({ header, kvs: [], ...cursor.totals });
      yield wrapResponse([totals, ...pairs]);
      return;
    }
    yield wrapResponse(pairs);
    await store.phase.whenReadable(() => checkAccess(upTo.main));
  }
}

/** `fields` are the encoded fields of a RangeResponse. */
function wrapResponse(fields: readonly Uint8Array[]): EncodedMessage {
  const prefix = new Writer(PREFIX_BYTES);
  prefix.uint32(TAG_RANGE_RESPONSE);
  prefix.uint32(fields.reduce((bytes, { length }) => bytes + length, 0));
  return new EncodedMessage([prefix.finish(), ...fields]);
}
