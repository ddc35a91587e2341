/**
 * Faults that put a member so far behind that it needs a snapshot, and faults during the snapshot
 * transfer. Each fault first disconnects a follower. A client then writes more entries than the
 * leader's log keeps, so that the follower's next entry is dropped.
 */
import type { SimulatedMember } from "../member/simulated-member.ts";
import { randomBetween } from "../traffic/random-choices.ts";
import { type Fault, numberParameter } from "./fault.ts";
import type { FaultContext, Undo } from "./fault-context.ts";

/**
 * Maximum number of entries written to force a snapshot. If a member's log keeps more entries than
 * this, no snapshot is forced.
 */
const ENTRIES_MAX = 1_500;
/** Interval between writes. Operations that arrive together become a single entry. */
const ENTRY_EVERY_MS = 4;
/** etcd's defaults, for members without their own values. */
const SNAPSHOT_COUNT = 10_000;
const CATCH_UP_ENTRIES = 5_000;
/**
 * The fraction of the fault's duration during which the member is disconnected. The snapshot is
 * transferred in the remaining time.
 */
const AWAY_SHARE = 0.7;
/** A complete snapshot replaces the state within a few milliseconds. */
const LOOK_MS = 0.5;
const SWAP_SHARE = 0.01;

export const SNAPSHOT_FAULTS: readonly Fault[] = [
  interruptedSnapshotFault(
    "install-killed",
    "install interrupted by kill",
    (context, member, afterMs) => {
      let up: Undo = () => {};
      const cancel = context.after(afterMs, () => {
        up = context.down([member], "process");
      });
      return () => {
        cancel();
        up();
      };
    },
  ),
  interruptedSnapshotFault(
    "install-overtaken",
    "install interrupted by second snapshot",
    (context, member, afterMs) => {
      let back: Undo = () => {};
      const cancel = context.after(afterMs, () => {
        back = isolateUntilSnapshotNeeded(context, member);
        context.after(2_000, () => back());
      });
      return () => {
        cancel();
        back();
      };
    },
  ),
  interruptedSnapshotFault(
    "install-power-loss",
    "install interrupted by kill",
    (context, member, afterMs) => {
      let end: Undo = () => {};
      let isDone = false;
      const stop = context.repeat(
        () => LOOK_MS,
        () => {
          if (isDone || !member.disk.isSnapshotComplete) return;
          isDone = true;
          end = context.after(afterMs * SWAP_SHARE, () => {
            end = context.down([member], "power");
          });
        },
      );
      return () => {
        stop();
        end();
      };
    },
  ),
  interruptedSnapshotFault(
    "install-compacted",
    "install interrupted by compaction",
    (context, _, afterMs) =>
      context.repeat(
        () => afterMs,
        () => context.clients?.compactNow(),
      ),
  ),
  interruptedSnapshotFault("blackhole-until-snapshot", "blackhole until snapshot", () => () => {}),
];

function interruptedSnapshotFault(
  name: string,
  item: string,
  interrupt: (context: FaultContext, member: SimulatedMember, afterMs: number) => Undo,
): Fault {
  return {
    group: "snapshot",
    name,
    items: [item],
    isCovered: true,
    membersMin: 3,
    promise: "the member has the whole state or the old one, never a part; watches see no gap",
    plan: (random) => ({
      durationMs: randomBetween(random, [4_000, 12_000]),
      parameters: { afterMs: randomBetween(random, [1, 400]) },
    }),
    apply: (context, planned) => {
      const member = context.follower;
      const back = isolateUntilSnapshotNeeded(context, member);
      let end: Undo = () => {};
      const cancel = context.after(planned.durationMs * AWAY_SHARE, () => {
        back();
        end = interrupt(context, member, numberParameter(planned, "afterMs"));
      });
      return () => {
        cancel();
        back();
        end();
      };
    },
  };
}

/**
 * Disconnects the member while the others write more entries than their logs keep. Also breaks the
 * connections, as TCP does after some time. Otherwise the connections would deliver the missing
 * entries once the link is restored, and no snapshot would be needed.
 */
function isolateUntilSnapshotNeeded(context: FaultContext, member: SimulatedMember): Undo {
  const { network, clients } = context;
  const others = context.membersExcept(member);
  for (const { name } of others) {
    network.cut(name, member.name);
    network.cut(member.name, name);
    network.breakConnections(name, member.name);
  }
  const { snapshotCount, snapshotCatchUpEntries } = member.flags;
  const kept = (snapshotCount ?? SNAPSHOT_COUNT) + (snapshotCatchUpEntries ?? CATCH_UP_ENTRIES);
  const writer = context.leader ?? others[0];
  if (kept <= ENTRIES_MAX && writer) {
    clients?.writesAt(writer.name, { operations: kept, everyMs: ENTRY_EVERY_MS });
  }
  return () => {
    for (const { name } of others) {
      network.restoreLink(name, member.name);
      network.restoreLink(member.name, name);
    }
  };
}
