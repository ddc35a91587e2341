/**
 * Disks that are full, fail, are slow, lose power, or lie. surroundings.c causes these faults below
 * the member's data folder. Only the full disk is real.
 *
 * Not covered: read errors (LevelDB reads with mmap, which a library cannot intercept), flipped
 * bits, and file names that are lost with the power. The simulator's disk covers them.
 */
import { errorText, randomBelow } from "@sagong/base";
import type { ChaosMember } from "../member.ts";
import { EIO, type Switch } from "../surroundings/surroundings.ts";
import { pickMajority, pickFollower, pickMember } from "./choices.ts";
import type { ChaosFault, FaultContext } from "./fault.ts";

const BAD_MS = [1_500, 4_000] as const;
const US_PER_MS = 1000;
const LEFT_BYTES_MAX = 64 * 1024;

export const DISK_FAULTS: readonly ChaosFault[] = [
  {
    group: "disk-errors",
    name: "full-leader",
    strike: async (scene) => await fillMemberDisk(scene, await scene.cluster.leader()),
  },
  {
    group: "disk-errors",
    name: "full-follower",
    strike: async (scene) => await fillMemberDisk(scene, await pickFollower(scene)),
  },
  {
    group: "disk-errors",
    name: "write-error",
    strike: async (scene) => await failDiskOperation(scene, pickMember(scene), "writeErrno"),
  },
  {
    group: "disk-errors",
    name: "sync-error-leader",
    strike: async (scene) => await failSync(scene, await scene.cluster.leader()),
  },
  {
    group: "disk-errors",
    name: "sync-error-follower",
    strike: async (scene) => await failSync(scene, await pickFollower(scene)),
  },
  { group: "disk-errors", name: "slow-disk", strike: slowDownDisk },
  { group: "disk-errors", name: "sync-stall", strike: syncStall },
  {
    group: "disk-lies",
    name: "power-loss-one",
    strike: async (scene) => await losePower(scene, [pickMember(scene)]),
  },
  {
    group: "disk-lies",
    name: "power-loss-majority",
    strike: async (scene) => await losePower(scene, await pickMajority(scene)),
  },
  {
    group: "disk-lies",
    name: "power-loss-all",
    strike: async (scene) => await losePower(scene, scene.cluster.members),
  },
  {
    group: "disk-lies",
    name: "lying-sync",
    isAlone: true,
    // The leader believes that this member still has the lost entries. Only the next snapshot
    // repairs that.
    progressLimitMs: 120_000,
    strike: fakeSyncOnFollower,
  },
  {
    group: "disk-lies",
    name: "deleted-data-dir",
    isAlone: true,
    progressLimitMs: 120_000,
    strike: deletedDataDir,
  },
  { group: "disk-lies", name: "lying-sync-everywhere", isFatal: true, strike: fakeSyncEverywhere },
];

async function fillMemberDisk(scene: FaultContext, member: ChaosMember): Promise<void> {
  const leftBytes = randomBelow(scene.random, LEFT_BYTES_MAX);
  scene.note(`its disk is full but for ${leftBytes} bytes`, member);
  member.allowExitDuring("its disk is full");
  member.fillDisk(leftBytes);
  await scene.hold(...BAD_MS);
}

async function failDiskOperation(
  scene: FaultContext,
  member: ChaosMember,
  what: Switch,
): Promise<void> {
  const { surroundings } = member;
  const before = surroundings.count("failures");
  scene.note(`EIO: ${what}`, member);
  member.allowExitDuring("its disk fails");
  surroundings.set(what, EIO);
  await scene.hold(...BAD_MS);
  scene.note(`${surroundings.count("failures") - before} calls failed`, member);
}

/** The kernel drops data that it could not write, so the data is lost when the member ends. */
async function failSync(scene: FaultContext, member: ChaosMember): Promise<void> {
  await failDiskOperation(scene, member, "syncErrno");
  await losePower(scene, [member]);
}

async function slowDownDisk(scene: FaultContext): Promise<void> {
  const member = pickMember(scene);
  const delayMs = 5 + randomBelow(scene.random, 150);
  scene.note(`each sync takes ${delayMs} ms`, member);
  member.surroundings.set("syncDelayUs", delayMs * US_PER_MS);
  await scene.hold(...BAD_MS);
}

async function syncStall(scene: FaultContext): Promise<void> {
  const member = pickMember(scene);
  scene.note("syncs do not return", member);
  member.surroundings.set("syncDelayUs", 60_000 * US_PER_MS);
  await scene.hold(2_000, 6_000);
}

async function losePower(scene: FaultContext, members: readonly ChaosMember[]): Promise<void> {
  await Promise.all(members.map((member) => member.kill()));
  for (const member of members) {
    const { files, writes } = await member.losePower(scene.random);
    scene.note(`loses power, and ${writes} writes to ${files} files`, member);
  }
  await scene.hold(100, 1_500);
  for (const member of members) member.launch();
}

/**
 * The disk of one follower lies and then loses power, while all other members are healthy and have
 * the acknowledged data. Combined with another fault, this one could destroy the only copy without
 * any bug in the store.
 */
async function fakeSyncOnFollower(scene: FaultContext): Promise<void> {
  const member = await pickFollower(scene);
  member.surroundings.set("isLying", 1);
  scene.note("its syncs do nothing and say that they did", member);
  await scene.hold(...BAD_MS);
  member.surroundings.heal();
  member.allowExitDuring("its disk has lied");
  await losePower(scene, [member]);
  try {
    await member.ready();
  } catch (error) {
    // The member has noticed the loss. The test follows its advice and wipes it, because its peers
    // have all data.
    scene.note(
      `refuses to start, and is wiped: ${errorText(error).trimEnd().split("\n").at(-1)}`,
      member,
    );
    member.wipe();
  }
}

/** One follower restarts without its data, while all other members are healthy. */
async function deletedDataDir(scene: FaultContext): Promise<void> {
  const member = await pickFollower(scene);
  scene.note("kill -9, and its data directory is deleted", member);
  await member.kill();
  member.wipe();
  await scene.hold(100, 1_500);
}

/**
 * A fault that no store can survive, because acknowledged data exists nowhere. All members are
 * paused at one moment, and from then on all disks fake their syncs. Afterwards the disks return to
 * their state at that moment, as after a kill -9 of all members. All members start again, and only
 * the clients that received an acknowledgement can notice the loss. (If a disk loses only some
 * writes and keeps all file names, its member detects the damage and refuses to start, so no client
 * gets a wrong answer. `lying-sync` does this to one member.)
 */
async function fakeSyncEverywhere(scene: FaultContext): Promise<void> {
  const { members } = scene.cluster;
  await Promise.all(members.map((member) => member.pauseAllThreads()));
  for (const member of members) {
    member.saveDisk();
    member.surroundings.set("isLying", 1);
  }
  for (const member of members) member.resume();
  scene.note("what all members write from now on, and sync, is kept by no disk");
  await scene.everyMemberWrites();
  await Promise.all(members.map((member) => member.kill()));
  for (const member of members) {
    member.restoreDisk();
    scene.note("loses power, and all that it acknowledged since then", member);
  }
}
