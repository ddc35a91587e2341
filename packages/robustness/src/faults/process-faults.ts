/** Processes that die, pause, or get little CPU time. */
import { randomBetween, randomChance, oneOf, shuffle } from "../traffic/random-choices.ts";
import {
  pickAnyMember,
  type Fault,
  isParameterSet,
  leaderOrMember,
  numberParameter,
} from "./fault.ts";
import type { FaultContext } from "./fault-context.ts";
import type { SimulatedMember } from "../member/simulated-member.ts";

const NOTHING_LOST =
  "nothing acknowledged is lost; a majority that runs makes progress within two elections";

const DOWN_MS: readonly [number, number] = [50, 8_000];
/** With etcd's defaults an election takes 1 s to 2 s. */
const SHORT_PAUSE_MS: readonly [number, number] = [50, 900];
const LONG_PAUSE_MS: readonly [number, number] = [1_500, 9_000];

export const PROCESS_FAULTS: readonly Fault[] = [
  killFault("kill-leader", ["kill -9 leader"], (context) => [context.leader ?? context.member(0)]),
  killFault("kill-follower", ["kill -9 follower"], (context) => [context.follower]),
  killFault("kill-majority", ["kill -9 majority"], (context) =>
    shuffle(context.random, context.members).slice(0, Math.floor(context.members.length / 2) + 1),
  ),
  killFault("kill-all", ["kill -9 all"], ({ members }) => members),
  {
    group: "process",
    name: "restart-storm",
    items: ["restart storm"],
    isCovered: true,
    promise: NOTHING_LOST,
    plan: (random) => ({
      durationMs: randomBetween(random, [2_000, 10_000]),
      parameters: { everyMs: randomBetween(random, [200, 1_500]) },
    }),
    apply: (context, planned) =>
      context.repeat(
        () => numberParameter(planned, "everyMs"),
        () => {
          const member = oneOf(context.random, context.members);
          context.kill(member, "process");
          context.start(member);
        },
      ),
  },
  pauseFault("pause-short", "SIGSTOP pause under election timeout", SHORT_PAUSE_MS),
  pauseFault("pause-long", "SIGSTOP pause over election timeout", LONG_PAUSE_MS),
  {
    group: "process",
    name: "cpu-throttle",
    items: ["CPU throttle"],
    isCovered: true,
    promise: "as a slow member: progress, though perhaps after elections",
    plan: (random, setting) => ({
      durationMs: randomBetween(random, [2_000, 8_000]),
      parameters: { ...pickAnyMember(random, setting), stoppedMs: randomBetween(random, [50, 95]) },
    }),
    // Simulates a cgroup's CPU quota: the process is stopped for most of each period of 100 ms.
    apply: (context, planned) =>
      context.repeat(
        () => 100,
        () =>
          context
            .member(numberParameter(planned, "member"))
            .pause(numberParameter(planned, "stoppedMs")),
      ),
  },
  {
    group: "process",
    name: "event-loop-block",
    items: ["event-loop block"],
    isCovered: true,
    promise:
      "as a pause: a leader that was away answers no read as if it had not been (etcd #20418)",
    plan: (random) => ({
      durationMs: randomBetween(random, [2_000, 8_000]),
      parameters: {
        everyMs: randomBetween(random, [300, 2_000]),
        leader: randomChance(random, 0.5),
      },
    }),
    apply: (context, planned) =>
      context.repeat(
        () => numberParameter(planned, "everyMs"),
        () => {
          const leader = isParameterSet(planned, "leader") ? context.leader : undefined;
          const member = leader ?? oneOf(context.random, context.members);
          member.pause(randomBetween(context.random, [100, 1_500]));
        },
      ),
  },
  {
    group: "process",
    name: "memory-pressure",
    items: ["memory pressure"],
    isCovered:
      "a simulated member has no memory of its own: npm run verify -- chaos has it; what it leads to is covered: long collections by event-loop-block, the kernel's killer by kill-*",
  },
  {
    group: "process",
    name: "blocked-log-sink",
    items: ["blocked log sink"],
    isCovered: true,
    promise: "as a pause that begins where something happened that is worth a line",
    plan: (random, setting) => ({
      durationMs: randomBetween(random, [1_000, 15_000]),
      parameters: { ...pickAnyMember(random, setting), leader: randomChance(random, 0.5) },
    }),
    apply: (context, planned) => {
      const member = leaderOrMember(context, planned);
      member.isLogBlocked = true;
      return () => {
        member.isLogBlocked = false;
      };
    },
  },
];

function killFault(
  name: string,
  items: readonly string[],
  whom: (context: FaultContext) => readonly SimulatedMember[],
): Fault {
  return {
    group: "process",
    name,
    items,
    isCovered: true,
    promise: NOTHING_LOST,
    plan: (random) => ({ durationMs: randomBetween(random, DOWN_MS), parameters: {} }),
    apply: (context) => context.down(whom(context), "process"),
  };
}

function pauseFault(name: string, item: string, lengths: readonly [number, number]): Fault {
  return {
    group: "process",
    name,
    items: [item],
    isCovered: true,
    promise: "a member that was away knows nothing for sure: no stale read, no lease ended early",
    plan: (random, setting) => ({
      durationMs: randomBetween(random, lengths),
      parameters: { ...pickAnyMember(random, setting), leader: randomChance(random, 0.5) },
    }),
    apply: (context, planned) => {
      leaderOrMember(context, planned).pause(planned.durationMs);
    },
  };
}
