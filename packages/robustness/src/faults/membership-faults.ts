/** Membership changes during other faults. */
import { randomBetween, oneOf } from "../traffic/random-choices.ts";
import { emptyDirectoryFault } from "./disk-lie-faults.ts";
import type { SimulatedMember } from "../member/simulated-member.ts";
import { pickAnyMember, type Fault, numberParameter, textParameter } from "./fault.ts";
import type { FaultContext, Undo } from "./fault-context.ts";
import { updateMember } from "./replace-member.ts";

/**
 * Disconnects a member. The others never hear the member, and the member hears the others only if
 * `hears` is true. If the member is killed, it restarts before it can reach the others.
 */
function isolateMember(
  context: FaultContext,
  member: SimulatedMember,
  { hears, isKilled }: { readonly hears: boolean; readonly isKilled: boolean },
): Undo {
  const { network } = context;
  const others = context.membersExcept(member);
  for (const { name } of others) {
    network.cut(member.name, name);
    if (!hears) network.cut(name, member.name);
  }
  let up: Undo = () => {};
  const cancel = context.after(ALONE_MS, () => {
    if (!isKilled) return;
    up = context.down(others, "process");
    context.down([member], "process")();
  });
  return () => {
    cancel();
    for (const { name } of others) {
      network.restoreLink(member.name, name);
      network.restoreLink(name, member.name);
    }
    up();
  };
}

/** Time until the member has written its current state to disk. */
const ALONE_MS = 100;
/**
 * Interval between requests. Until members notice that the leader is gone, they forward requests to
 * it in vain.
 */
const ASK_MS = 200;
const ASK_TIMEOUT_MS = 3_000;
const REPLACED = "nothing acknowledged is lost, and the new member is like the others";

/**
 * A fault that replaces one of the members that may be damaged. This choice ensures that a majority
 * with complete data remains.
 */
function replacementFault(name: string, item: string, learnsFirst: boolean): Fault {
  return {
    group: "membership",
    name,
    items: [item],
    isCovered: true,
    promise: REPLACED,
    damages: true,
    membersMin: 3,
    plan: (random, { damageable }) => ({
      durationMs: randomBetween(random, [10_000, 30_000]),
      parameters: { member: oneOf(random, damageable) },
    }),
    apply: (context, planned) =>
      context.replaceMember(context.member(numberParameter(planned, "member")), { learnsFirst }),
  };
}

export const MEMBERSHIP_FAULTS: readonly Fault[] = [
  replacementFault("member-change", "add/remove/replace during load", false),
  replacementFault("learner-promote", "learner promote under cut", true),
  {
    group: "membership",
    name: "remove-leader",
    items: ["remove leader"],
    isCovered: true,
    promise:
      "it leads until the others can do without it, and stops then; so it does after a crash",
    membersMin: 2,
    plan: (random) => ({
      durationMs: randomBetween(random, [4_000, 12_000]),
      parameters: { next: oneOf(random, ["nothing", "cut", "kill"]) },
    }),
    // This fault is timed so that only this member learns that its removal is committed.
    apply: (context, planned) => {
      const { leader } = context;
      if (!leader || !context.isWhole) return undefined;
      const what = textParameter(planned, "next");
      let end: Undo = () => {};
      const stop = context.whenRemoving(leader, () => {
        if (what !== "nothing")
          end = isolateMember(context, leader, { hears: true, isKilled: what === "kill" });
      });
      context.replaceMember(leader, { learnsFirst: false, leavesByItself: true });
      return () => {
        stop();
        end();
      };
    },
  },
  {
    group: "membership",
    name: "removed-member-returns",
    items: ["add/remove/replace during load"],
    isCovered: true,
    promise: "who was away while it was removed is told so when it comes back, and changes nothing",
    membersMin: 3,
    plan: (random, setting) => ({
      durationMs: randomBetween(random, [6_000, 15_000]),
      parameters: pickAnyMember(random, setting),
    }),
    apply: (context, planned) => {
      const member = context.member(numberParameter(planned, "member"));
      if (!context.isWhole) return undefined;
      const back = isolateMember(context, member, { hears: false, isKilled: false });
      context.replaceMember(member, { learnsFirst: false, leavesByItself: true });
      return back;
    },
  },
  {
    group: "membership",
    name: "change-after-election",
    items: ["add/remove/replace during load"],
    isCovered: true,
    promise:
      "a new leader changes the group when it knows what was committed before (Ongaro's correction, 2015)",
    membersMin: 2,
    plan: (random) => ({ durationMs: randomBetween(random, [1_500, 5_000]), parameters: {} }),
    // Request the changes from each of the other members, where the requests wait for a leader.
    apply: (context) => {
      const leader = context.leader ?? context.member(0);
      const up = context.down([leader], "process");
      const ends = context.membersExcept(leader).map((member) =>
        context.repeat(
          () => ASK_MS,
          () => void updateMember(member, { timeoutMs: ASK_TIMEOUT_MS }),
        ),
      );
      return () => {
        for (const end of ends) end();
        up();
      };
    },
  },
  {
    group: "membership",
    name: "leader-transfer",
    items: ["transfer during proposal"],
    isCovered: true,
    promise: "what is proposed meanwhile is done once or not at all (thesis §3.10)",
    plan: (random) => ({ durationMs: randomBetween(random, [500, 5_000]), parameters: {} }),
    // On SIGTERM, the leader transfers leadership while clients are writing, and then exits.
    apply: (context) => {
      const member = context.leader ?? context.member(0);
      const stopped = member.stop();
      // The member may still be shutting down when the fault is over.
      return () => void stopped.then(() => context.start(member));
    },
  },
  {
    group: "membership",
    name: "joint-change-crash",
    items: ["joint change with crash"],
    isCovered:
      "one member at a time is changed, so that nothing is joint (docs/design/consensus.md)",
  },
  emptyDirectoryFault("wiped-member-rejoins", {
    item: "wiped member rejoining with old id",
    group: "membership",
    toldMs: [0, 0],
  }),
];
