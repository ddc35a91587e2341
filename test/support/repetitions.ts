import { RELEASES } from "./tools.ts";

/**
 * Whether tests run their additional seeds, rounds and versions. `npm run verify -- repetitions`
 * turns this on.
 */
export const REPEATS_ALL: boolean = process.env["TEST_REPEATS_ALL"] === "true";

/** The releases that rolling upgrades start from: the newest one, or all with `REPEATS_ALL`. */
export const UPGRADED_RELEASES: readonly (typeof RELEASES)[number][] = REPEATS_ALL
  ? RELEASES
  : RELEASES.slice(-1);
