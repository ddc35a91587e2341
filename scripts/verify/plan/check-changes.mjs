// @ts-check
/** Predicts changes one after the other, applies each to a real cluster, and compares. */
import { setTimeout as sleep } from "node:timers/promises";
import { comparePods, compareProblems } from "./compare.mjs";
import { signatureOf } from "./observe.mjs";

/**
 * @typedef {import("./generate-changes.mjs").Change} Change
 * @typedef {import("./real-cluster.mjs").RealCluster} RealCluster
 * @typedef {{ change: Change, prediction: import("./compare.mjs").Prediction, differences: readonly string[] }} Result
 * @typedef {object} Trial A change that was predicted and applied.
 * @property {Change} change
 * @property {import("./compare.mjs").Prediction} prediction
 * @property {import("./observe.mjs").Snapshot} before
 * @property {import("./compare.mjs").Health} health
 * @property {import("./compare.mjs").Applied} applied
 */

/** Pause before `why` is asked again. */
const RETRY_MS = 2_000;

/**
 * Yields a result for each change. Controllers pause before they retry, so a difference counts when
 * it has lasted for `patienceMs`. An agreement counts if the pods then stay as they are while the
 * next change is predicted.
 * @param {RealCluster} cluster
 * @param {Iterable<Change>} changes
 * @param {number} patienceMs
 * @returns {AsyncGenerator<Result>}
 */
export async function* checkChanges(cluster, changes, patienceMs) {
  /** @type {Trial | undefined} */
  let trial;
  /** @type {Awaited<ReturnType<typeof judge>>} */
  let verdict = { differences: [], after: cluster.snapshot() };
  const hasMoved = () => signatureOf(cluster.snapshot()) !== signatureOf(verdict.after);
  for (const change of changes) {
    let prediction = await cluster.predict(change);
    while (trial && hasMoved()) {
      verdict = await judge(cluster, trial, patienceMs);
      prediction = await cluster.predict(change);
    }
    if (trial) yield { ...trial, differences: verdict.differences };
    const before = cluster.snapshot();
    const health = await cluster.readHealth(change);
    const applied = await cluster.apply(change, performance.now() + patienceMs);
    trial = { change, prediction, before, health, applied };
    verdict = await judge(cluster, trial, patienceMs);
  }
  if (!trial) return;
  await cluster.settle(performance.now() + patienceMs);
  if (hasMoved()) verdict = await judge(cluster, trial, patienceMs);
  yield { ...trial, differences: verdict.differences };
}

/**
 * @param {RealCluster} cluster @param {Trial} trial @param {number} patienceMs
 * @returns {Promise<{ differences: readonly string[], after: Trial["before"] }>}
 */
async function judge(cluster, { change, prediction, before, health, applied }, patienceMs) {
  const endMs = performance.now() + patienceMs;
  for (;;) {
    await cluster.retryRefused();
    await cluster.settle(endMs);
    const after = cluster.snapshot();
    const isLate = performance.now() >= endMs;
    const ofPods = comparePods(prediction, { before, after, applied });
    if (ofPods.length > 0 && !isLate) continue;
    const now = await cluster.readHealth(change);
    const ofProblems = compareProblems(prediction, { before: health, after: now });
    if (ofProblems.length === 0 || isLate)
      return { differences: [...ofPods, ...ofProblems], after };
    await sleep(RETRY_MS);
  }
}
