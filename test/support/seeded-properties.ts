/**
 * Gives all property tests one seed, so that a failure recurs in every run. Set `PROPERTY_SEED` to
 * get other inputs.
 */
import fc from "fast-check";

const text = process.env["PROPERTY_SEED"] ?? "1";
if (!/^-?\d+$/.test(text)) throw new Error(`PROPERTY_SEED is "${text}", expected a whole number`);
fc.configureGlobal({ seed: Number(text) });
