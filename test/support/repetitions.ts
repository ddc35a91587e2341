/**
 * Whether tests run their additional seeds, rounds and versions. `npm run verify -- repetitions`
 * turns this on.
 */
export const REPEATS_ALL: boolean = process.env["TEST_REPEATS_ALL"] === "true";
