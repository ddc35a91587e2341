/**
 * The tests that every transport must pass. They run for our own HTTP/2 and grpc-js over sockets,
 * in all combinations, and for the memory channel.
 */
import { describe, expect, it, onTestFinished, vi } from "vitest";
import type { Channel } from "../channel.ts";
import { HealthCheckRequest } from "../gen/health.ts";
import type { ServiceImplementation } from "../handler.ts";
import { EncodedMessage } from "../message/encoded-message.ts";
import { RpcError, StatusCode } from "../status.ts";
import { EchoService, echoService, type EchoLog } from "./echo-service.ts";

export interface ChannelFixture {
  readonly channel: Channel;
  close(): Promise<void>;
}

export function channelSuite(
  name: string,
  open: (services: readonly ServiceImplementation[]) => Promise<ChannelFixture>,
): void {
  const withChannel: WithChannel = async (test) => {
    const seen: EchoLog = {
      aborted: false,
      produced: 0,
      read: 0,
      calls: 0,
      ended: 0,
      metadata: {},
    };
    let openGate: () => void = () => {};
    const gate = new Promise<void>((resolve) => {
      openGate = resolve;
    });
    const fixture = await open([echoService(seen, gate)]);
    try {
      await test(fixture.channel, { seen, openGate });
    } finally {
      openGate();
      await fixture.close();
    }
  };
  describe(name, () => {
    unaryTests(withChannel);
    deadlineTests(withChannel);
    interruptionTests(withChannel);
    serverStreamTests(withChannel);
    clientStreamTests(withChannel);
    duplexTests(withChannel);
    backpressureTests(withChannel);
  });
}

interface Server {
  readonly seen: EchoLog;
  readonly openGate: () => void;
}

type WithChannel = (test: (channel: Channel, server: Server) => Promise<void>) => Promise<void>;

const { unary, repeat, stream, collect, duplex, mirror, gated, leave, pushed, blocks, missing } =
  EchoService.methods;

function checkRequest(service: string): HealthCheckRequest {
  return HealthCheckRequest.create({ service });
}

async function* checkRequests(...services: readonly string[]): AsyncGenerator<HealthCheckRequest> {
  for (const service of services) yield checkRequest(service);
}

async function statusesOf(responses: AsyncIterable<{ status: number }>): Promise<number[]> {
  const statuses: number[] = [];
  for await (const { status } of responses) statuses.push(status);
  return statuses;
}

/** The error of a promise, which must reject. */
function failureOf(promise: Promise<unknown>): Promise<unknown> {
  return promise.then(
    (value) => {
      throw new Error(`Expected a rejection, got ${JSON.stringify(value)}`);
    },
    (error: unknown) => error,
  );
}

