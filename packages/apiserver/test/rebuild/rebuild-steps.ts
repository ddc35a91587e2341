/** Steps after which an API server or the store has to rebuild its state, and their effects on the timeline. */
import { randomBelow } from "@sagong/base";
import { expect, vi } from "vitest";
import { readState as readRecordState } from "../../src/history/record-state.ts";
import { HISTORY_MS, type TestServer } from "./control-plane.ts";
import { collectionPath, pick, WIDGETS } from "./resources.ts";
import type { TestRun, Step } from "./run.ts";
import { currentRevision, hasGap, readChanges, readState, stateAt } from "./timeline.ts";
import { writeObject, writeToStore } from "./write-steps.ts";

const BUMP_REVISION = 1_000;
const POLL = { interval: 5, timeout: 20_000 };

/** Records the history as the compactor does. Sometimes a client writes during the recording. */
export const recordHistory: Step = async (run) => {
  const { random, plane } = run;
  plane.clock.advance(pick(random, [0, 0, 0, HISTORY_MS / 2]));
  const server = pick(random, plane.servers);
  if (randomBelow(random, 2) === 0) server.link.afterPut = () => writeToStore(run);
  await runRecorder(run, server);
  server.link.afterPut = undefined;
  for (const other of plane.servers) await storeAuthors(run, other);
};

/** Compacts only recorded revisions, as the compactor does. */
export const compactRecorded: Step = (run) =>
  compact(run, run.timeline.turns.at(-1)?.revision ?? 0);

/** Compacts even unrecorded revisions, as another client may do. */
export const compactAnywhere: Step = (run) => {
  const { revision, turns } = run.timeline;
  const afterRecorded = Math.min(revision, (turns.at(-1)?.revision ?? 0) + 1);
  const any = 1 + randomBelow(run.random, revision);
  return compact(run, pick(run.random, [afterRecorded, any, revision]));
};

export const restartServer: Step = async (run) => {
  const { random, plane } = run;
  const server = pick(random, plane.servers);
  const isKilled = randomBelow(random, 3) === 0;
  run.log.push(`  ${server.name}${isKilled ? " is killed" : ""}`);
  if (isKilled) await server.link.close();
  else markAuthorsStored(run, server);
  await server.close();
  await startServer(run, plane.servers.indexOf(server));
};

export const restartStore: Step = async (run) => {
  await run.plane.stopStore();
  await run.plane.startStore();
  for (const server of run.plane.servers) allowRelists(run, server);
  await expectStoreEqual(run);
};

/**
 * One server misses some writes. If these writes are compacted, the server's watch caches must list
 * again.
 */
export const breakWatches: Step = async (run) => {
  const { random, plane } = run;
  const server = pick(random, plane.servers);
  const other = pick(
    random,
    plane.servers.filter((one) => one !== server),
  );
  run.log.push(`  ${server.name}`);
  await server.link.close();
  for (let count = 0; count < 3; count++) await writeObject(run, other);
  await writeToStore(run);
  if (randomBelow(random, 3) > 0) {
    if (randomBelow(random, 2) === 0) {
      await runRecorder(run, other);
      await compactRecorded(run);
    } else await compact(run, run.timeline.revision);
  }
  plane.connect(server.link);
  allowRelists(run, server);
  if (run.timeline.since) await storeAuthors(run, server);
};

export const saveBackup: Step = async (run) => {
  await run.plane.saveBackup();
  run.backup = structuredClone(run.timeline);
};

/**
 * Servers keep running if the restore skips revisions. Otherwise revisions are used a second time,
 * and the servers must be restarted.
 */
export const restoreBackup: Step = async (run) => {
  const { random, plane, backup } = run;
  if (!backup) return saveBackup(run);
  const isBumped = randomBelow(random, 2) === 0;
  run.log.push(`  to revision ${backup.revision}${isBumped ? ", bumped" : ""}`);
  const bump = isBumped ? run.timeline.revision + BUMP_REVISION : 0;
  await plane.stopStore();
  if (!isBumped) for (const server of plane.servers) await server.close();
  await plane.restoreBackup(bump);
  await plane.startStore();
  const timeline = structuredClone(backup);
  timeline.revision += bump;
  if (isBumped) timeline.compacted = timeline.revision;
  run.timeline = timeline;
  run.cachedSince.clear();
  await expectStoreEqual(run);
  if (!isBumped) for (const index of plane.servers.keys()) await startServer(run, index);
};

export async function waitForWidgets({ http }: TestServer): Promise<void> {
  const path = collectionPath(WIDGETS);
  await vi.waitFor(async () => expect((await http.send({ path })).status).toBe(200), POLL);
}

/** A server that finds a gap when it starts begins a new history record. */
async function startServer(run: TestRun, index: number): Promise<void> {
  const { plane, timeline } = run;
  const resumes = hasGap(timeline) && timeline.compacted > 1;
  await plane.startServer(index);
  for (const server of plane.servers.slice(index, index + 1)) await waitForWidgets(server);
  if (!resumes) return;
  await vi.waitFor(async () => {
    const stored = await readRecordState(plane.store);
    expect(stored?.state.recorded).toBeGreaterThan(timeline.revision);
  }, POLL);
  await addRecordingToTimeline(run);
}

async function compact({ plane, timeline, log }: TestRun, revision: number): Promise<void> {
  if (revision <= timeline.compacted) return;
  log.push(`  compacted at ${revision}`);
  await plane.store.compact({ revision, physical: true });
  timeline.compacted = revision;
}

async function runRecorder(run: TestRun, server: TestServer): Promise<void> {
  run.log.push(`  ${server.name} records`);
  markAuthorsStored(run, server);
  await server.history.record?.(0);
  await addRecordingToTimeline(run);
}

async function addRecordingToTimeline({ plane, timeline }: TestRun): Promise<void> {
  const ms = plane.clock.wallMs();
  if (!timeline.since || hasGap(timeline)) {
    timeline.since = { ms, revision: timeline.compacted };
    timeline.turns = [];
  }
  const stored = await readRecordState(plane.store);
  timeline.turns.push({ ms, revision: stored?.state.recorded ?? 0 });
  timeline.since = timeline.turns.findLast((turn) => turn.ms < ms - HISTORY_MS) ?? timeline.since;
  await readChanges(timeline, plane.store);
}

/** A cache lists again if its watch was broken and the store has compacted its version. */
function allowRelists({ cachedSince, timeline }: TestRun, server: TestServer): void {
  const starts = cachedSince.get(server);
  for (const [plural, start] of starts ?? [])
    if (start < timeline.compacted) starts?.delete(plural);
}

/**
 * Stores the authors. A server's timer does this soon after a write, so a history recording may
 * miss the authors.
 */
async function storeAuthors(run: TestRun, server: TestServer): Promise<void> {
  markAuthorsStored(run, server);
  await server.history.record?.(Infinity);
}

/** Notes that the server has stored its pending authors. */
function markAuthorsStored({ timeline }: TestRun, server: TestServer): void {
  for (const author of timeline.authors.values())
    if (author.pendingAt === server.name) author.pendingAt = undefined;
}

async function expectStoreEqual({ plane, timeline }: TestRun): Promise<void> {
  await readChanges(timeline, plane.store);
  expect(await currentRevision(plane.store)).toBe(timeline.revision);
  expect(await readState(plane.store, 0)).toEqual(stateAt(timeline, timeline.revision));
}
