/**
 * Disks that lose unsynced data, as every disk may, and disks that lie: they lose, change or
 * exchange data that they had confirmed. The first kind must have no consequences.
 *
 * The second kind is either noticed, and the member refuses to start or stops. Or it causes
 * amnesia: a log that was cut off looks like one whose last write was torn. Raft tolerates this for
 * a member that the others do not need at that time (F1 in fault-context.ts). So each of these faults
 * strikes at such a moment, between two processes.
 */
import type { SimulatedMember } from "../member/simulated-member.ts";
import { randomBetween, oneOf } from "../traffic/random-choices.ts";
import { areaOf } from "./disk-error-faults.ts";
import {
  pickAnyMember,
  type Fault,
  numberParameter,
  type ScheduledFault,
  textParameter,
} from "./fault.ts";
import type { DamageKind, FaultContext, Undo } from "./fault-context.ts";

const NOTHING_LOST = "nothing acknowledged is lost: a majority had synced it first";
const NOTICED_OR_MENDED =
  "the member refuses to start, or stops, or is brought up to date by the others; never a wrong answer";
const DOWN_MS: readonly [number, number] = [50, 6_000];
const LYING_MS: readonly [number, number] = [4_000, 15_000];
/** The fraction of the fault's duration during which the disk lies, before the power loss. */
const BEFORE_LOSS = 0.5;
const SNAPSHOT_LOOK_MS = 5;

export const DISK_LIE_FAULTS: readonly Fault[] = [
  powerLossFault("power-loss", (context, planned) => [
    context.member(numberParameter(planned, "member")),
  ]),
  powerLossFault("power-loss-all", ({ members }) => members),
  {
    group: "disk-lies",
    name: "torn-write",
    items: ["torn write at each byte boundary"],
    isCovered: true,
    promise: `a torn record at the log's very end is cut; ${NOTHING_LOST}`,
    plan: (random, setting) => ({
      durationMs: randomBetween(random, DOWN_MS),
      parameters: pickAnyMember(random, setting),
    }),
    apply: (context, planned) => {
      const member = context.member(numberParameter(planned, "member"));
      member.disk.faults.tearing = "bytes";
      const up = context.down([member], "power");
      member.disk.faults.tearing = "sectors";
      return up;
    },
  },
  lyingDiskFault("lying-sync", "lost synced writes (a sync that lies)", ({ disk }, planned) => {
    const area = areaOf(textParameter(planned, "area"));
    disk.faults.lyingSyncs.add(area);
    return () => void disk.faults.lyingSyncs.delete(area);
  }),
  lyingDiskFault("lost-names", "rename without dir fsync", ({ disk }) => {
    disk.faults.ignoresFolderSyncs = true;
    return () => {
      disk.faults.ignoresFolderSyncs = false;
    };
  }),
  lyingDiskFault("misdirected-write", "misdirected write", ({ disk }) => {
    disk.misdirectNextWrite();
    return () => {};
  }),
  diskDamageFault("bit-flip-log", "bit-flip in log", ({ disk }) => void disk.flipBit("log"), {
    promise: "the member refuses to start: what was acknowledged is not cut off like a torn write",
    // Each record has a checksum, and a single wrong bit cannot be the result of a crash.
    isNoticed: true,
  }),
  {
    group: "disk-lies",
    name: "bit-flip-image",
    items: ["bit-flip in snapshot", "corrupted chunk"],
    isCovered: true,
    promise: "the image is refused when it is complete, and asked for again",
    damages: true,
    plan: (random, { damageable }) => ({
      durationMs: randomBetween(random, [5_000, 20_000]),
      parameters: { member: oneOf(random, damageable) },
    }),
    // Damages the first snapshot that arrives.
    apply: (context, planned) => {
      const member = context.member(numberParameter(planned, "member"));
      let isDone = false;
      return context.repeat(
        () => SNAPSHOT_LOOK_MS,
        () => {
          if (isDone || member.disk.flipBit("image") === undefined) return;
          isDone = true;
          context.markDataDamaged(member);
        },
      );
    },
  },
  diskDamageFault(
    "bit-flip-database",
    "bit-flip in LevelDB",
    ({ disk }) => void disk.flipBit("database"),
  ),
  diskDamageFault("truncated-log", "truncated file", ({ disk }) => void disk.truncateFile("log")),
  diskDamageFault(
    "truncated-database",
    "truncated file",
    ({ disk }) => void disk.truncateFile("database"),
  ),
  emptyDirectoryFault("wiped-data-dir", {
    item: "deleted data dir",
    group: "disk-lies",
    toldMs: [500, 9_000],
  }),
  {
    group: "disk-lies",
    name: "old-data-dir",
    items: ["old copy of data dir restored"],
    isCovered: true,
    promise: NOTICED_OR_MENDED,
    damages: true,
    plan: (random, { damageable }) => ({
      durationMs: randomBetween(random, LYING_MS),
      parameters: { member: oneOf(random, damageable) },
    }),
    apply: (context, planned) => {
      const member = context.member(numberParameter(planned, "member"));
      const up = context.down([member], "process");
      const copy = member.disk.copy();
      up();
      return scheduleFaultStart(context, planned, () =>
        context.restartWithDataLoss(member, () => member.disk.restore(copy)),
      );
    },
  },
];

