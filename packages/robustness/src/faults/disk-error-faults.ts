/** Disks that report problems: no space, errors, long delays. No data is lost, because the problem is reported. */
import type { DiskArea, DiskFaults } from "../disk/disk-faults.ts";
import { randomBetween, randomChance, oneOf } from "../traffic/random-choices.ts";
import {
  pickAnyMember,
  type Fault,
  isParameterSet,
  leaderOrMember,
  numberParameter,
  textParameter,
} from "./fault.ts";

/** A member stops after a log write or sync fails (ARCHITECTURE.md). */
const STOPS =
  "the member stops itself rather than go on; it starts again when the disk is in order";
const ERROR_MS: readonly [number, number] = [200, 8_000];
/**
 * On a disk of this size, the free space that the fault `disk-fills` leaves is all within the
 * store's reserve.
 */
const FOREIGN_BYTES = 16 * 1024 * 1024;

export const DISK_ERROR_FAULTS: readonly Fault[] = [
  diskErrorFault("disk-full-log", "ENOSPC in log", ["log"], (faults) => faults.full),
  diskErrorFault("disk-full-image", "ENOSPC in snapshot", ["image"], (faults) => faults.full),
  diskErrorFault("disk-full-database", "ENOSPC in LevelDB", ["database"], (faults) => faults.full),
  diskErrorFault(
    "write-error",
    "EIO on write",
    ["log", "database", "image"],
    (faults) => faults.writeErrors,
  ),
  {
    group: "disk-errors",
    name: "disk-fills",
    items: ["ENOSPC in log", "ENOSPC in LevelDB"],
    isCovered: true,
    promise:
      "the member refuses writes within its reserve, and stops itself beyond it; a majority with room goes on",
    plan: (random, setting) => ({
      durationMs: randomBetween(random, [3_000, 20_000]),
      parameters: {
        ...pickAnyMember(random, setting),
        freeBytes: randomBetween(random, [1, 512]) * 1024,
        isShared: randomChance(random, 0.6),
      },
    }),
    apply: (context, planned) => {
      const member = context.member(numberParameter(planned, "member"));
      const { disk } = member;
      context.markDiskFailing(member);
      disk.faults.quotaBytes = disk.usedBytes + numberParameter(planned, "freeBytes");
      disk.faults.foreignBytes = isParameterSet(planned, "isShared") ? FOREIGN_BYTES : 0;
      return () => {
        disk.faults.quotaBytes = undefined;
        if (!member.isRunning) context.start(member);
      };
    },
  },
  {
    group: "disk-errors",
    name: "sync-error",
    items: ["EIO on fsync (must not retry and continue)"],
    isCovered: true,
    promise: `${STOPS}; a second sync would succeed and have lost the first one's pages (fsyncgate)`,
    // Unsynced data stays in the cache and never reaches the disk. From then on the disk is not
    // reliable.
    damages: true,
    plan: (random, { damageable }) => ({
      durationMs: randomBetween(random, ERROR_MS),
      parameters: {
        member: oneOf(random, damageable),
        area: oneOf(random, ["log", "database", "image"]),
        isOnce: randomChance(random, 0.5),
      },
    }),
    apply: (context, planned) => {
      const member = context.member(numberParameter(planned, "member"));
      const area = areaOf(textParameter(planned, "area"));
      context.markDiskLying(member);
      member.disk.faults.syncErrors.add(area);
      member.disk.faults.failsSyncsOnce = isParameterSet(planned, "isOnce");
      return () => {
        member.disk.faults.syncErrors.delete(area);
        member.disk.faults.failsSyncsOnce = false;
        if (!member.isRunning) context.start(member);
      };
    },
  },
  diskErrorFault(
    "read-error",
    "EIO on read",
    ["log", "database", "image"],
    (faults) => faults.readErrors,
  ),
  {
    group: "disk-errors",
    name: "slow-disk",
    items: ["slow disk"],
    isCovered: true,
    promise: "slower; where it is the leader's, perhaps an election",
    plan: (random, setting) => ({
      durationMs: randomBetween(random, [2_000, 15_000]),
      parameters: { ...pickAnyMember(random, setting), times: randomBetween(random, [3, 100]) },
    }),
    apply: (context, planned) => {
      const { faults } = context.member(numberParameter(planned, "member")).disk;
      faults.slowdown = numberParameter(planned, "times");
      faults.slowsOnlyReads = isParameterSet(planned, "onlyReads");
      return () => {
        faults.slowdown = 1;
        faults.slowsOnlyReads = false;
      };
    },
  },
  {
    group: "disk-errors",
    name: "sync-stall",
    items: ["fsync stall of seconds"],
    isCovered: true,
    promise:
      "nothing is acknowledged meanwhile that needs this disk; a majority without it goes on",
    plan: (random, setting) => ({
      durationMs: randomBetween(random, [1_000, 9_000]),
      parameters: pickAnyMember(random, setting),
    }),
    apply: (context, planned) => {
      const { faults } = context.member(numberParameter(planned, "member")).disk;
      const untilMs = context.world.nowMs + planned.durationMs;
      faults.stalledUntilMs = Math.max(faults.stalledUntilMs, untilMs);
      return () => {
        // Do not end a longer stall of the same disk.
        if (faults.stalledUntilMs <= untilMs) faults.stalledUntilMs = 0;
      };
    },
  },
  {
    group: "disk-errors",
    name: "disk-hang",
    items: ["fsync stall of seconds"],
    isCovered: true,
    promise: "the others go on, also if it is the leader's log or database; the member rejoins",
    plan: (random, setting) => ({
      durationMs: randomBetween(random, [4_000, 40_000]),
      parameters: {
        ...pickAnyMember(random, setting),
        leader: randomChance(random, 0.6),
        device: oneOf(random, ["log", "database", "both"]),
      },
    }),
    apply: (context, planned) => {
      const { hungUntilMs } = leaderOrMember(context, planned).disk.faults;
      const untilMs = context.world.nowMs + planned.durationMs;
      const device = textParameter(planned, "device");
      if (device !== "database") hungUntilMs.log = Math.max(hungUntilMs.log, untilMs);
      if (device !== "log") hungUntilMs.database = Math.max(hungUntilMs.database, untilMs);
    },
  },
  {
    group: "disk-errors",
    name: "crawling-disk",
    items: ["slow disk"],
    isCovered: true,
    promise: "a write takes up to seconds: the others go on; if all disks crawl, the leader stays",
    plan: (random, setting) => ({
      durationMs: randomBetween(random, [4_000, 20_000]),
      parameters: {
        ...pickAnyMember(random, setting),
        leader: randomChance(random, 0.6),
        all: randomChance(random, 0.25),
        times: randomBetween(random, [100, 1_500]),
      },
    }),
    apply: (context, planned) => {
      const members = isParameterSet(planned, "all")
        ? context.members
        : [leaderOrMember(context, planned)];
      for (const { disk } of members) disk.faults.slowdown = numberParameter(planned, "times");
      return () => {
        for (const { disk } of members) disk.faults.slowdown = 1;
      };
    },
  },
];

function diskErrorFault(
  name: string,
  item: string,
  areas: readonly DiskArea[],
  switchOf: (faults: DiskFaults) => Set<DiskArea>,
): Fault {
  return {
    group: "disk-errors",
    name,
    items: [item],
    isCovered: true,
    promise: STOPS,
    plan: (random, setting) => ({
      durationMs: randomBetween(random, ERROR_MS),
      parameters: { ...pickAnyMember(random, setting), area: oneOf(random, areas) },
    }),
    apply: (context, planned) => {
      const member = context.member(numberParameter(planned, "member"));
      const area = areaOf(textParameter(planned, "area"));
      const switched = switchOf(member.disk.faults);
      context.markDiskFailing(member);
      switched.add(area);
      return () => {
        switched.delete(area);
        if (!member.isRunning) context.start(member);
      };
    },
  };
}

export function areaOf(text: string): DiskArea {
  if (text === "log" || text === "database" || text === "image") return text;
  throw new Error(`Cannot apply a fault to the area "${text}", expected log, database or image`);
}
