/**
 * Finds mistakes of an operator that only show when something fails. The real control plane and the operator run in
 * virtual time. Requests and answers get lost, others change the same objects, watches are late, and the operator
 * crashes. Afterwards everything works again, and then these must hold:
 *
 * SI1 The operator succeeds for every object, and comes to rest.
 * SI2 The result is the same as without faults.
 * SI3 A restarted operator changes nothing.
 * SI4 Nothing is left of deleted objects.
 * SI5 A generated value, such as a password, is never replaced.
 */
import { keyText, type KubeObject } from "@sagong/api";
import { changedFields, fieldChangeText } from "@sagong/api/patch";
import { randomBelow } from "@sagong/base";
import { advanceClock } from "@sagong/insight/fork";
import type { Controller } from "../controller/controller.ts";
import { errorWithCauses } from "../controller/error-with-causes.ts";
import { type ClusterState, findStateDifferences, isGenerated, stateOf } from "./cluster-state.ts";
import type { RecordedWrite } from "./faulty-client.ts";
import { SimulatedWorld } from "./simulated-world.ts";

/** Options of `simulate()`. */
export interface SimulateOptions {
  /** Objects that a user creates: objects of your kinds, and any others that the operator reads. */
  readonly objects: readonly object[];
  /**
   * Later versions of the objects. The user applies them in this order while faults are injected.
   * Each is merged into the object, so `null` removes a field.
   */
  readonly changes?: readonly object[] | undefined;
  /** Seed of the first run. The same seed repeats the same faults. Default: 1. */
  readonly seed?: number | undefined;
  /** Number of runs. The seed increases by one for each run. Default: 20. */
  readonly runs?: number | undefined;
  /**
   * Checks state outside the cluster once the operator is idle. Receives the objects of your kinds
   * and their owned objects. Called again after all objects are deleted.
   */
  readonly check?: ((objects: readonly KubeObject[]) => void | Promise<void>) | undefined;
}

/**
 * A bug that a simulation has found. Use `seed` to reproduce it. `seed` is 0 if the bug appears
 * without faults.
 */
export class SimulationError extends Error {
  override readonly name: string = "SimulationError";
  readonly seed: number;

  constructor(seed: number, violation: string, record: readonly string[]) {
    const before = record.map((line) => `\n  ${line}`).join("");
    const how = seed === 0 ? "No fault was needed." : `Repeat it with { seed: ${seed}, runs: 1 }.`;
    super(`${violation}\n${how} What happened before:${before}`);
    this.seed = seed;
  }
}

type Controllers = Controller | readonly Controller[];

const DEFAULT_RUNS = 20;
/** Duration of the phase in which faults are injected. */
const STORM_MS = 60_000;
/** Slightly more than the longest retry delay of a failed run. */
const MAX_RETRY_MS = 1_100_000;
const MAX_CRASHES = 5;
const DEPENDS_ON_THE_PAST =
  "The expected result comes from the last version of each object alone. " +
  "This one depends on an earlier version, or on the order of the changes.";

/**
 * Runs controllers while injecting faults. If the controllers keep state in memory, pass a function
 * that creates them, so that a crash loses this state. Rejects with `SimulationError`, which says
 * what went wrong and what happened before.
 */
export async function simulate(
  controllers: Controllers | (() => Controllers),
  { objects, changes = [], seed = 1, runs = DEFAULT_RUNS, check }: SimulateOptions,
): Promise<void> {
  const make = (): readonly Controller[] =>
    [typeof controllers === "function" ? controllers() : controllers].flat() as Controller[]; // Readonly arrays are flattened, too.
  const steps = { objects: objects as KubeObject[], changes: changes as KubeObject[], check }; // Checked by the server.
  // Two reference runs that see only the final objects. Values that differ between them count as
  // generated.
  const expected = [
    await run(make, { ...steps, weather: "calm", seed: 0 }),
    await run(make, { ...steps, weather: "calm", seed: 0 }),
  ] as const;
  await run(make, { ...steps, weather: "changing", seed: 0, expected });
  for (let next = seed; next < seed + runs; next++) {
    await run(make, { ...steps, weather: "stormy", seed: next, expected });
  }
}

interface RunPlan extends Pick<SimulateOptions, "check"> {
  /**
   * `calm`: all objects exist before the operator starts. `changing`: the user changes the objects.
   * `stormy`: faults are also injected during the changes.
   */
  readonly weather: "calm" | "changing" | "stormy";
  readonly seed: number;
  readonly objects: readonly KubeObject[];
  readonly changes: readonly KubeObject[];
  /** Results without faults. */
  readonly expected?: readonly [ClusterState, ClusterState];
}

async function run(make: () => readonly Controller[], plan: RunPlan): Promise<ClusterState> {
  const world = await SimulatedWorld.open(make, plan.seed);
  const fail = (violation: string): never => {
    throw new SimulationError(plan.seed, violation, world.faults.record);
  };
  try {
    await WEATHERS[plan.weather](world, plan, fail);
    await runUntilStable(world, fail);
    checkWrites(world.writes, plan, fail);
    const state = await world.state();
    const [difference] = plan.expected ? findStateDifferences(state, plan.expected) : [];
    if (difference !== undefined) {
      const hint = plan.weather === "changing" ? `\n${DEPENDS_ON_THE_PAST}` : "";
      fail(`The result is not the same as without faults: ${difference}${hint}`);
    }
    await runUserCheck(plan, { world, fail });
    world.writes.length = 0;
    world.start();
    await runUntilStable(world, fail);
    const [write] = world.writes;
    if (write)
      fail(
        `A restarted operator changes something although nothing else has: ${describeWrite(write)}`,
      );
    await world.deleteAll();
    await runUntilStable(world, fail);
    const [left] = (await world.state()).keys();
    if (left !== undefined) fail(`Something is left after the deletion of all objects: ${left}`);
    await runUserCheck(plan, { world, fail });
    return state;
  } finally {
    await world.close();
  }
}

