import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Message } from "../core/message.ts";
import type { Entry } from "../core/types.ts";
import { MessageBatch } from "../gen/raft.ts";
import { encodeMessages, messageFromWire } from "./message-codec.ts";

const counter = fc.oneof(fc.nat(300), fc.integer({ min: 2 ** 31, max: Number.MAX_SAFE_INTEGER }));
const id = fc.bigInt({ min: 1n, max: 2n ** 64n - 1n });
const data = fc.oneof(
  fc.uint8Array({ maxLength: 50 }),
  fc.constantFrom(4_095, 4_096, 5_000).map((length) => new Uint8Array(length).fill(length)),
);
const entry: fc.Arbitrary<Entry> = fc.record({
  index: counter,
  term: counter,
  kind: fc.constantFrom("normal" as const, "conf-change" as const),
  data,
});
const runId = fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER });
const token = fc.option(runId, { nil: undefined });
const announcement = fc.option(fc.record({ index: runId, token: runId }), { nil: undefined });
const envelope = { from: id, to: id, term: counter };
const message: fc.Arbitrary<Message> = fc.oneof(
  fc.record({
    ...envelope,
    kind: fc.constant("append" as const),
    prevIndex: counter,
    prevTerm: counter,
    commit: counter,
    entries: fc.array(entry, { maxLength: 4 }),
  }),
  fc.record({
    ...envelope,
    kind: fc.constant("propose" as const),
    data: fc.array(data, { minLength: 1, maxLength: 3 }),
    token,
    isUnbound: fc.constantFrom(undefined, true as const),
  }),
  fc.record({ ...envelope, kind: fc.constant("read-index" as const), context: counter, token }),
  fc.record({
    ...envelope,
    kind: fc.constant("read-index-response" as const),
    context: counter,
    index: counter,
    announcement,
  }),
  fc.record({
    ...envelope,
    kind: fc.constant("commit" as const),
    index: counter,
    logTerm: counter,
    commit: counter,
    announcement,
  }),
  fc.record({
    ...envelope,
    kind: fc.constant("heartbeat" as const),
    commit: counter,
    round: counter,
  }),
  fc.record({
    ...envelope,
    kind: fc.constant("heartbeat" as const),
    commit: counter,
    round: counter,
    resigns: fc.constant(true),
  }),
  fc.record({
    ...envelope,
    kind: fc.constant("heartbeat-response" as const),
    round: counter,
    idle: fc.boolean(),
    stalled: fc.constant(true),
  }),
  fc.record({
    ...envelope,
    kind: fc.constantFrom("vote" as const, "pre-vote" as const),
    lastIndex: counter,
    lastTerm: counter,
    transfer: fc.boolean(),
    commit: counter,
    commitTerm: counter,
    runId,
  }),
  fc.record({
    ...envelope,
    kind: fc.constantFrom("vote-response" as const, "pre-vote-response" as const),
    granted: fc.boolean(),
    runId,
  }),
  fc.record({
    ...envelope,
    kind: fc.constant("append-response" as const),
    index: counter,
    rejected: fc.boolean(),
    hintIndex: counter,
    hintTerm: counter,
  }),
);

/** Converts bytes to text, because comparing arrays of numbers takes seconds. */
const comparable = (value: unknown): unknown =>
  JSON.parse(
    JSON.stringify(value, (_, one: unknown) => {
      if (typeof one === "bigint") return String(one);
      return one instanceof Uint8Array ? Buffer.from(one).toString("base64") : one;
    }),
  );

describe("encodeMessages()", () => {
  it("writes messages that the generated codec reads back in order", async () => {
    await fc.assert(
      fc.property(fc.array(message, { maxLength: 8 }), (messages) => {
        const bytes = new Uint8Array(Buffer.concat(encodeMessages(messages).parts));
        const read = MessageBatch.decode(bytes).messages.map(messageFromWire);
        expect(read.map(comparable)).toEqual(messages.map(comparable));
      }),
    );
  });

  it("shares a large entry's bytes between peers", () => {
    const entries: Entry[] = [{ index: 1, term: 1, kind: "normal", data: new Uint8Array(50_000) }];
    for (const to of [2n, 3n]) {
      const append = { from: 1n, to, term: 1, prevIndex: 0, prevTerm: 0, commit: 0 };
      const { parts } = encodeMessages([{ ...append, kind: "append", entries }]);
      expect(parts).toContain(entries[0]?.data);
    }
  });
});