function unaryTests(withChannel: WithChannel): void {
  it("unary() carries a request and the response", () =>
    withChannel(async (channel) => {
      expect(await channel.unary(unary, checkRequest("four"))).toMatchObject({ status: 4 });
    }));

  it("unary() carries metadata, with binary values as base64", () =>
    withChannel(async (channel, { seen }) => {
      const metadata = { token: "x", "sagong-empty": "", "trace-bin": "3q2+7w==" };
      await channel.unary(unary, checkRequest("four"), { metadata, timeoutMs: 60_000 });
      expect(seen.metadata).toMatchObject(metadata);
    }));

  it("unary() carries messages larger than the flow control windows, in both directions", () =>
    withChannel(async (channel) => {
      const length = 1_000_000;
      expect((await channel.unary(unary, checkRequest("x".repeat(length)))).status).toBe(length);
      const { service } = await channel.unary(repeat, checkRequest("1000000"));
      expect(service.length).toBe(1_000_000);
    }));

  it("accepts pre-encoded messages of any size in both directions", () =>
    withChannel(async (channel) => {
      for (const length of [7, 100_000]) {
        const bytes = HealthCheckRequest.encode(checkRequest("encoded".padEnd(length)));
        const request = new EncodedMessage([bytes.subarray(0, 3), bytes.subarray(3)]);
        expect((await channel.unary(unary, request)).status).toBe(length);
      }
    }));

  it("unary() rejects with the handler's code, text and trailers", () =>
    withChannel(async (channel) => {
      const refusal = await failureOf(channel.unary(unary, checkRequest("refuse")));
      expect(refusal).toMatchObject({
        name: "RpcError",
        code: StatusCode.failedPrecondition,
        message: "refused: ∂ is not allowed",
      });
      expect(refusal).toBeInstanceOf(RpcError);
      expect(refusal).toMatchObject({ trailers: { why: "because", "proof-bin": "3q2+7w==" } });
      await expect(channel.unary(unary, checkRequest("break"))).rejects.toMatchObject({
        code: StatusCode.unknown,
        message: "broken",
      });
    }));

  it("a method without a handler is Unimplemented", () =>
    withChannel(async (channel) => {
      await expect(channel.unary(missing, checkRequest(""))).rejects.toMatchObject({
        code: StatusCode.unimplemented,
      });
    }));

  it("hundreds of concurrent calls of all types do not interfere", () =>
    withChannel(async (channel) => {
      const calls = Array.from({ length: 300 }, async (_, i) => {
        expect((await channel.unary(unary, checkRequest("x".repeat(i)))).status).toBe(i);
        if (i % 10 > 0) return;
        expect(await statusesOf(channel.serverStream(stream, checkRequest("3")))).toEqual([
          0, 1, 2,
        ]);
        expect((await channel.clientStream(collect, checkRequests("a", "bb"))).status).toBe(3);
        const call = channel.duplex(duplex);
        await call.send(checkRequest("abc"));
        call.end();
        expect(await statusesOf(call.responses)).toEqual([3, -1]);
      });
      await Promise.all(calls);
    }));
}

/** Runs on fake timers. In real time, a deadline may pass before its call has reached the handler. */
function deadlineTests(withChannel: WithChannel): void {
  const options = { timeoutMs: 100 };
  const withFakeTimers: WithChannel = (test) => {
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "Date", "performance"] });
    onTestFinished(() => void vi.useRealTimers());
    // Closing needs real timers.
    return withChannel((channel, server) =>
      test(channel, server).finally(() => vi.useRealTimers()),
    );
  };
  // Any other interval would advance the fake timers.
  const until = (condition: () => boolean): Promise<void> =>
    vi.waitFor(() => expect(condition()).toBe(true), { interval: 0 });
  const expectExpiry = async (call: Promise<unknown>, hasArrived: () => boolean): Promise<void> => {
    const failure = failureOf(call);
    await until(hasArrived);
    // Deadlines are rounded up by some milliseconds.
    vi.advanceTimersByTime(options.timeoutMs + 10);
    expect(await failure).toMatchObject({ code: StatusCode.deadlineExceeded });
  };

  it("unary() ends at its deadline, and notifies the handler", () =>
    withFakeTimers(async (channel, { seen }) => {
      await expectExpiry(
        channel.unary(unary, checkRequest("hang"), options),
        () => seen.calls === 1,
      );
      await until(() => seen.aborted);
    }));

  it("streams end at their deadlines, and notify their handlers", () =>
    withFakeTimers(async (channel, { seen }) => {
      const responses = channel.serverStream(stream, checkRequest("hang"), options);
      await expectExpiry(statusesOf(responses), () => seen.calls === 1);
      await until(() => seen.aborted);
      const call = channel.duplex(duplex, options);
      await call.send(checkRequest("a"));
      await expectExpiry(statusesOf(call.responses), () => seen.read === 1);
      await until(() => seen.ended === 1);
      const { requests, leave: leaveThem } = endlessRequests();
      await expectExpiry(channel.clientStream(collect, requests, options), () => seen.read > 1);
      leaveThem();
      await until(() => seen.ended === 2);
    }));
}

