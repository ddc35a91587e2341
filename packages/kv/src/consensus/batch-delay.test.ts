import { VirtualClock } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { BatchDelay } from "./batch-delay.ts";

const BYTES = 100;

function setup() {
  const clock = new VirtualClock();
  const left: number[] = [];
  const state = { requests: 0, underWay: 0 };
  const offer = (): void => {
    if (delay.tryDelay({ ...state, bytes: state.requests * BYTES })) return;
    left.push(state.requests);
    state.underWay += state.requests;
    state.requests = 0;
  };
  const delay = new BatchDelay(clock, offer);
  const request = (count: number): void => {
    state.requests += count;
    offer();
  };
  const answer = (count: number): void => {
    state.underWay -= count;
    if (state.underWay === 0 && state.requests > 0) offer();
  };
  return { clock, left, request, answer };
}

describe("BatchDelay", () => {
  it("tryDelay() merges requests from alternating client groups into one batch", () => {
    const { clock, left, request, answer } = setup();
    request(50);
    request(50);
    clock.advance(2);
    answer(50);
    request(30);
    expect(left).toEqual([50]);
    request(20);
    expect(left).toEqual([50, 100]);
    clock.advance(2);
    answer(100);
    request(60);
    request(40);
    expect(left).toEqual([50, 100, 100]);
  });

  it("tryDelay() adds no delay if there are few clients or the batch is large", () => {
    const { left, request } = setup();
    request(1);
    request(14);
    request(400);
    expect(left).toEqual([1, 14, 400]);
  });

  it("tryDelay() waits only a limited time for responses", () => {
    const { clock, left, request } = setup();
    request(20);
    request(20);
    clock.advance(24);
    expect(left).toEqual([20]);
    clock.advance(1);
    expect(left).toEqual([20, 20]);
  });

  it("tryDelay() waits for more requests for half a batch's duration, up to 10 ms", () => {
    for (const [batchMs, returnMs] of [
      [0, 1],
      [8, 4],
      [24, 10],
    ] as const) {
      const { clock, left, request, answer } = setup();
      request(20);
      request(20);
      clock.advance(batchMs);
      answer(20);
      clock.advance(returnMs - 0.5);
      expect(left).toEqual([20]);
      clock.advance(0.5);
      expect(left).toEqual([20, 20]);
    }
  });

  it("tryDelay() backs off longer after each failure, and less after each success", () => {
    const { clock, left, request, answer } = setup();
    /**
     * Sends requests from new clients, while 20 other clients wait, until a request is delayed.
     * Returns the number of batches sent before that.
     */
    const untilDelayed = (): number => {
      const before = left.length;
      for (let count = before; left.length === count && count < before + 1_000; count++) {
        request(20);
        if (left.length > count) answer(20);
      }
      return left.length - before;
    };
    const fail = (): void => {
      answer(20);
      clock.advance(10);
    };
    const succeed = (): void => {
      answer(20);
      request(400);
      answer(400);
    };
    request(20);
    const pauses = [fail, fail, succeed, fail, fail, fail, fail].map((end) => {
      const pause = untilDelayed();
      end();
      return pause;
    });
    expect(pauses).toEqual([0, 4, 16, 0, 16, 64, 256]);
    expect(untilDelayed()).toBe(256);
  });
});
