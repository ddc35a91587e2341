/**
 * Generates the programs of a comparison. A program depends only on the settings and on its number,
 * so it can run again alone.
 *
 * Every program has requests of KV and Lease. Every other group of steps appears only in some
 * programs. The remaining programs are then faster, and run longer before they hit an alarm or a
 * known bug of etcd.
 */
import { type Random, randomBelow, seededRandom } from "@sagong/base";
import { AuthService, LeaseService } from "@sagong/kv/testing";
import * as fc from "fast-check";
import type { Arbitrary } from "fast-check";
import {
  arbitraryAuthStep,
  aSwitchOfAuth,
  arbitraryAuthSetup,
  arbitraryCallers,
} from "./auth-steps.ts";
import { CONTEST_PATH } from "./contest.ts";
import { type KeySet, keySets } from "./key-sets.ts";
import { arbitraryKvStep, aLeaseStep } from "./kv-steps.ts";
import { aMaintenanceStep, aRenewal } from "./maintenance-steps.ts";
import { aMemberStep } from "./member-steps.ts";
import { aQueueStep } from "./queue-steps.ts";
import { PRESENT_REVISION, REBUILDS, type RequestStep, type Step } from "./step.ts";
import { arbitraryWatchStep } from "./watch-steps.ts";

export interface ProgramSettings {
  readonly seed: number;
  /**
   * One in this many programs has a rebuild. The kinds of rebuilds take turns. Use 0 for no
   * rebuilds.
   */
  readonly rebuildEvery: number;
  /** Minor release of the original etcd. */
  readonly minor: number;
}

const STEPS_MIN = 20;
const STEPS_MAX = 400;
/** One in this many programs runs with authentication. */
const GUARDED_EVERY = 6;
/** The largest number of programs in one run. Seeds of different runs then share no program. */
const PROGRAMS_MAX = 2 ** 22;

interface StepGroup {
  readonly weight: number;
  readonly arbitrary: Arbitrary<RequestStep>;
  /** One in this many programs contains the group. */
  readonly every: number;
}

export class ProgramGenerator {
  readonly #settings: ProgramSettings;
  readonly #sets: readonly { readonly set: KeySet; readonly groups: readonly StepGroup[] }[];

  constructor(settings: ProgramSettings) {
    this.#settings = settings;
    this.#sets = keySets().map((set) => ({ set, groups: groupsOf(set, settings.minor) }));
  }

  /** `number` begins at 0. */
  async at(number: number): Promise<readonly Step[]> {
    const { seed, rebuildEvery, minor } = this.#settings;
    const random = seededRandom(seed * PROGRAMS_MAX + number);
    const chosen = this.#sets[randomBelow(random, this.#sets.length)];
    if (!chosen) throw new Error("There is no set of keys");
    const groups = chosen.groups.filter(({ every }) => randomBelow(random, every) === 0);
    const length = STEPS_MIN + randomBelow(random, STEPS_MAX - STEPS_MIN);
    const exactly = { minLength: length, maxLength: length };
    let steps: readonly RequestStep[] = await sampleArbitrary(
      random,
      fc.array(fc.oneof(...groups), exactly),
    );
    let setup: readonly Step[] = [];
    // Authentication is used only since etcd 3.5, because 3.4 lacks later security fixes.
    if (randomBelow(random, GUARDED_EVERY) === 0 && minor >= 5) {
      setup = await sampleArbitrary(random, arbitraryAuthSetup(chosen.set));
      const users = await sampleArbitrary(random, arbitraryCallers(length));
      steps = steps.map((step, i) => (users[i] === undefined ? step : { ...step, user: users[i] }));
    }
    if (!this.hasRebuild(number)) return [...setup, ...steps];
    return [...setup, ...withRebuild(steps, Math.floor(number / rebuildEvery), random)];
  }

  hasRebuild(number: number): boolean {
    return (number + 1) % this.#settings.rebuildEvery === 0;
  }
}

function groupsOf(set: KeySet, minor: number): readonly StepGroup[] {
  return [
    { weight: 80, every: 1, arbitrary: arbitraryKvStep(set) },
    { weight: 10, every: 1, arbitrary: aLeaseStep },
    { weight: 2, every: 1, arbitrary: aRenewal },
    { weight: 5, every: 2, arbitrary: arbitraryWatchStep(set) },
    { weight: 10, every: 3, arbitrary: arbitraryAuthStep(set) },
    ...(minor >= 5 ? [{ weight: 1, every: 3, arbitrary: aSwitchOfAuth }] : []),
    { weight: 5, every: 5, arbitrary: aQueueStep },
    { weight: 3, every: 8, arbitrary: aMemberStep },
    { weight: 5, every: 4, arbitrary: aMaintenanceStep },
  ];
}

/** Puts a rebuild into the second half of the steps. */
function withRebuild(steps: readonly RequestStep[], turn: number, random: Random): readonly Step[] {
  const half = Math.floor(steps.length / 2);
  const at = half + randomBelow(random, half);
  const how = REBUILDS[turn % REBUILDS.length] ?? "restart";
  const rebuild: Step = {
    kind: "rebuild",
    how,
    revision: 1 + randomBelow(random, PRESENT_REVISION),
  };
  if (how !== "continuous backup") return [...steps.slice(0, at), rebuild, ...steps.slice(at)];
  const from = randomBelow(random, at);
  const recorded = steps.slice(from, at).filter(isRecordedByBackup);
  return [
    ...steps.slice(0, from),
    { kind: "begin-backup" },
    ...recorded,
    rebuild,
    ...steps.slice(at),
  ];
}

/**
 * Whether a continuous backup records the step's effect as a change. User changes and lease endings
 * reach the backup only with its next snapshot.
 */
function isRecordedByBackup(step: RequestStep): boolean {
  if (step.kind !== "call") return true;
  const endsLease = [LeaseService.methods.leaseRevoke.path, CONTEST_PATH].includes(step.path);
  return !endsLease && !step.path.startsWith(`/${AuthService.name}/`);
}

async function sampleArbitrary<T>(random: Random, arbitrary: Arbitrary<T>): Promise<T> {
  const [value] = await fc.sample<T>(arbitrary, {
    seed: random.nextUint32(),
    numRuns: 1,
    plugins: [fc.unbiased()],
  });
  if (value === undefined) throw new Error("fast-check has generated no value");
  return value;
}
