import { VirtualClock } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { Configuration } from "../core/configuration.ts";
import type { Heartbeat, Message } from "../core/message.ts";
import { DelayedHeartbeats } from "./delayed-heartbeats.ts";

/** Member 1 leads. */
function setUp(voters: readonly bigint[], learners: readonly bigint[] = []) {
  const clock = new VirtualClock();
  const late: Message[] = [];
  const heartbeats = new DelayedHeartbeats(clock, (messages) => late.push(...messages));
  const configuration = new Configuration({ voters, learners });
  /** Returns the followers that get the round at once. */
  const broadcast = (round: number, more: Partial<Heartbeat> = {}): readonly bigint[] =>
    [...voters.slice(1), ...learners].filter(
      (to) =>
        !heartbeats.tryDelay({
          kind: "heartbeat",
          from: 1n,
          to,
          term: 1,
          commit: 7,
          round,
          ...more,
        }),
    );
  const answer = (round: number, ...followers: readonly bigint[]): void => {
    for (const from of followers) {
      heartbeats.onResponse(
        { kind: "heartbeat-response", from, to: 1n, term: 1, round, idle: false },
        configuration,
      );
    }
  };
  return { clock, late, broadcast, answer };
}

describe("DelayedHeartbeats", () => {
  it("sends rounds at once only to the voters that formed the last majority", () => {
    const { broadcast, answer } = setUp([1n, 2n, 3n, 4n, 5n]);
    expect(broadcast(1)).toEqual([2n, 3n, 4n, 5n]);
    answer(1, 5n, 3n, 2n, 4n);
    expect(broadcast(2)).toEqual([3n, 5n]);
    answer(2, 3n);
    expect(broadcast(3)).toEqual([3n, 5n]);
  });

  it("does not count a learner towards the majority", () => {
    const { broadcast, answer } = setUp([1n, 2n, 3n], [4n]);
    broadcast(1);
    answer(1, 4n, 3n, 2n);
    expect(broadcast(2)).toContain(3n);
  });

  it("sends the newest round to the others after 5 ms, and prefers them if they answer first", () => {
    const { clock, late, broadcast, answer } = setUp([1n, 2n, 3n]);
    broadcast(1);
    answer(1, 2n, 3n);
    expect([broadcast(2), broadcast(3)]).toEqual([[2n], [2n]]);
    clock.advance(5);
    expect(late).toMatchObject([{ to: 3n, round: 3 }]);
    answer(3, 3n);
    answer(2, 2n);
    expect(broadcast(4)).toEqual([3n]);
  });

  it.each([{ commit: 8 }, { term: 2 }, { resigns: true }, { round: 0 }])(
    "sends a heartbeat with %o to all, and drops the older one",
    (news) => {
      const { clock, late, broadcast, answer } = setUp([1n, 2n, 3n]);
      broadcast(1);
      answer(1, 2n);
      broadcast(2);
      expect(broadcast(3, news)).toEqual([2n, 3n]);
      clock.advance(5);
      expect(late).toEqual([]);
    },
  );
});
