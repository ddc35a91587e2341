/**
 * Faults caused by clients that send large requests or read slowly, and faults that affect leases
 * while the leader is away.
 */
import { randomBetween, randomChance } from "../traffic/random-choices.ts";
import { type Fault, numberParameter } from "./fault.ts";

/** Longer than the shortest lease (2 s with etcd's default election timeout). */
const LEASE_MS: readonly [number, number] = [2_500, 10_000];

export const SERVICE_FAULTS: readonly Fault[] = [
  {
    group: "service",
    name: "slow-watchers",
    items: ["slow watcher"],
    isCovered: true,
    promise: "a reader that is late misses nothing, and keeps nobody else waiting",
    plan: (random) => ({ durationMs: randomBetween(random, [3_000, 15_000]), parameters: {} }),
    apply: ({ clients }, { durationMs }) => clients?.slowDownReaders(durationMs),
  },
  {
    group: "service",
    name: "many-watchers",
    items: ["10k watchers"],
    isCovered: true,
    promise: "each sees its events, in order and once",
    plan: (random) => ({
      durationMs: randomBetween(random, [1_000, 4_000]),
      // This case is rare, because ten thousand watchers take more CPU time than everything else in
      // a simulated minute.
      parameters: { count: randomChance(random, 0.02) ? 10_000 : randomBetween(random, [50, 500]) },
    }),
    apply: ({ clients }, planned) =>
      clients?.manyWatchers(numberParameter(planned, "count"), planned.durationMs),
  },
  {
    group: "service",
    name: "lease-expiry-under-pause",
    items: ["lease expiry under pause"],
    isCovered: true,
    promise: "no lease ends before its time; each ends within its bound once there is a leader",
    plan: (random) => ({ durationMs: randomBetween(random, LEASE_MS), parameters: {} }),
    apply: (context, { durationMs }) => (context.leader ?? context.member(0)).pause(durationMs),
  },
  {
    group: "service",
    name: "old-leader-revoke",
    items: ["old leader revoke"],
    isCovered: true,
    membersMin: 3,
    promise: "a leader that was deposed without knowing it ends no lease (etcd #12528, #15247)",
    plan: (random) => ({ durationMs: randomBetween(random, LEASE_MS), parameters: {} }),
    // The leader is disconnected and paused until, by its own clock, its leases have expired. When
    // it resumes, it has not yet heard of the new leader.
    apply: (context, { durationMs }) => {
      const { network } = context;
      const leader = context.leader ?? context.member(0);
      for (const { name } of context.membersExcept(leader)) {
        network.cut(name, leader.name);
        network.cut(leader.name, name);
      }
      leader.pause(durationMs * 0.9);
      return () => {
        for (const { name } of context.membersExcept(leader)) {
          network.restoreLink(name, leader.name);
          network.restoreLink(leader.name, name);
        }
      };
    },
  },
  {
    group: "service",
    name: "auth-change",
    items: ["auth change racing requests"],
    isCovered: true,
    promise:
      "nothing is done that the rights committed before do not allow, whenever it was asked for; rights are the same on all members (etcd #14571)",
    plan: (random) => ({ durationMs: randomBetween(random, [2_000, 10_000]), parameters: {} }),
    apply: ({ clients }, { durationMs }) => clients?.changePermissions(durationMs),
  },
  {
    group: "service",
    name: "token-expiry",
    items: ["token expiry mid-stream"],
    isCovered:
      "simulated clients are known by their certificates; tokens are tried on real members (packages/kv/test/users.long.test.ts)",
  },
  {
    group: "service",
    name: "overload",
    items: ["overload beyond capacity"],
    isCovered: true,
    promise:
      "what is too much is refused or late, nothing is done twice, and it is over when it ends",
    plan: (random) => ({
      durationMs: 0,
      parameters: { operations: randomBetween(random, [300, 2_000]) },
    }),
    apply: ({ clients }, planned) => clients?.burst(numberParameter(planned, "operations")),
  },
];
