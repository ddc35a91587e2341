/** Processes that die, are paused, or run very slowly. */
import { randomBelow } from "@sagong/base";
import type { ChaosMember } from "../member.ts";
import { pick } from "../../../support/pick.ts";
import { pickMajority, pickFollower, pickMember, shuffle } from "./choices.ts";
import type { ChaosFault, FaultContext } from "./fault.ts";

/** More than twice the usual election timeout, so that a paused leader has been replaced. */
const LONG_PAUSE_MS = [2_500, 5_000] as const;
const SHORT_PAUSE_MS = [100, 700] as const;
const STORM_STARTS = 4;
const SQUEEZE_MS = [2_000, 5_000] as const;
const MORE_KIB_MAX = 16_384;
const BYTES_PER_KIB = 1_024;
/** Part of each period for which the process is paused. */
const THROTTLE = { periodMs: 50, stoppedMs: 40, rounds: 60 } as const;

export const PROCESS_FAULTS: readonly ChaosFault[] = [
  {
    group: "process",
    name: "kill-leader",
    strike: async (scene) => await kill(scene, [await scene.cluster.leader()]),
  },
  {
    group: "process",
    name: "kill-follower",
    strike: async (scene) => await kill(scene, [await pickFollower(scene)]),
  },
  {
    group: "process",
    name: "kill-majority",
    strike: async (scene) => await kill(scene, await pickMajority(scene)),
  },
  {
    group: "process",
    name: "kill-all",
    strike: async (scene) => await kill(scene, scene.cluster.members),
  },
  { group: "process", name: "restart-storm", strike: restartStorm },
  {
    group: "process",
    name: "pause-under-election-timeout",
    strike: async (scene) => await pause(scene, await scene.cluster.leader(), SHORT_PAUSE_MS),
  },
  {
    group: "process",
    name: "pause-leader",
    strike: async (scene) => await pause(scene, await scene.cluster.leader(), LONG_PAUSE_MS),
  },
  {
    group: "process",
    name: "pause-follower",
    strike: async (scene) => await pause(scene, await pickFollower(scene), LONG_PAUSE_MS),
  },
  { group: "process", name: "cpu-throttle", strike: throttle },
  {
    group: "process",
    name: "memory-pressure",
    needsMemoryLimits: true,
    isBeyondEtcdValidator: true,
    strike: limitMemory,
  },
];

async function kill(scene: FaultContext, members: readonly ChaosMember[]): Promise<void> {
  for (const member of members) scene.note("kill -9", member);
  await Promise.all(members.map((member) => member.kill()));
  await scene.hold(100, 2_500);
  for (const member of members) member.launch();
}

/** Kills a member repeatedly at random moments of its start. */
async function restartStorm(scene: FaultContext): Promise<void> {
  const members = shuffle(scene.random, scene.cluster.members);
  for (let i = 0; i < STORM_STARTS; i++) {
    const member = pick(scene.random, members);
    scene.note("kill -9, and again", member);
    await member.kill();
    member.launch();
    await scene.hold(50, 900);
  }
}

async function pause(
  scene: FaultContext,
  member: ChaosMember,
  [leastMs, mostMs]: readonly [number, number],
): Promise<void> {
  scene.note("SIGSTOP", member);
  member.pause();
  await scene.hold(leastMs, mostMs);
  scene.note("SIGCONT", member);
  member.resume();
}

async function throttle(scene: FaultContext): Promise<void> {
  const member = pickMember(scene);
  scene.note(`runs ${THROTTLE.periodMs - THROTTLE.stoppedMs} of ${THROTTLE.periodMs} ms`, member);
  for (let i = 0; i < THROTTLE.rounds; i++) {
    member.pause();
    await scene.hold(THROTTLE.stoppedMs, THROTTLE.stoppedMs);
    member.resume();
    await scene.hold(
      THROTTLE.periodMs - THROTTLE.stoppedMs,
      THROTTLE.periodMs - THROTTLE.stoppedMs,
    );
  }
}

/**
 * Gives a member almost no additional memory while clients send it large requests. The kernel drops
 * pages that it can read again (the program's own code), and kills the process if that is not
 * enough.
 */
async function limitMemory(scene: FaultContext): Promise<void> {
  const member = pickMember(scene);
  const moreKib = randomBelow(scene.random, MORE_KIB_MAX);
  scene.note(`gets ${moreKib} KiB more memory, and no more`, member);
  member.allowExitDuring("its memory is short");
  member.limitMemory(moreKib * BYTES_PER_KIB);
  scene.clients.sendLargeRequests(SQUEEZE_MS[0]);
  await scene.hold(...SQUEEZE_MS);
}
