/**
 * Converts peer messages between the core's union type and the protocol's single message type.
 * Fields are assigned one by one on objects of the same shape. Spreading the common fields instead
 * doubled the time needed per message.
 */
import { unreachable } from "@sagong/base";
import { EncodedMessage } from "@sagong/rpc";
import type { Announcement, Message } from "../core/message.ts";
import { type LogEntry, MessageBatch, PeerMessage, PeerMessageKind } from "../gen/raft.ts";
import { checkTermOrIndex, entryFromMessage, entryToMessage } from "../storage/record-codec.ts";
import { hasLargeEntry, isLarge, pushEntry, pushField } from "../storage/record-parts.ts";

type Kinds = typeof PeerMessageKind;
type Mutable<T> = { -readonly [Name in keyof T]: T[Name] };

const NO_ENTRIES: readonly LogEntry[] = [];
const NO_DATA: readonly Uint8Array[] = [];

function createWireMessage(kind: number, { from, to, term }: Message): Mutable<PeerMessage> {
  return {
    kind,
    from,
    to,
    term,
    index: 0,
    logTerm: 0,
    commit: 0,
    entries: NO_ENTRIES,
    rejected: false,
    hintIndex: 0,
    hintTerm: 0,
    context: 0,
    transfer: false,
    data: NO_DATA,
    idle: false,
    resigns: false,
    stalled: false,
    token: 0,
    announced: 0,
    bound: false,
  };
}

const BATCH_MESSAGES_TAG = (2 << 3) | 2;
const MESSAGE_ENTRIES_TAG = (8 << 3) | 2;
const MESSAGE_DATA_TAG = (14 << 3) | 2;

/** Encodes the messages as one batch. Large batches of proposals are not copied: every peer gets the same bytes. */
export function encodeMessages(messages: readonly Message[]): EncodedMessage {
  const wires = messages.map(messageToWire);
  return new EncodedMessage(
    wires.some(hasLargeParts) ? encodeBatchParts(wires) : [encodeBatch(wires)],
  );
}

function hasLargeParts({ entries, data }: PeerMessage): boolean {
  return hasLargeEntry(entries) || data.some(isLarge);
}

function encodeBatch(messages: readonly PeerMessage[]): Uint8Array {
  return MessageBatch.encode(MessageBatch.create({ messages }));
}

/** Encodes a batch in parts. Concatenated parts form one batch, because protobuf encodes repeated fields this way. */
function encodeBatchParts(wires: readonly Mutable<PeerMessage>[]): readonly Uint8Array[] {
  const parts: Uint8Array[] = [];
  let small: PeerMessage[] = [];
  for (const wire of wires) {
    if (!hasLargeParts(wire)) {
      small.push(wire);
      continue;
    }
    if (small.length > 0) parts.push(encodeBatch(small));
    small = [];
    const { entries, data } = wire;
    wire.entries = NO_ENTRIES;
    wire.data = NO_DATA;
    const fields = [PeerMessage.encode(wire)];
    for (const entry of entries) pushEntry(fields, MESSAGE_ENTRIES_TAG, entry);
    for (const batch of data) pushField(fields, MESSAGE_DATA_TAG, [batch]);
    pushField(parts, BATCH_MESSAGES_TAG, fields);
  }
  if (small.length > 0) parts.push(encodeBatch(small));
  return parts;
}

/** Decodes a whole batch, for code that inspects the traffic between members. */
export function decodeMessages(batch: Uint8Array): Message[] {
  return MessageBatch.decode(batch).messages.map(messageFromWire);
}

function messageToWire(message: Message): Mutable<PeerMessage> {
  const wire = createWireMessage(kindOf(message), message);
  switch (message.kind) {
    case "append":
      wire.index = message.prevIndex;
      wire.logTerm = message.prevTerm;
      wire.commit = message.commit;
      wire.entries = message.entries.map(entryToMessage);
      return wire;
    case "append-response":
      wire.index = message.index;
      wire.rejected = message.rejected;
      wire.hintIndex = message.hintIndex;
      wire.hintTerm = message.hintTerm;
      return wire;
    case "commit":
      wire.index = message.index;
      wire.logTerm = message.logTerm;
      wire.commit = message.commit;
      return addAnnouncement(wire, message.announcement);
    case "heartbeat":
      wire.commit = message.commit;
      wire.context = message.round;
      wire.resigns = message.resigns === true;
      return wire;
    case "heartbeat-response":
      wire.context = message.round;
      wire.idle = message.idle;
      wire.stalled = message.stalled === true;
      return wire;
    case "vote":
    case "pre-vote":
      wire.index = message.lastIndex;
      wire.logTerm = message.lastTerm;
      wire.transfer = message.transfer;
      wire.commit = message.commit;
      wire.hintTerm = message.commitTerm;
      wire.context = message.runId ?? 0;
      return wire;
    case "vote-response":
    case "pre-vote-response":
      wire.rejected = !message.granted;
      wire.context = message.runId ?? 0;
      return wire;
    case "propose":
      wire.data = message.data;
      wire.bound = !message.isUnbound;
      wire.token = message.token ?? 0;
      return wire;
    case "read-index":
      wire.context = message.context;
      wire.token = message.token ?? 0;
      return wire;
    case "read-index-response":
      wire.context = message.context;
      wire.index = message.index;
      return addAnnouncement(wire, message.announcement);
    case "timeout-now":
      return wire;
    case "snapshot":
      throw new TypeError("A snapshot message is for the sender's own node, not for the wire");
    default:
      return unreachable(message, "message");
  }
}