type Fail = (violation: string) => never;

const WEATHERS: Readonly<
  Record<RunPlan["weather"], (world: SimulatedWorld, run: RunPlan, fail: Fail) => Promise<void>>
> = {
  calm: async (world, { objects, changes }) => {
    for (const object of [...objects, ...changes]) await world.apply(object);
    world.start();
  },
  changing: async (world, plan, fail) => {
    world.start();
    for (const object of [...plan.objects, ...plan.changes]) {
      await world.apply(object);
      await runUntilStable(world, fail);
      checkWrites(world.writes.splice(0), plan, fail);
    }
  },
  stormy: applyDuringFaults,
};

/**
 * Applies the user's objects and changes while faults happen. New objects come in random order. The
 * changes keep their order, and so do the versions of one object.
 */
async function applyDuringFaults(
  world: SimulatedWorld,
  { objects, changes }: RunPlan,
): Promise<void> {
  const { fork, faults, random } = world;
  const half = STORM_MS / 2;
  const at = (fromMs: number): number => fromMs + randomBelow(random, half);
  const latestMs = new Map<string, number>();
  const step = (object: KubeObject, earliestMs: number) => {
    const name = world.nameOf(object);
    const ms = Math.max(earliestMs, latestMs.get(name) ?? 0);
    latestMs.set(name, ms);
    return { ms, act: () => world.apply(object) };
  };
  const created = objects.map((object) => {
    // Objects of other kinds may be created last, when nothing else triggers the operator any more.
    return step(object, world.isOwn(object) ? at(0) : randomBelow(random, STORM_MS));
  });
  const times = changes.map(() => at(half)).toSorted((a, b) => a - b);
  const changed: typeof created = [];
  for (const [i, object] of changes.entries()) {
    changed.push(step(object, Math.max(times[i] ?? 0, changed.at(-1)?.ms ?? 0)));
  }
  faults.isActive = true;
  const moments = Array.from({ length: MAX_CRASHES }, () => randomBelow(random, STORM_MS));
  const crashes = moments
    .filter(() => faults.shouldInject("crash"))
    .map((ms) => ({ ms, act: async () => world.start() }));
  const actions = [...created, ...changed, ...crashes].toSorted((a, b) => a.ms - b.ms);
  world.start();
  const beginMs = fork.clock.monotonicMs();
  for (const { ms, act } of actions) {
    await advanceClock(fork.clock, Math.max(0, beginMs + ms - fork.clock.monotonicMs()));
    await act();
  }
  await advanceClock(fork.clock, Math.max(0, beginMs + STORM_MS - fork.clock.monotonicMs()));
  faults.isActive = false;
}

async function runUntilStable(world: SimulatedWorld, fail: Fail): Promise<void> {
  const before = world.writes.length;
  let { isAtRest } = await world.fork.runUntilStable();
  if (world.failures.length > 0) {
    await advanceClock(world.fork.clock, MAX_RETRY_MS);
    ({ isAtRest } = await world.fork.runUntilStable());
  }
  const [failure] = world.failures;
  if (failure !== undefined) fail(`The operator still fails although everything works: ${failure}`);
  const last = world.writes.at(-1);
  if (!isAtRest && last && world.writes.length > before) {
    fail(`The operator does not come to rest. Its last change: ${describeWrite(last)}`);
  }
}

/**
 * Checks that no object or generated value was replaced. A replacement would lose data or break
 * clients that rely on the old value.
 */
function checkWrites(
  writes: readonly RecordedWrite[],
  { weather, expected }: RunPlan,
  fail: Fail,
): void {
  const deleted = new Set<string>();
  for (const write of writes) {
    const name = `${write.resource.kind} ${keyText(write.key)}`;
    if (write.verb === "delete") deleted.add(name);
    else if (deleted.has(name) && weather !== "stormy") {
      fail(`The operator deletes an object and creates it again: ${name}`);
    }
    const { before, after, applied: decided } = write;
    if (!before || !after || !expected) continue;
    const was = stateOf([{ object: before, decided }]);
    const is = stateOf([{ object: after, decided }]);
    for (const [path, value] of is) {
      if (isGenerated(path, expected) && was.has(path) && was.get(path) !== value) {
        fail(`The operator replaces a generated value: ${path}`);
      }
    }
  }
}

async function runUserCheck(
  { check }: RunPlan,
  { world, fail }: { readonly world: SimulatedWorld; readonly fail: Fail },
): Promise<void> {
  try {
    await check?.(await world.objects());
  } catch (error) {
    fail(`The check fails: ${errorWithCauses(error)}`);
  }
}

function describeWrite({ verb, resource, key, before, after }: RecordedWrite): string {
  const [change] = before && after ? changedFields(before, after) : [];
  return `${verb} ${resource.kind} ${keyText(key)}${change ? `: ${fieldChangeText(change)}` : ""}`;
}
