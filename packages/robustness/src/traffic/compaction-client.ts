/**
 * Compacts from time to time, like the Kubernetes API server. Usually picks an old revision, and
 * sometimes the newest revision that the observer has seen. Never goes beyond that, because the
 * checkers use the observer's events as the full history. Also sends compactions that must be
 * refused: a repeated revision and a future revision.
 */
import type { Outcome } from "../history/history.ts";
import { randomBetween, randomChance, pickWeighted } from "./random-choices.ts";
import { kvKey } from "./kv-request.ts";
import { TrafficClient } from "./traffic-client.ts";
import type { TrafficRun } from "./traffic-run.ts";

/**
 * Pause between compactions while no client writes. There is little to compact then, but compaction
 * must still work.
 */
const QUIET_MEAN_MS = 20_000;
const FUTURE_REVISIONS = 1_000_000;
/** Keys that exist in every profile. */
const DELETED_KEYS: readonly [number, number] = [0, 1];
/** Fraction of compactions at a deletion after which the key is written again. */
const WRITTEN_AGAIN_SHARE = 0.5;
/** Without faults the observer is not far behind. */
const OBSERVED_WITHIN_MS = 1_000;

export async function runCompactionClient(
  run: TrafficRun,
  { meanMs }: { readonly meanMs: number },
): Promise<void> {
  const client = new TrafficClient("compactor", run);
  await client.pause(meanMs);
  while (!run.isStopping) {
    await compactOnce(client);
    await client.pause(run.quietMs > 0 ? QUIET_MEAN_MS : meanMs);
  }
  await client.close();
}

export async function compactOnce(client: TrafficClient): Promise<Outcome | undefined> {
  const { run } = client;
  const revision = await chooseRevision(client);
  if (revision <= 0 || !run.allows({ kind: "compact", revision })) return undefined;
  const outcome = await client.perform({ kind: "compact", revision });
  if (outcome.kind === "answered") {
    run.compactedRevision = Math.max(run.compactedRevision, revision);
  }
  return outcome;
}

/**
 * Compacts twice in a row, so that the second compaction happens during the cleanup of the first.
 * Returns the revision of the second one; undefined if it was not made.
 */
export async function compactTwice(client: TrafficClient): Promise<number | undefined> {
  const { random, run } = client;
  const revision = run.observedRevision;
  if (revision <= run.compactedRevision + 1) return undefined;
  const first = randomBetween(random, [run.compactedRevision + 1, revision - 1]);
  for (const one of [first, revision]) {
    const outcome = await client.perform({ kind: "compact", revision: one });
    if (outcome.kind !== "answered") return undefined;
    run.compactedRevision = Math.max(run.compactedRevision, one);
  }
  return revision;
}

async function chooseRevision(client: TrafficClient): Promise<number> {
  const { random, run } = client;
  const { observedRevision, compactedRevision, newestRevision } = run;
  switch (pickWeighted(random, { back: 5, newest: 3, delete: 3, again: 1, future: 1 })) {
    case "back":
      return randomBetween(random, [
        Math.min(compactedRevision, observedRevision),
        observedRevision,
      ]);
    case "newest":
      return observedRevision;
    case "delete":
      return await deleteKey(client);
    case "again":
      return compactedRevision;
    case "future":
      return newestRevision + FUTURE_REVISIONS;
  }
}

/**
 * Deletes a key and returns the revision. etcd has lost deletions when it compacted at their
 * revision (#18089, #19179).
 */
async function deleteKey(client: TrafficClient): Promise<number> {
  const { random, run } = client;
  const key = kvKey(randomBetween(random, DELETED_KEYS));
  const outcome = await client.perform({ kind: "delete", key });
  if (outcome.kind !== "answered") return run.observedRevision;
  const { revision } = outcome.response;
  if (randomChance(random, WRITTEN_AGAIN_SHARE)) {
    await client.perform({ kind: "put", key, value: run.uniqueValue(client.name) });
  }
  await run.waitUntil(() => run.observedRevision >= revision, OBSERVED_WITHIN_MS);
  return Math.min(revision, run.observedRevision);
}
