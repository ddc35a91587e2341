/** Restarts the members one after the other, with the same or with other flags. */
import type { MemberFlags, SimulatedMember } from "../member/simulated-member.ts";
import { randomBetween, oneOf } from "../traffic/random-choices.ts";
import type { Fault } from "./fault.ts";
import type { FaultContext, Undo } from "./fault-context.ts";

const ONE_VERSION =
  "all simulated members run this version; test/store/mixed-versions.test.ts upgrades real members, and rolling-restart restarts one after the other";
/** Usually long enough for a member to restart and catch up. */
const STEP_MS = 3_000;

export const VERSION_FAULTS: readonly Fault[] = [
  {
    group: "versions",
    name: "mixed-versions",
    items: ["mixed versions"],
    isCovered: ONE_VERSION,
  },
  {
    group: "versions",
    name: "rolling-upgrade",
    items: ["rolling upgrade"],
    isCovered: ONE_VERSION,
  },
  { group: "versions", name: "downgrade", items: ["downgrade"], isCovered: ONE_VERSION },
  {
    group: "versions",
    name: "rolling-restart",
    items: ["restart with changed flags"],
    isCovered: true,
    promise: "in order: leadership is handed over, no request is done twice, watches resume",
    plan: () => ({ durationMs: 0, parameters: {} }),
    apply: (context) => void restartWithFlags(context, context.members, ({ flags }) => flags),
  },
  {
    group: "versions",
    name: "changed-flags",
    items: ["restart with changed flags"],
    isCovered: true,
    promise: "members whose flags differ apply the same; only their pace is another",
    plan: (random, { members }) => ({
      durationMs: randomBetween(random, [5_000, 30_000]),
      parameters: {
        flags: Array.from({ length: members }, (): MemberFlags => {
          const heartbeatIntervalMs = oneOf(random, [50, 100, 200]);
          return {
            heartbeatIntervalMs,
            electionTimeoutMs: heartbeatIntervalMs * oneOf(random, [8, 10, 15]),
            snapshotCount: oneOf(random, [20, 100, 1_000]),
            snapshotCatchUpEntries: oneOf(random, [5, 50, 500]),
            maxTxnOps: oneOf(random, [32, 128]),
            watchProgressNotifyIntervalMs: oneOf(random, [200, 5_000]),
            leaderPriority: oneOf(random, [0, 1, 2]),
          };
        }),
      },
    }),
    apply: (context, { parameters }) => {
      const flags = Array.isArray(parameters["flags"]) ? parameters["flags"] : [];
      return restartWithFlags(
        context,
        context.members,
        // The flags were created above, or by a person who edited a schedule. The member checks its
        // flags when it starts.
        (_, i) => (flags[i] ?? {}) as MemberFlags,
      );
    },
  },
];

/**
 * Restarts the members one after the other with new flags. Undo restarts them in the same way with
 * their original flags.
 */
export function restartWithFlags(
  context: FaultContext,
  members: readonly SimulatedMember[],
  flagsOf: (member: SimulatedMember, number: number) => MemberFlags,
): Undo {
  const cancel = rollOut(context, members, (member, i) => ({
    ...member.flags,
    ...flagsOf(member, i),
  }));
  return () => {
    cancel();
    // The current flags may belong to another fault that has ended in the meantime.
    rollOut(context, members, ({ ownFlags }) => ownFlags);
  };
}

function rollOut(
  context: FaultContext,
  members: readonly SimulatedMember[],
  flagsOf: (member: SimulatedMember, number: number) => MemberFlags,
): Undo {
  const restarts = members.map((member, i) =>
    context.restartAfter(i * STEP_MS, member, () => flagsOf(member, i)),
  );
  return () => {
    for (const cancel of restarts) cancel();
  };
}
