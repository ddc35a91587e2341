/**
 * Runs a simulated world in the background, for tests that wait for results and do not drive the
 * world themselves.
 */
import type { SimulatedWorld } from "../src/world/simulated-world.ts";

/** The simulated milliseconds of one step. */
const STEP_MS = 5;

/** Advances the world's time as fast as possible, until the returned function is called. */
export function keepRunning(world: SimulatedWorld): () => Promise<void> {
  let isOver = false;
  const run = async (): Promise<void> => {
    while (!isOver) await world.runUntil(world.nowMs + STEP_MS);
  };
  const done = run();
  return async () => {
    isOver = true;
    await done;
  };
}
