/**
 * Faults that make clocks wrong. Leases, elections and timeouts use the monotonic clock, and must
 * not be affected.
 */
import { randomBetween, oneOf } from "../traffic/random-choices.ts";
import { pickAnyMember, type Fault, numberParameter } from "./fault.ts";

const DAY_MS = 86_400_000;
const MONOTONIC_RULES =
  "no election, no lease ended early, no time limit: the monotonic clock rules";

export const CLOCK_FAULTS: readonly Fault[] = [
  clockJumpFault("clock-jump-forward", "jump forward", 1),
  clockJumpFault("clock-jump-back", "jump back", -1),
  {
    group: "clock",
    name: "clock-skew",
    items: ["skew"],
    isCovered: true,
    promise: MONOTONIC_RULES,
    plan: (random, { members }) => ({
      durationMs: randomBetween(random, [5_000, 30_000]),
      parameters: {
        offsetsMs: Array.from({ length: members }, () => randomBetween(random, [-DAY_MS, DAY_MS])),
      },
    }),
    apply: (context, { parameters }) => {
      const offsets = Array.isArray(parameters["offsetsMs"]) ? parameters["offsetsMs"] : [];
      const jumps = context.members.map(
        ({ clock }, i) => [clock, Number(offsets[i] ?? 0)] as const,
      );
      for (const [clock, ms] of jumps) clock.jumpWall(ms);
      return () => {
        for (const [clock, ms] of jumps) clock.jumpWall(-ms);
      };
    },
  },
  {
    group: "clock",
    name: "clock-strobe",
    items: ["strobe"],
    isCovered: true,
    promise: MONOTONIC_RULES,
    plan: (random, setting) => ({
      durationMs: randomBetween(random, [2_000, 8_000]),
      parameters: {
        ...pickAnyMember(random, setting),
        everyMs: randomBetween(random, [20, 500]),
        byMs: randomBetween(random, [10, 10_000]),
      },
    }),
    apply: (context, planned) => {
      const { clock } = context.member(numberParameter(planned, "member"));
      let byMs = numberParameter(planned, "byMs");
      return context.repeat(
        () => numberParameter(planned, "everyMs"),
        () => {
          clock.jumpWall(byMs);
          byMs = -byMs;
        },
      );
    },
  },
  {
    group: "clock",
    name: "clock-drift",
    items: ["drift (monotonic must rule leases and elections)"],
    isCovered: true,
    promise:
      "reads need no clocks; leases are as exact as the leader's clock: up to 2 % off here, a thousand times a bad crystal's drift",
    plan: (random, setting) => ({
      durationMs: randomBetween(random, [5_000, 30_000]),
      parameters: { ...pickAnyMember(random, setting), percent: oneOf(random, [-2, -1, 1, 2]) },
    }),
    apply: (context, planned) => {
      const { clock } = context.member(numberParameter(planned, "member"));
      clock.setRate(1 + numberParameter(planned, "percent") / 100);
      return () => clock.setRate(1);
    },
  },
];

function clockJumpFault(name: string, item: string, sign: 1 | -1): Fault {
  return {
    group: "clock",
    name,
    items: [item],
    isCovered: true,
    promise: MONOTONIC_RULES,
    plan: (random, setting) => ({
      durationMs: 0,
      parameters: {
        ...pickAnyMember(random, setting),
        byMs: sign * randomBetween(random, [1_000, 365 * DAY_MS]),
      },
    }),
    apply: (context, planned) => {
      context
        .member(numberParameter(planned, "member"))
        .clock.jumpWall(numberParameter(planned, "byMs"));
    },
  };
}