/** Calls that are not ended by their handler: signals, a closed channel. */
function interruptionTests(withChannel: WithChannel): void {
  it("unary() ends when its signal is aborted, and notifies the handler", () =>
    withChannel(async (channel, { seen }) => {
      const controller = new AbortController();
      const call = channel.unary(unary, checkRequest("hang"), { signal: controller.signal });
      await vi.waitFor(() => expect(seen.calls).toBe(1));
      controller.abort();
      await expect(call).rejects.toMatchObject({ code: StatusCode.cancelled });
      await vi.waitFor(() => expect(seen.aborted).toBe(true));
    }));

  it("streams end when their signals are aborted, even during iteration", () =>
    withChannel(async (channel, { seen }) => {
      const cancelled = { name: "RpcError", code: StatusCode.cancelled };
      const controller = new AbortController();
      const { signal } = controller;
      const reading = (async () => {
        const responses = channel.serverStream(stream, checkRequest("10000000"), { signal });
        for await (const { status } of responses) if (status === 5) controller.abort();
      })();
      await expect(reading).rejects.toMatchObject(cancelled);
      await vi.waitFor(() => expect(seen.aborted).toBe(true));
      const second = new AbortController();
      const call = channel.duplex(duplex, { signal: second.signal });
      await call.send(checkRequest("a"));
      const talking = (async () => {
        for await (const _ of call.responses) second.abort();
      })();
      await expect(talking).rejects.toMatchObject(cancelled);
      const third = new AbortController();
      const { requests, leave: leaveThem } = endlessRequests();
      const collecting = channel.clientStream(collect, requests, { signal: third.signal });
      await vi.waitFor(() => expect(seen.read).toBeGreaterThan(1));
      third.abort();
      await expect(collecting).rejects.toMatchObject(cancelled);
      leaveThem();
    }));

  it("many calls can share one signal without a Node.js warning", () =>
    withChannel(async (channel, { seen }) => {
      const warned = vi.fn<(warning: Error) => void>();
      process.on("warning", warned);
      const controller = new AbortController();
      const { signal } = controller;
      const calls = Array.from({ length: 12 }, () =>
        failureOf(channel.unary(unary, checkRequest("hang"), { signal })),
      );
      await vi.waitFor(() => expect(seen.calls).toBe(12));
      controller.abort();
      for (const failure of await Promise.all(calls)) {
        expect(failure).toMatchObject({ code: StatusCode.cancelled });
      }
      process.off("warning", warned);
      expect(warned).not.toHaveBeenCalled();
    }));

  it("does not start a call whose signal is already aborted", () =>
    withChannel(async (channel, { seen }) => {
      const options = { signal: AbortSignal.abort() };
      const call = channel.duplex(duplex, options);
      const failures = await Promise.all([
        failureOf(channel.unary(unary, checkRequest("a"), options)),
        failureOf(statusesOf(channel.serverStream(stream, checkRequest("1"), options))),
        failureOf(channel.clientStream(collect, checkRequests("a"), options)),
        failureOf(statusesOf(call.responses)),
      ]);
      for (const failure of failures) {
        expect(failure).toMatchObject({ name: "RpcError", code: StatusCode.cancelled });
      }
      await channel.unary(repeat, checkRequest("1"));
      expect(seen).toMatchObject({ calls: 0, read: 0, ended: 0 });
    }));

  it("close() fails open and later calls as unavailable", () =>
    withChannel(async (channel, { seen }) => {
      const call = channel.duplex(duplex);
      await call.send(checkRequest("a"));
      const responses = call.responses[Symbol.asyncIterator]();
      await responses.next();
      const open = [channel.unary(unary, checkRequest("hang")), responses.next()].map(failureOf);
      await vi.waitFor(() => expect(seen.calls).toBe(2));
      await channel.close();
      const later = channel.duplex(duplex);
      const failures = await Promise.all([
        ...open,
        failureOf(channel.unary(unary, checkRequest("a"))),
        failureOf(statusesOf(channel.serverStream(stream, checkRequest("1")))),
        failureOf(channel.clientStream(collect, checkRequests("a"))),
        failureOf(statusesOf(later.responses)),
        failureOf(call.send(checkRequest("b"))),
      ]);
      for (const failure of failures) {
        expect(failure).toBeInstanceOf(RpcError);
        expect(failure).toMatchObject({ code: StatusCode.unavailable });
      }
    }));
}