function addAnnouncement(
  wire: Mutable<PeerMessage>,
  announcement: Announcement | undefined,
): Mutable<PeerMessage> {
  wire.announced = announcement?.index ?? 0;
  wire.token = announcement?.token ?? 0;
  return wire;
}

function kindOf({ kind }: Message): number {
  switch (kind) {
    case "append":
      return PeerMessageKind.APPEND;
    case "append-response":
      return PeerMessageKind.APPEND_RESPONSE;
    case "commit":
      return PeerMessageKind.COMMIT;
    case "heartbeat":
      return PeerMessageKind.HEARTBEAT;
    case "heartbeat-response":
      return PeerMessageKind.HEARTBEAT_RESPONSE;
    case "vote":
      return PeerMessageKind.VOTE;
    case "pre-vote":
      return PeerMessageKind.PRE_VOTE;
    case "vote-response":
      return PeerMessageKind.VOTE_RESPONSE;
    case "pre-vote-response":
      return PeerMessageKind.PRE_VOTE_RESPONSE;
    case "propose":
      return PeerMessageKind.PROPOSE;
    case "read-index":
      return PeerMessageKind.READ_INDEX;
    case "read-index-response":
      return PeerMessageKind.READ_INDEX_RESPONSE;
    case "timeout-now":
      return PeerMessageKind.TIMEOUT_NOW;
    case "snapshot":
      return PeerMessageKind.UNKNOWN;
    default:
      return unreachable(kind, "message kind");
  }
}

/** Throws `RangeError` if a counter is not a safe integer, the kind is unknown, or a vote has no run id. */
export function messageFromWire(wire: PeerMessage): Message {
  const { from, to } = wire;
  const term = checkTermOrIndex(wire.term, "term");
  const index = checkTermOrIndex(wire.index, "index");
  const logTerm = checkTermOrIndex(wire.logTerm, "log term");
  const commit = checkTermOrIndex(wire.commit, "commit index");
  const context = checkTermOrIndex(wire.context, "context");
  const token = checkTermOrIndex(wire.token, "token") || undefined;
  const announcement = readAnnouncement(wire);
  switch (
    wire.kind as Kinds[keyof Kinds] // Any other value reaches the default case.
  ) {
    case PeerMessageKind.APPEND: {
      const entries = wire.entries.map(entryFromMessage);
      return {
        kind: "append",
        from,
        to,
        term,
        prevIndex: index,
        prevTerm: logTerm,
        commit,
        entries,
      };
    }
    case PeerMessageKind.APPEND_RESPONSE: {
      const hintIndex = checkTermOrIndex(wire.hintIndex, "hint index");
      const hintTerm = checkTermOrIndex(wire.hintTerm, "hint term");
      const { rejected } = wire;
      return { kind: "append-response", from, to, term, index, rejected, hintIndex, hintTerm };
    }
    case PeerMessageKind.COMMIT:
      return { kind: "commit", from, to, term, index, logTerm, commit, announcement };
    case PeerMessageKind.HEARTBEAT: {
      const heartbeat = { kind: "heartbeat", from, to, term, commit, round: context } as const;
      return wire.resigns ? { ...heartbeat, resigns: true } : heartbeat;
    }
    case PeerMessageKind.HEARTBEAT_RESPONSE: {
      const { idle, stalled } = wire;
      const answer = { kind: "heartbeat-response", from, to, term, round: context, idle } as const;
      return stalled ? { ...answer, stalled } : answer;
    }
    case PeerMessageKind.VOTE:
    case PeerMessageKind.PRE_VOTE: {
      const kind = wire.kind === PeerMessageKind.VOTE ? "vote" : "pre-vote";
      const { transfer } = wire;
      const commitTerm = checkTermOrIndex(wire.hintTerm, "hint term");
      const log = { lastIndex: index, lastTerm: logTerm, commit, commitTerm };
      return { kind, from, to, term, transfer, ...log, runId: checkRunId(context) };
    }
    case PeerMessageKind.VOTE_RESPONSE:
    case PeerMessageKind.PRE_VOTE_RESPONSE: {
      const isPreVote = wire.kind === PeerMessageKind.PRE_VOTE_RESPONSE;
      const kind = isPreVote ? "pre-vote-response" : "vote-response";
      return { kind, from, to, term, granted: !wire.rejected, runId: checkRunId(context) };
    }
    case PeerMessageKind.PROPOSE: {
      const isUnbound = wire.bound ? undefined : true;
      return { kind: "propose", from, to, term, data: wire.data, token, isUnbound };
    }
    case PeerMessageKind.READ_INDEX:
      return { kind: "read-index", from, to, term, context, token };
    case PeerMessageKind.READ_INDEX_RESPONSE:
      return { kind: "read-index-response", from, to, term, context, index, announcement };
    case PeerMessageKind.TIMEOUT_NOW:
      return { kind: "timeout-now", from, to, term };
    case PeerMessageKind.UNKNOWN:
    default:
      throw new RangeError(`peer message of unknown kind ${wire.kind}`);
  }
}

function readAnnouncement({ announced, token }: PeerMessage): Announcement | undefined {
  if (announced === 0) return undefined;
  return { index: checkTermOrIndex(announced, "announced index"), token };
}

/** Without this id, a vote for a former process could count (J4 in rejoin-after-disk-loss.ts). */
function checkRunId(runId: number): number {
  if (runId !== 0) return runId;
  throw new RangeError(
    "the vote is from a version before 0.3.0, expected 0.3.0 or later: stop all members, and start them with this version",
  );
}
