/** Links that are cut, unreliable or slow, between members and to clients. */
import { randomBetween, randomChance, oneOf, shuffle } from "../traffic/random-choices.ts";
import type { SimulatedMember } from "../member/simulated-member.ts";
import type { LinkState } from "../network/simulated-network.ts";
import {
  pickAnyMember,
  type CoveredFault,
  type Fault,
  leaderOrMember,
  numberParameter,
  textParameter,
} from "./fault.ts";
import type { FaultContext, Undo } from "./fault-context.ts";

const SIDE_WITH_MAJORITY =
  "the side that has a majority makes progress; the other answers nothing stale";
const CUT_MS: readonly [number, number] = [300, 12_000];
const SHAKY_MS: readonly [number, number] = [2_000, 12_000];

export const NETWORK_FAULTS: readonly Fault[] = [
  partitionFault("symmetric-cut", "symmetric cut", {
    promise: SIDE_WITH_MAJORITY,
    pairs: (context) => {
      const order = shuffle(context.random, context.members);
      const size = randomBetween(context.random, [1, order.length - 1]);
      return bidirectionalPairs(order.slice(0, size), order.slice(size));
    },
  }),
  {
    group: "network",
    name: "one-way-cut",
    items: ["asymmetric (one-way)"],
    isCovered: true,
    promise: "a member that is only heard, or only hears, does not stop the others for good",
    membersMin: 2,
    plan: (random, setting) => ({
      durationMs: randomBetween(random, CUT_MS),
      parameters: {
        ...pickAnyMember(random, setting),
        leader: randomChance(random, 0.4),
        direction: oneOf(random, ["from", "to"]),
      },
    }),
    apply: (context, planned) => {
      const member = leaderOrMember(context, planned);
      const away = textParameter(planned, "direction") === "from";
      return cutPairs(
        context,
        context.membersExcept(member).map((other) => (away ? [member, other] : [other, member])),
      );
    },
  },
  partitionFault("partial-one-way-cut", "asymmetric (one-way)", {
    membersMin: 3,
    promise: "some followers miss the leader, or it misses them: it goes on, or they elect another",
    pairs: (context) => {
      const leader = context.leader ?? context.member(0);
      const followers = shuffle(context.random, context.membersExcept(leader));
      return followers
        .slice(0, randomBetween(context.random, [1, followers.length]))
        .map((other): Pair =>
          randomChance(context.random, 0.5) ? [leader, other] : [other, leader],
        );
    },
  }),
  partitionFault("bridge", "partial/bridge", {
    membersMin: 3,
    promise: "the one that hears both sides does not make them elect each other away for ever",
    pairs: (context) => {
      const [, ...others] = shuffle(context.random, context.members);
      const half = Math.ceil(others.length / 2);
      return bidirectionalPairs(others.slice(0, half), others.slice(half));
    },
  }),
  partitionFault("majorities-ring", "majorities ring", {
    membersMin: 5,
    promise: "each hears a majority, no two the same one: at most one leader a term all the same",
    pairs: (context) => {
      const ring = shuffle(context.random, context.members);
      const distance = (i: number, j: number): number =>
        Math.min(Math.abs(i - j), ring.length - Math.abs(i - j));
      return ring.flatMap((from, i) =>
        ring.filter((_, j) => distance(i, j) > 1).map((to): Pair => [from, to]),
      );
    },
  }),
  {
    group: "network",
    name: "flapping",
    items: ["flapping"],
    isCovered: true,
    membersMin: 2,
    promise: "nothing wrong; progress in the quiet times, and when it is over",
    plan: (random) => ({
      durationMs: randomBetween(random, SHAKY_MS),
      parameters: { everyMs: randomBetween(random, [50, 1_500]) },
    }),
    apply: (context, planned) => {
      let mend: Undo = () => {};
      let isCut = false;
      const stop = context.repeat(
        () => numberParameter(planned, "everyMs"),
        () => {
          mend();
          isCut = !isCut;
          const member = oneOf(context.random, context.members);
          mend = isCut
            ? cutPairs(context, bidirectionalPairs([member], context.membersExcept(member)))
            : () => {};
        },
      );
      return () => {
        stop();
        mend();
      };
    },
  },
  partitionFault("isolate-leader", "isolate leader", {
    promise: `${SIDE_WITH_MAJORITY}; who led steps down, since it hears no majority (thesis §6.2)`,
    pairs: (context) => {
      const leader = context.leader ?? context.member(0);
      return bidirectionalPairs([leader], context.membersExcept(leader));
    },
  }),
  {
    group: "network",
    name: "leader-returns",
    items: ["isolate leader"],
    isCovered: true,
    membersMin: 3,
    promise:
      "a log that is longer and older wins no vote (Raft §5.4.1): what was committed meanwhile stays",
    plan: (random) => ({
      durationMs: randomBetween(random, [5_000, 12_000]),
      parameters: { operations: randomBetween(random, [20, 100]) },
    }),
    apply: (context, planned) =>
      staleLeaderScenario(context, numberParameter(planned, "operations")),
  },
  linkFault("drop", "drop", (random) => ({ dropShare: randomBetween(random, [5, 50]) / 100 })),
  linkFault("duplicate", "duplicate", (random) => ({
    duplicateShare: randomBetween(random, [10, 80]) / 100,
  })),
  linkFault("reorder", "reorder", (random) => ({
    reorderShare: randomBetween(random, [10, 80]) / 100,
  })),
  linkFault("delay", "delay", (random) => {
    const least = randomBetween(random, [10, 300]);
    return { delayMs: [least, least + randomBetween(random, [0, 400])] };
  }),
  linkFault("slow-link", "slow link", (random) => ({
    bytesPerSecond: randomBetween(random, [5, 200]) * 1024,
  })),
  clientFault("client-cut", "client-side cut", { resets: true }),
  clientFault("half-open", "half-open TCP", { resets: false }),
];

