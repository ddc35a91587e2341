/** Whether tests run their further seeds, rounds and versions. `npm run verify -- repetitions` asks for it. */
export const REPEATS_ALL: boolean = process.env["TEST_REPEATS_ALL"] === "true";
