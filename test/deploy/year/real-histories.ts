/** Generated histories as steps of `npm run verify -- deploy`. */
import { seconds, type Step } from "../journey/journey.ts";
import { prepareRealWorlds, RealWorld } from "./real-world.ts";
import { drawHistory } from "./steps.ts";
import { liveThrough } from "./user.ts";

const HISTORIES = 10;
const LENGTH = 20;

const history =
  (seed: number): Step =>
  async (journey) => {
    const world = new RealWorld(journey, `year${seed}`);
    const startMs = performance.now();
    // The journey traces the commands of the laptop by itself.
    const trace = (entry: string): void =>
      /^#|^\$ sagong node/.test(entry) ? journey.trace(entry) : undefined;
    await liveThrough(await drawHistory(seed, LENGTH), world, trace).finally(() => world.close());
    return `${LENGTH} steps kept all promises, in ${seconds(performance.now() - startMs)}`;
  };

export const YEAR_STEPS: Readonly<Record<string, Step>> = {
  "year-servers": (journey) => prepareRealWorlds(journey).then(() => "three servers run"),
  ...Object.fromEntries(
    Array.from({ length: HISTORIES }, (_, at) => [`year-${at + 1}`, history(at + 1)]),
  ),
};
