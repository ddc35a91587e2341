import { describe, expect, it } from "vitest";
import { EncodedMessage } from "./message/encoded-message.ts";
import { Outbox, type OutboxPort } from "./outbox.ts";

class FakePort implements OutboxPort {
  readonly seen: unknown[] = [];
  /** The number of messages that the transport accepts before it signals backpressure. */
  room = Number.POSITIVE_INFINITY;

  send(messages: readonly unknown[]): boolean {
    this.seen.push(...messages);
    this.room -= messages.length;
    return this.room > 0;
  }

  end(): void {
    this.seen.push("end");
  }

  fail(error: unknown): void {
    this.seen.push(error);
  }
}

describe("Outbox", () => {
  it("buffers messages until a port is attached, and then delivers them at once", () => {
    const [outbox, port] = [new Outbox<number>(), new FakePort()];
    outbox.send([1, 2]);
    outbox.send([3]);
    expect(outbox.waitingCount).toBe(3);
    expect(outbox.waitingBytes).toBeGreaterThan(0);
    outbox.attach(port);
    outbox.send([4]);
    expect(port.seen).toEqual([1, 2, 3, 4]);
    expect([outbox.waitingCount, outbox.waitingBytes]).toEqual([0, 0]);
  });

  it("waits while the port is blocked, and reports when there is room again", () => {
    let rooms = 0;
    const [outbox, port] = [new Outbox<number>({ onRoom: () => rooms++ }), new FakePort()];
    outbox.attach(port);
    expect(rooms).toBe(1);
    port.room = 1;
    outbox.send([1]);
    outbox.send([2, 3]);
    outbox.end();
    expect(outbox.isBlocked).toBe(true);
    expect(port.seen).toEqual([1]);
    port.room = 1;
    outbox.resume(); // The transport takes both messages, and is full again.
    expect(port.seen).toEqual([1, 2, 3]);
    expect(rooms).toBe(1);
    outbox.resume();
    expect(port.seen).toEqual([1, 2, 3, "end"]);
    expect(rooms).toBe(1); // No call of `onRoom` when the outbox ends.
  });

  it("delivers a large backlog in portions that the port can accept", () => {
    const [outbox, port] = [new Outbox<EncodedMessage>(), new FakePort()];
    outbox.attach(port);
    port.room = 1;
    const messages = Array.from(
      { length: 100 },
      () => new EncodedMessage([new Uint8Array(20_000)]),
    );
    outbox.send(messages);
    expect(port.seen).toHaveLength(4);
    expect(outbox.waitingCount).toBe(96);
    for (let seen = 4; seen < 100; seen += 4) {
      expect(port.seen).toHaveLength(seen);
      outbox.resume();
    }
    expect(port.seen).toEqual(messages);
    expect([outbox.waitingCount, outbox.waitingBytes]).toEqual([0, 0]);
  });

  it("abandon() skips queued messages, and nothing is sent after the end", () => {
    const [outbox, port] = [new Outbox<number>(), new FakePort()];
    outbox.attach(port);
    port.room = 1;
    outbox.send([1]);
    outbox.send([2]);
    outbox.abandon("enough");
    outbox.send([3]);
    outbox.resume();
    expect(port.seen).toEqual([1, "enough"]);
  });

  it("notifies its handler once when the call ends, and reports the outcome to its observer", () => {
    for (const how of ["end", "fail", "close"] as const) {
      const log: string[] = [];
      const outbox = new Outbox<number>({ onClosed: () => log.push("closed") });
      outbox.observe({
        ended: () => log.push("ended"),
        failed: (error) => {
          log.push(`failed ${String(error)}`);
          return "mapped";
        },
      });
      const port = new FakePort();
      outbox.attach(port);
      if (how === "end") outbox.end();
      else outbox[how]("x");
      outbox.close("again");
      expect(log.toSorted()).toEqual(how === "end" ? ["closed", "ended"] : ["closed", "failed x"]);
      expect(port.seen).toEqual({ end: ["end"], fail: ["mapped"], close: [] }[how]);
    }
  });

  it("yields one message per next(), and closes when the iteration stops", async () => {
    let isClosed = false;
    const outbox = new Outbox<number>({
      onClosed: () => {
        isClosed = true;
      },
    });
    outbox.send([1, 2]);
    const iterator = outbox[Symbol.asyncIterator]();
    expect(await iterator.next()).toEqual({ done: false, value: 1 });
    outbox.send([3]);
    expect(outbox.isBlocked).toBe(true);
    expect((await iterator.next()).value).toBe(2);
    const third = await iterator.next();
    expect(third.value).toBe(3);
    const fourth = iterator.next();
    await iterator.return?.();
    expect(isClosed).toBe(true);
    expect((await fourth).done).toBe(true);
  });
});
