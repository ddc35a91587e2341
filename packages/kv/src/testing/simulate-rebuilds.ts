/**
 * Checks that a rebuilt state equals the one that was served. Two state machines apply the same
 * random requests. The first has an index with tiny pages, removes compacted versions in steps, and
 * is reloaded from its database at random moments. The second keeps everything in memory.
 * Both must give the same answers and serve the same
 * state.
 *
 * No disk, network or Raft takes part, so a run takes a fraction of a second.
 */
import { isDeepStrictEqual } from "node:util";
import { crc32c, type Random, randomBelow, seededRandom } from "@sagong/base";
import type { ApplyResult } from "../apply/applier.ts";
import { CompactionRequest } from "../gen/rpc.ts";
import { visitRetainedVersions } from "../mvcc/kept-versions.ts";
import { BEFORE_ALL } from "../mvcc/revision.ts";
import { keyRange } from "../mvcc/key-range.ts";
import { runAll } from "../mvcc/steps.ts";
import { STORE_LIMITS } from "../mvcc/store-limits.ts";
import { RandomRequests, type Request } from "./random-requests.ts";
import { StateFixture } from "./state-fixture.ts";
import { randomLimits } from "./tiny-limits.ts";
import { keysOfLease } from "./keys-of-lease.ts";

const STEPS = 300;
const ALL = keyRange("\0", "\0");

/** Returns the first difference, or undefined if there is none. */
export function simulateRebuilds(seed: number): string | undefined {
  const random = seededRandom(seed);
  const requests = new RandomRequests(random, chooseKeys(random));
  const reference = new StateFixture(undefined, { ...STORE_LIMITS, recentChangesMax: Infinity });
  let rebuilt = new StateFixture(undefined, randomLimits(random));
  for (let step = 1; step <= STEPS; step++) {
    const request =
      randomBelow(random, 8) === 0 ? randomCompaction(random, reference) : requests.next();
    if (!isDeepStrictEqual(answerOf(rebuilt.apply(request)), answerOf(reference.apply(request)))) {
      return `step ${step}: the answers to a request of kind ${request.kind} differ`;
    }
    const isCleaned = request.kind === "compact" && randomBelow(random, 2) === 0;
    const leftovers = isCleaned ? findLeftovers(rebuilt) : undefined;
    if (leftovers !== undefined) return `step ${step}: ${leftovers}`;
    if (randomBelow(random, 3) === 0) rebuilt.backend.commit();
    if (randomBelow(random, 3) === 0) {
      rebuilt.backend.commit();
      rebuilt.store.compactStep(1 + randomBelow(random, 200));
    }
    if (randomBelow(random, 20) > 0 && step < STEPS) continue;
    const before = describeReadableState(rebuilt);
    rebuilt = rebuilt.reopen({ rebuilds: randomBelow(random, 4) === 0 });
    const expected = describeReadableState(reference);
    const difference =
      firstDifference(before, expected) ??
      firstDifference(describeReadableState(rebuilt), expected);
    if (difference !== undefined) return `step ${step}: ${difference}`;
  }
  return findLeftovers(rebuilt);
}

/** After a clean-up, the blocks must hold exactly the versions that can still be read. */
function findLeftovers(fixture: StateFixture): string | undefined {
  const { store, backend } = fixture;
  backend.commit();
  fixture.cleanUp(100);
  store.log.flushToBackend();
  let [stored, kept] = [0, 0];
  const { directory } = store.log;
  for (let entry = directory.after(BEFORE_ALL); entry; entry = directory.after(entry.first)) {
    stored += entry.count - entry.dead;
  }
  runAll(visitRetainedVersions(store, store, () => kept++));
  runAll(store.verify(Infinity));
  return stored === kept ? undefined : `the blocks hold ${stored} versions, expected ${kept}`;
}

function chooseKeys(random: Random): readonly string[] {
  const long = "k".repeat(20_000);
  const odd = ["\0", "\0\0", "a", "a\0", "a\xff", "b", "\xff", "\xff\xff", long, `${long}k`];
  if (randomBelow(random, 2) === 0) return odd.filter(() => randomBelow(random, 3) > 0).concat("z");
  return Array.from({ length: 100 + randomBelow(random, 100) }, (_, i) => `k/${i.toString(3)}`);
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
    store.forEachAt(ALL, revision, (entry) => {
      sum = crc32c(store.log.bytesAt(entry), sum);
    });
    lines.push(`keys at ${revision}: ${sum}`);
  }
  store.forEachAt(ALL, store.revision, ({ key }) => {
    const { created, main, version, lease } = store.index.find(key) ?? {};
    const before = JSON.stringify(store.index.totalsOf({ start: "", end: key }));
    lines.push(
      `${name(key)}: ${created}, ${main}, version ${version}, lease ${lease}, after ${before}`,
    );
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
  for (const { id, ttlSeconds } of lessor.all()) {
    lines.push(`lease ${id} of ${ttlSeconds} s: ${keysOfLease(store, id).map(name).join(", ")}`);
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
