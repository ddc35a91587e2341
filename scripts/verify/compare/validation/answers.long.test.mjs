/**
 * Compares the validation of Sagong's API with the answers that a real kube-apiserver gave to the
 * same requests.
 */
import { readFileSync } from "node:fs";
import { afterAll, beforeAll, expect, test } from "vitest";
import { unpackAnswers } from "./answers.mjs";
import { InProcessServer } from "./ask-in-process.mjs";
import { casesOf, nameOf, SAMPLES } from "./cases.mjs";
import { differencesOf, isExplained } from "./differences.mjs";

/**
 * The test sends every seventh request, because all of them take half a minute. `npm run verify --
 * compare-validation` sends all. Seven has no common factor with the number of `WAYS`, so every way
 * is tested.
 */
const EACH = 7;

const { answers } = JSON.parse(readFileSync(new URL("answers.json", import.meta.url), "utf8"));

/** @type {InProcessServer} */
let server;
beforeAll(async () => {
  server = await InProcessServer.start();
});
afterAll(() => server.close());

test.each(SAMPLES.map((sample) => [nameOf(sample), sample]))(
  "%s: an invalid field gets the same verdict as from kube-apiserver",
  async (name, sample) => {
    const all = casesOf(sample);
    const right = unpackAnswers(answers[name]);
    expect(right).toHaveLength(all.length);
    const takeSample = (list) => list.filter((_, i) => i % EACH === 0);
    const own = await server.askAll(sample, takeSample(all));
    const differences = differencesOf(takeSample(all), takeSample(right), own);
    expect(differences.filter((one) => !isExplained(one))).toEqual([]);
  },
);