/**
 * Interval between the writes sent only to the old leader. Also the interval for checking who
 * leads.
 */
const RETURN_STEP_MS = 10;

/**
 * Disconnects a leader, which keeps accepting many writes. Kills the next leader once it has
 * committed an entry of its own. The old leader then returns with a longer log.
 */
function staleLeaderScenario(context: FaultContext, operations: number): Undo {
  const old = context.leader ?? context.member(0);
  const mend = cutPairs(context, bidirectionalPairs([old], context.membersExcept(old)));
  context.clients?.writesAt(old.name, { operations, everyMs: RETURN_STEP_MS });
  let up: Undo | undefined;
  const stop = context.repeat(
    () => RETURN_STEP_MS,
    () => {
      const { leader } = context;
      const status = leader?.raftStatus();
      if (up || !leader || leader === old || status?.commitIndex !== status?.lastIndex) return;
      mend();
      up = context.down([leader], "process");
    },
  );
  return () => {
    stop();
    if (up) up();
    else mend();
  };
}

type Pair = readonly [from: SimulatedMember, to: SimulatedMember];

function bidirectionalPairs(
  some: readonly SimulatedMember[],
  others: readonly SimulatedMember[],
): readonly Pair[] {
  return some.flatMap((a) =>
    others.flatMap((b): Pair[] => [
      [a, b],
      [b, a],
    ]),
  );
}

function cutPairs({ network }: FaultContext, pairs: readonly Pair[]): Undo {
  for (const [from, to] of pairs) network.cut(from.name, to.name);
  return () => {
    for (const [from, to] of pairs) network.restoreLink(from.name, to.name);
  };
}

function partitionFault(
  name: string,
  item: string,
  {
    promise,
    pairs,
    membersMin = 2,
  }: {
    readonly promise: string;
    readonly pairs: (context: FaultContext) => readonly Pair[];
    readonly membersMin?: number;
  },
): Fault {
  return {
    group: "network",
    name,
    items: [item],
    isCovered: true,
    promise,
    membersMin,
    plan: (random) => ({ durationMs: randomBetween(random, CUT_MS), parameters: {} }),
    apply: (context) => cutPairs(context, pairs(context)),
  };
}

/** A fault that affects either all links between members or only one member's links. */
function linkFault(
  name: string,
  item: string,
  state: (random: Parameters<CoveredFault["plan"]>[0]) => Partial<LinkState>,
): Fault {
  return {
    group: "network",
    name,
    items: [item],
    isCovered: true,
    promise: "Raft depends on neither order nor delivery (§5.1): nothing wrong, only slower",
    membersMin: 2,
    plan: (random, setting) => ({
      durationMs: randomBetween(random, SHAKY_MS),
      parameters: {
        ...(randomChance(random, 0.5) ? pickAnyMember(random, setting) : {}),
        link: state(random),
      },
    }),
    apply: (context, planned) => {
      const { member, link } = planned.parameters;
      const some = typeof member === "number" ? [context.member(member)] : context.members;
      const links = some.flatMap((from) => bidirectionalPairs([from], context.membersExcept(from)));
      for (const [from, to] of links) {
        // The value comes from `state` above, or from a person who edited the schedule. Either way,
        // it is a link state.
        context.network.setLink(from.name, to.name, link as Partial<LinkState>);
      }
      return () => {
        for (const [from, to] of links) context.network.resetLink(from.name, to.name);
      };
    },
  };
}

/**
 * A fault between one member and some clients. With a reset, both sides notice the fault at once.
 * Without a reset, the connection is half-open, and each side notices the fault on its own or only
 * when it writes.
 */
function clientFault(name: string, item: string, { resets }: { readonly resets: boolean }): Fault {
  return {
    group: "network",
    name,
    items: [item],
    isCovered: true,
    promise: "clients go on elsewhere; watches resume without a gap or a repeat",
    plan: (random, setting) => ({
      durationMs: randomBetween(random, resets ? CUT_MS : [9_000, 20_000]),
      parameters: {
        ...pickAnyMember(random, setting),
        share: randomBetween(random, [30, 100]) / 100,
      },
    }),
    apply: (context, planned) => {
      const { network, clients } = context;
      const { name: member } = context.member(numberParameter(planned, "member"));
      const share = numberParameter(planned, "share");
      const struck = (clients?.clientNames ?? []).filter(() => randomChance(context.random, share));
      for (const client of struck) {
        network.cut(client, member);
        network.cut(member, client);
        if (resets) network.breakConnections(client, member);
      }
      return () => {
        for (const client of struck) {
          network.restoreLink(client, member);
          network.restoreLink(member, client);
        }
      };
    },
  };
}
