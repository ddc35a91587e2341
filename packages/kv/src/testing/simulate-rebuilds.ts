/**
 * Checks that a rebuilt state equals the one that was served. Two state machines apply the same
 * random requests. The first removes compacted versions in steps, and is reloaded from its database
 * at random moments. The second does neither. Both must give the same answers and serve the same
 * state.
 *
 * No disk, network or Raft takes part, so a run takes a fraction of a second.
 */
import { isDeepStrictEqual } from "node:util";
import { crc32c, type Random, randomBelow, seededRandom } from "@sagong/base";
import type { ApplyResult } from "../apply/applier.js";
import { CompactionRequest } from "../gen/rpc.js";
import { keyRange } from "../mvcc/key-index.js";
import { collidingKeys } from "./colliding-keys.js";
import { RandomRequests, type Request } from "./random-requests.js";
import { StateFixture } from "./state-fixture.js";

const STEPS = 300;
/** Few seeds, because the search for colliding keys is slow. */
const HASH_SEEDS = 2;
const ALL = keyRange("\0", "\0");

/** Returns the first difference, or undefined if there is none. */
export function simulateRebuilds(seed: number): string | undefined {
  const random = seededRandom(seed);
  const hashSeed = randomBelow(random, HASH_SEEDS);
  const requests = new RandomRequests(random, chooseKeys(random, hashSeed));
  const reference = new StateFixture(undefined, hashSeed);
  let rebuilt = new StateFixture(undefined, hashSeed);
  for (let step = 1; step <= STEPS; step++) {
    const request =
      randomBelow(random, 25) === 0 ? randomCompaction(random, reference) : requests.next();
    if (!isDeepStrictEqual(answerOf(rebuilt.apply(request)), answerOf(reference.apply(request)))) {
      return `step ${step}: the answers to a request of kind ${request.kind} differ`;
    }
    if (randomBelow(random, 3) === 0) rebuilt.backend.commit();
    if (randomBelow(random, 3) === 0) rebuilt.store.compactStep(1 + randomBelow(random, 40));
    if (randomBelow(random, 20) > 0 && step < STEPS) continue;
    const before = describeReadableState(rebuilt);
    rebuilt = rebuilt.reopen();
    const expected = describeReadableState(reference);
    const difference =
      firstDifference(before, expected) ??
      firstDifference(describeReadableState(rebuilt), expected);
    if (difference !== undefined) return `step ${step}: ${difference}`;
  }
  return undefined;
}

function chooseKeys(random: Random, hashSeed: number): readonly string[] {
  const long = "k".repeat(20_000);
  const odd = ["\0", "\0\0", "a", "a\0", "a\xff", "b", "\xff", "\xff\xff", long, `${long}k`];
  if (randomBelow(random, 2) === 0) return odd.filter(() => randomBelow(random, 3) > 0).concat("z");
  return collidingKeys({ hashSeed, count: 100 + randomBelow(random, 100) });
}

/** Compacts at one of the latest revisions. */
function randomCompaction(random: Random, { store }: StateFixture): Request {
  const revision = store.revision - randomBelow(random, 5);
  return { kind: "compact", value: CompactionRequest.create({ revision }) };
}

function answerOf(result: ApplyResult): unknown {
  return "error" in result ? result.error.code : [result.response, result.revision];
}

/** One line for each thing that a client can read. Pairs are represented by their checksums. */
function describeReadableState(fixture: StateFixture): string[] {
  const { store, lessor } = fixture;
  const kept = { from: Math.max(1, store.compactRevision), to: store.revision };
  const lines = [`revisions ${kept.from} to ${kept.to}`, `${store.index.countLive(ALL)} keys`];
  const name = (key: string): string => `${JSON.stringify(key.slice(-12))} (${key.length} bytes)`;
  for (let revision = kept.from; revision <= kept.to; revision++) {
    let sum = 0;
    store.forEachAt(ALL, revision, (_key, history, at) => {
      sum = crc32c(store.bytesAt(history, at), sum);
    });
    lines.push(`keys at ${revision}: ${sum}`);
  }
  store.forEachAt(ALL, store.revision, (key) => {
    const { created, modified, version } = store.index.get(key) ?? {};
    lines.push(`${name(key)}: created ${created}, modified ${modified}, version ${version}`);
  });
  const changes = store.changesBetween(ALL, kept);
  const ofSingleKeys = [...new Set(changes.map(({ key }) => key))].flatMap((key) =>
    store.changesBetween(keyRange(key, ""), kept),
  );
  for (const change of [...changes, ...ofSingleKeys]) {
    const before = store.previousKvBytes(change);
    const sums = `${crc32c(change.bytes)} after ${before && crc32c(before)}`;
    lines.push(`event of ${name(change.key)} at ${change.revision}: ${sums}`);
  }
  for (const { id, ttlSeconds, keys } of lessor.all()) {
    lines.push(`lease ${id} of ${ttlSeconds} s: ${[...keys].toSorted().map(name).join(", ")}`);
  }
  lines.push(`hashes ${fixture.hash()} and ${fixture.hashKv()}`);
  return lines;
}

function firstDifference(
  lines: readonly string[],
  expected: readonly string[],
): string | undefined {
  // The last line always holds the hashes, so lists of different lengths also differ in some line.
  const at = expected.findIndex((line, i) => line !== lines[i]);
  return at < 0 ? undefined : `the state has "${lines[at]}", expected "${expected[at]}"`;
}
