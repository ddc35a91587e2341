import { describe, expect, it } from "vitest";
import type { Message } from "../core/message.ts";
import { OutgoingQueue } from "./outgoing-queue.ts";

const envelope = { from: 1n, to: 2n, term: 1 };
const append = (bytes: number, prevIndex = 0): Message => ({
  ...envelope,
  kind: "append",
  prevIndex,
  prevTerm: 1,
  commit: 0,
  entries: [{ index: prevIndex + 1, term: 1, kind: "normal", data: new Uint8Array(bytes) }],
});
const heartbeat: Message = { ...envelope, kind: "heartbeat", commit: 0, round: 0 };

describe("OutgoingQueue", () => {
  it("returns messages in their order", () => {
    const queue = new OutgoingQueue();
    const messages = [append(10, 0), append(10, 1), append(10, 2)];
    for (const message of messages) queue.push(message);
    expect([...queue.take(20), ...queue.take(20)]).toEqual(messages);
    expect(queue.isEmpty).toBe(true);
  });

  it("returns a limited number of bytes at a time, but at least one message", () => {
    const queue = new OutgoingQueue();
    for (let i = 0; i < 3; i++) queue.push(append(100, i));
    expect(queue.take(250)).toHaveLength(2);
    expect(queue.take(50)).toHaveLength(1);
    expect(queue.take(50)).toHaveLength(0);
  });

  it("drops new messages at its byte or count limit, until queued messages are taken", () => {
    const queue = new OutgoingQueue();
    let count = 0;
    while (queue.push(append(1_000_000, count))) count++;
    expect(count).toBe(16);
    queue.take(1_000_000);
    expect(queue.push(append(1_000_000))).toBe(true);
    const many = new OutgoingQueue();
    for (let i = 0; i < 4_096; i++) expect(many.push(heartbeat)).toBe(true);
    expect(many.push(heartbeat)).toBe(false);
  });

  it("accepts a single message of any size", () => {
    const queue = new OutgoingQueue();
    expect(queue.push(append(100_000_000))).toBe(true);
    expect(queue.push(append(1))).toBe(false);
  });
});
