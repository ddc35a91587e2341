/** Mistakes that let one troubled member stop a healthy majority, or keep it from catching up. */
import { CONTENDED, SHORT_LOG } from "./mutant-hints.ts";
import type { Mutant } from "./mutant.ts";

export const PROGRESS_MUTANTS: readonly Mutant[] = [
  {
    name: "hung-log-unnoticed",
    class: "own: progress during faults",
    mistake: "a leader whose log hangs goes on sending heartbeats, and proposals wait for its disk",
    file: "packages/raft/src/node/disk-watch.ts",
    edits: [{ find: "return this.#host.disk.busyTicks;", replace: "return 0;" }],
    expects: ["progress-during-faults"],
    hints: { members: 3, safetyMs: 24_000, faults: ["disk-hang"] },
  },
  {
    name: "one-full-disk-stops-all",
    class: "own: progress during faults",
    mistake: "a member whose disk is nearly full makes all members refuse writes",
    file: "packages/kv/src/upkeep/publish-space-alarm.ts",
    edits: [{ find: "quota.isAlarmed && !this.isFullAlone", replace: "quota.isAlarmed" }],
    expects: ["progress-during-faults"],
    hints: { members: 3, safetyMs: 60_000, faults: ["disk-fills"] },
  },
  {
    name: "large-request-in-one-turn",
    class: "own: progress during faults",
    mistake: "a member deletes or compares a whole range before it handles anything else",
    file: "packages/kv/src/mvcc/work-budget.ts",
    edits: [{ find: "this.#keys += step.value;", replace: "" }],
    expects: ["short-turns"],
    hints: { members: 3, safetyMs: 24_000, faults: ["overload", "kill-leader"] },
  },
  {
    name: "log-compacted-behind-snapshot",
    class: "own: progress during faults",
    mistake: "a leader drops the entries after a snapshot while it sends the snapshot",
    file: "packages/raft/src/core/progress.ts",
    edits: [{ find: "this.isCatchingUp = true;", replace: "" }],
    expects: ["one-snapshot-suffices"],
    hints: {
      members: 3,
      safetyMs: 30_000,
      faults: ["blackhole-until-snapshot", "slow-disk", "slow-link"],
      flags: SHORT_LOG,
      profile: CONTENDED,
    },
  },
];