function powerLossFault(
  name: string,
  whom: (context: FaultContext, planned: ScheduledFault) => readonly SimulatedMember[],
): Fault {
  return {
    group: "disk-lies",
    name,
    items: ["lost unsynced writes (power loss)"],
    isCovered: true,
    promise: NOTHING_LOST,
    plan: (random, setting) => ({
      durationMs: randomBetween(random, DOWN_MS),
      parameters: pickAnyMember(random, setting),
    }),
    apply: (context, planned) => context.down(whom(context, planned), "power"),
  };
}

/** A fault in which the disk lies for a while, followed by a power loss. */
function lyingDiskFault(
  name: string,
  item: string,
  begin: (member: SimulatedMember, planned: ScheduledFault) => Undo,
): Fault {
  return {
    group: "disk-lies",
    name,
    items: [item],
    isCovered: true,
    promise: NOTICED_OR_MENDED,
    damages: true,
    plan: (random, { damageable }) => ({
      durationMs: randomBetween(random, LYING_MS),
      parameters: { member: oneOf(random, damageable), area: oneOf(random, ["log", "database"]) },
    }),
    apply: (context, planned) => {
      const member = context.member(numberParameter(planned, "member"));
      context.markDiskLying(member);
      const end = begin(member, planned);
      const stop = scheduleFaultStart(context, planned, () =>
        context.restartWithDataLoss(member, () => member.kill("power")),
      );
      return () => {
        stop();
        end();
      };
    },
  };
}

/** A fault that damages the disk while the member is down. */
function diskDamageFault(
  name: string,
  item: string,
  strike: (member: SimulatedMember) => void,
  options: DamageKind & { readonly group?: Fault["group"]; readonly promise?: string } = {},
): Fault {
  const { group = "disk-lies", promise = NOTICED_OR_MENDED } = options;
  return {
    group,
    name,
    items: [item],
    isCovered: true,
    promise,
    damages: true,
    plan: (random, { damageable }) => ({
      durationMs: randomBetween(random, LYING_MS),
      parameters: { member: oneOf(random, damageable) },
    }),
    apply: (context, planned) => {
      const member = context.member(numberParameter(planned, "member"));
      return context.restartWithDataLoss(member, () => strike(member), options);
    },
  };
}

/**
 * A fault that empties the data directory. This is the only damage that may happen at any moment,
 * because the store itself must handle this kind of data loss.
 */
export function emptyDirectoryFault(
  name: string,
  about: {
    readonly item: string;
    readonly group: Fault["group"];
    /** Milliseconds until the operator asks to refill the member from the other members. */
    readonly toldMs: readonly [number, number];
  },
): Fault {
  return {
    group: about.group,
    name,
    items: [about.item],
    isCovered: true,
    promise:
      "nothing acknowledged is lost; the member refuses to start, is told that its data is gone, and is filled from the others",
    damages: true,
    plan: (random, { damageable }) => ({
      durationMs: randomBetween(random, [10_000, 20_000]),
      parameters: {
        member: oneOf(random, damageable),
        toldAfterMs: randomBetween(random, about.toldMs),
      },
    }),
    apply: (context, planned) =>
      context.emptyAndRestart(
        context.member(numberParameter(planned, "member")),
        numberParameter(planned, "toldAfterMs"),
      ),
  };
}

function scheduleFaultStart(
  context: FaultContext,
  { durationMs }: ScheduledFault,
  begin: () => Undo,
): Undo {
  let undo: Undo = () => {};
  const cancel = context.after(durationMs * BEFORE_LOSS, () => {
    undo = begin();
  });
  return () => {
    cancel();
    undo();
  };
}
