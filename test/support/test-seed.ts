const text = process.env["TEST_SEED"] ?? "1";
if (!/^\d+$/.test(text)) throw new Error(`TEST_SEED is "${text}", expected a whole number`);

/** The seed of property tests and chaos tests. The report of a run prints it. */
export const TEST_SEED: number = Number(text);
