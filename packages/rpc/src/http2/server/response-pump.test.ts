import { describe, expect, it, vi } from "vitest";
import { ResponsePump } from "./response-pump.ts";

function createSink(takes: number) {
  const log: unknown[] = [];
  let left = takes;
  return {
    log,
    refill: (more: number) => {
      left = more;
    },
    send: (response: unknown): boolean => {
      log.push(response);
      return --left > 0;
    },
    end: () => void log.push("end"),
    fail: (error: unknown) => void log.push(String(error)),
  };
}

async function* countUpTo(to: number, onLeft: () => void = () => {}): AsyncGenerator<number> {
  try {
    for (let i = 1; i <= to; i++) yield i;
  } finally {
    onLeft();
  }
}

describe("ResponsePump", () => {
  it("sends all responses and then ends the stream", async () => {
    const sink = createSink(Infinity);
    new ResponsePump(countUpTo(3), sink).resume();
    await vi.waitFor(() => expect(sink.log).toEqual([1, 2, 3, "end"]));
  });

  it("pauses when the sink is full, and continues on resume()", async () => {
    const sink = createSink(2);
    const pump = new ResponsePump(countUpTo(4), sink);
    pump.resume();
    pump.resume(); // A message was already requested.
    await vi.waitFor(() => expect(sink.log).toEqual([1, 2]));
    await new Promise((resolve) => setImmediate(resolve));
    expect(sink.log).toEqual([1, 2]);
    sink.refill(10);
    pump.resume();
    await vi.waitFor(() => expect(sink.log).toEqual([1, 2, 3, 4, "end"]));
  });

  it("fails with the iterator's error, whether synchronous or asynchronous", async () => {
    const sink = createSink(10);
    const responses = (async function* () {
      yield 1;
      throw new Error("lost");
    })();
    new ResponsePump(responses, sink).resume();
    await vi.waitFor(() => expect(sink.log).toEqual([1, "Error: lost"]));
    const other = createSink(10);
    const next = (): never => {
      throw new Error("at once");
    };
    new ResponsePump({ [Symbol.asyncIterator]: () => ({ next }) }, other).resume();
    expect(other.log).toEqual(["Error: at once"]);
  });

  it("stop() notifies the handler and sends nothing more", async () => {
    const onLeft = vi.fn<() => void>();
    const sink = createSink(1);
    const pump = new ResponsePump(countUpTo(10, onLeft), sink);
    pump.resume();
    await vi.waitFor(() => expect(sink.log).toEqual([1]));
    pump.stop();
    pump.resume();
    await vi.waitFor(() => expect(onLeft).toHaveBeenCalledTimes(1));
    expect(sink.log).toEqual([1]);
  });
});