/** An endless stream of requests, which are produced one at a time until `leave` is called. */
function endlessRequests(): {
  readonly requests: AsyncIterable<HealthCheckRequest>;
  readonly leave: () => void;
} {
  let isLeft = false;
  async function* requests(): AsyncGenerator<HealthCheckRequest> {
    while (!isLeft) {
      yield checkRequest("a");
      await new Promise((resolve) => setImmediate(resolve));
    }
  }
  return {
    requests: requests(),
    leave: () => {
      isLeft = true;
    },
  };
}

function serverStreamTests(withChannel: WithChannel): void {
  it("serverStream() ends when the handler ends", () =>
    withChannel(async (channel) => {
      expect(await statusesOf(channel.serverStream(stream, checkRequest("5")))).toEqual([
        0, 1, 2, 3, 4,
      ]);
      expect(await statusesOf(channel.serverStream(stream, checkRequest("0")))).toEqual([]);
    }));

  it("serverStream() delivers earlier messages before the handler's error", () =>
    withChannel(async (channel) => {
      const statuses: number[] = [];
      const reading = (async () => {
        const responses = channel.serverStream(stream, checkRequest("fail"));
        for await (const { status } of responses) statuses.push(status);
      })();
      expect(await failureOf(reading)).toMatchObject({
        code: StatusCode.dataLoss,
        message: "lost",
        trailers: { at: "3" },
      });
      expect(statuses).toEqual([0, 1, 2]);
    }));

  it("serverStream() throttles for a slow reader, and stops when the reader disconnects", () =>
    withChannel(async (channel, { seen }) => {
      for await (const { status } of channel.serverStream(stream, checkRequest("10000000"))) {
        if (status === 10) break;
      }
      await vi.waitFor(() => expect(seen.aborted).toBe(true));
      expect(seen.produced).toBeLessThan(1_000_000);
    }));

  it("an outbox delivers its messages in order, followed by its end or failure", () =>
    withChannel(async (channel, { seen }) => {
      let outcome: unknown;
      const read = async (service: string): Promise<number[]> => {
        const statuses: number[] = [];
        seen.produced = 0;
        seen.aborted = false;
        const responses = channel.serverStream(pushed, checkRequest(service));
        const reading = (async () => {
          for await (const { status } of responses) statuses.push(status);
        })();
        outcome = await reading.catch((error: unknown) => error);
        expect(seen.aborted).toBe(true);
        return statuses;
      };
      const nine = Array.from({ length: 9 }, (_, i) => i);
      expect(await read("9 enough")).toEqual(nine);
      expect(outcome).toMatchObject({ code: StatusCode.aborted, message: "enough" });
      expect(await read("9")).toEqual(nine);
      expect(outcome).toBeUndefined();
      expect(await read("0")).toEqual([]);
      expect(await read("3000")).toEqual(Array.from({ length: 3_000 }, (_, i) => i));
    }));

  it("an outbox blocks for a slow reader, and closes when the reader disconnects", () =>
    withChannel(async (channel, { seen }) => {
      for await (const { status } of channel.serverStream(pushed, checkRequest("30000000"))) {
        if (status === 10) break;
      }
      await vi.waitFor(() => expect(seen.aborted).toBe(true));
      expect(seen.produced).toBeLessThan(1_000_000);
    }));
}

