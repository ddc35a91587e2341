/**
 * A mutant is the real code with one mistake. If the suite does not find it, the suite has a gap. A
 * mutant is data: texts that are replaced in one source file when a process loads it
 * (`mutant-loader.ts`). No file on disk is changed, and other processes are not affected.
 */

import type { Guarantee } from "../check/guarantees.ts";
import type { ScheduledFault } from "../faults/fault.ts";
import type { MemberFlags } from "../member/simulated-member.ts";
import type { RolloutGuarantee } from "../rollout/rollout-guarantees.ts";
import type { SpaceGuarantee } from "../simulation/simulate-space.ts";
import type { RunConditions } from "../simulation/simulation.ts";
import type { TrafficProfile } from "../traffic/traffic-profile.ts";

/** The guarantees of the checkers for histories and members, and those that a simulation checks itself. */
export type CheckedGuarantee =
  | Guarantee
  | RolloutGuarantee
  | SpaceGuarantee
  | "no-crash"
  | "liveness"
  | "progress-after-heal"
  | "members-equal"
  /** Violations in a simulation of raft's cores: see packages/raft/src/testing/simulation.ts. */
  | "raft-group"
  /** Violations in a simulation of one HTTP/2 connection: see packages/rpc/src/testing/simulate-link.ts. */
  | "link-used-well"
  /** Violations in a simulation of one state machine: see packages/kv/src/testing/simulate-rebuilds.ts. */
  | "rebuilt-as-served"
  /** The promises of `sagong deploy`: see test/deploy/year/promises.ts. */
  | "one-writer"
  | "last-copy"
  | "good-backup"
  | "runs-what-was-built"
  | "advice-works";

/** The etcd issue whose class of bug is recreated, or a class of our own. */
export type MutantClass = `etcd #${string}` | `own: ${string}`;

export interface Mutant {
  /** A name in kebab-case, for `--only` and reports. */
  readonly name: string;
  readonly class: MutantClass;
  /** The mistake, as a sentence about the behaviour of the changed code. */
  readonly mistake: string;
  /** The source file, relative to the repository's root: `packages/<name>/src/….ts`. */
  readonly file: string;
  /** The changes that make the mistake. One mistake may need several lines of one file. */
  readonly edits: readonly Edit[];
  /** Guarantees that may catch the mutant. If a different guarantee catches it, find out why. */
  readonly expects: readonly CheckedGuarantee[];
  readonly hints: MutantHints;
  /** The simulation that must find the mutant. Default: "store". */
  readonly simulation?: SimulationName;
}

/**
 * `rollout` simulates the orchestrator (simulate-rollout.ts). `raft` simulates only raft's cores
 * (simulate-group.ts). `state` simulates one state machine (simulate-state.ts). `space` fills
 * small disks (simulate-space.ts). `link` simulates one HTTP/2 connection on a drawn link.
 * `year` types the commands of a deployed project (test/deploy/year).
 */
export type SimulationName = "store" | "rollout" | "raft" | "state" | "space" | "link" | "year";

export interface Edit {
  /** Text to find in the source. Must occur exactly once. */
  readonly find: string;
  readonly replace: string;
}

/** Options for runs in which the mistake is likely to matter. Default: the simulator's own choice. */
export interface MutantHints {
  readonly members?: 1 | 2 | 3 | 5;
  /** Duration of the safety phase. */
  readonly safetyMs?: number;
  /** Names of faults or groups in the catalogue. */
  readonly faults?: readonly string[];
  /** A fixed schedule instead of random faults, for mistakes that need a certain order. */
  readonly schedule?: readonly ScheduledFault[];
  /** Default: "plain". */
  readonly conditions?: RunConditions;
  readonly profile?: TrafficProfile;
  readonly flags?: MemberFlags;
  /** Smaller blocks are stored in LevelDB. Default: most blocks are in files. */
  readonly blockBytesMin?: number;
  /** The workload of a simulated control plane (`rollout/workloads`). */
  readonly workload?: string;
  /** The first seed to try. It has caught the mutant before. */
  readonly seed?: number;
}

/** Returns the source with the mistake. Throws if a text does not occur exactly once. */
export function mutate(code: string, { name, file, edits }: Mutant): string {
  let mutated = code;
  for (const { find, replace } of edits) {
    // Count in the original code: an edit must not match text that another edit has inserted.
    const count = code.split(find).length - 1;
    if (count !== 1) {
      throw new Error(
        `Cannot make the mutant ${name}: its text is ${count} times in ${file}, expected once: ${find}`,
      );
    }
    mutated = mutated.replace(find, () => replace);
  }
  return mutated;
}