function clientStreamTests(withChannel: WithChannel): void {
  it("clientStream() carries many requests, including large ones, and one response", () =>
    withChannel(async (channel) => {
      const texts = ["a", "bb", "x".repeat(700_000), "", "ccc"];
      expect((await channel.clientStream(collect, checkRequests(...texts))).status).toBe(700_006);
      expect((await channel.clientStream(collect, checkRequests())).status).toBe(0);
    }));

  it("clientStream() rejects with the handler's error, and closes the request iterator", () =>
    withChannel(async (channel) => {
      let isLeft = false;
      async function* requests(): AsyncGenerator<HealthCheckRequest> {
        try {
          for (let i = 0; ; i++) {
            yield checkRequest(i === 3 ? "refuse" : "a");
            await new Promise((resolve) => setImmediate(resolve));
          }
        } finally {
          isLeft = true;
        }
      }
      await expect(channel.clientStream(collect, requests())).rejects.toMatchObject({
        code: StatusCode.aborted,
        message: "enough",
      });
      await vi.waitFor(() => expect(isLeft).toBe(true));
    }));

  it("clientStream() rejects with the request iterator's error, and notifies the handler", () =>
    withChannel(async (channel, { seen }) => {
      async function* requests(): AsyncGenerator<HealthCheckRequest> {
        yield checkRequest("a");
        await vi.waitFor(() => expect(seen.read).toBe(1));
        throw new RpcError(StatusCode.outOfRange, "no more of them");
      }
      await expect(channel.clientStream(collect, requests())).rejects.toMatchObject({
        code: StatusCode.outOfRange,
        message: "no more of them",
      });
      await vi.waitFor(() => expect(seen.ended).toBe(1));
    }));
}

function duplexTests(withChannel: WithChannel): void {
  it("duplex() answers each request and sees the half-close", () =>
    withChannel(async (channel) => {
      const call = channel.duplex(duplex);
      const statuses = statusesOf(call.responses);
      for (const text of ["a", "bb", "ccc"]) await call.send(checkRequest(text));
      call.end();
      expect(await statuses).toEqual([1, 2, 3, -1]);
    }));

  it("duplex() carries large messages both ways at once", () =>
    withChannel(async (channel) => {
      const call = channel.duplex(mirror);
      const lengths: number[] = [];
      const reading = (async () => {
        for await (const { service } of call.responses) lengths.push(service.length);
      })();
      const wanted = Array.from({ length: 6 }, (_, i) => 300_000 + i);
      for (const length of wanted) await call.send(checkRequest("x".repeat(length)));
      call.end();
      await reading;
      expect(lengths).toEqual(wanted);
    }));

  it("duplex() ends with an error when cancelled", () =>
    withChannel(async (channel, { seen }) => {
      const call = channel.duplex(duplex);
      await call.send(checkRequest("a"));
      const read = (async () => {
        for await (const { status } of call.responses) {
          if (status === 1) call.cancel();
        }
      })();
      await expect(read).rejects.toMatchObject({ code: StatusCode.cancelled });
      await vi.waitFor(() => expect(seen.ended).toBe(1));
    }));

  it("duplex() ends cleanly if the handler returns first, and rejects later sends", () =>
    withChannel(async (channel) => {
      const call = channel.duplex(leave);
      await call.send(checkRequest("four"));
      expect(await statusesOf(call.responses)).toEqual([4]);
      await expect(call.send(checkRequest("more"))).rejects.toMatchObject({
        name: "RpcError",
        code: StatusCode.unavailable,
      });
    }));
}

function backpressureTests(withChannel: WithChannel): void {
  it("send() waits while the handler does not read", () =>
    withChannel(async (channel, { openGate }) => {
      const call = channel.duplex(gated);
      const statuses = statusesOf(call.responses);
      const progress = { sent: 0 };
      const sending = (async () => {
        for (; progress.sent < 300; progress.sent++)
          await call.send(checkRequest("x".repeat(20_000)));
        call.end();
      })();
      // Without flow control all sends would be done before the first of these calls.
      for (let i = 0; i < 5; i++) await channel.unary(unary, checkRequest("a"));
      expect(progress.sent).toBeLessThan(200);
      openGate();
      await sending;
      expect(await statuses).toEqual([6_000_000]);
    }));

  it("a slow reader does not block other calls", () =>
    withChannel(async (channel) => {
      const streams = Array.from({ length: 20 }, () =>
        channel.serverStream(blocks, checkRequest("20000"))[Symbol.asyncIterator](),
      );
      for (const one of streams) await one.next();
      const { service } = await channel.unary(repeat, checkRequest("1000000"));
      expect(service.length).toBe(1_000_000);
      for (const one of streams) await one.return?.();
    }));
}
