/**
 * Compares the server's answers about the past with the timeline: object history, deletions, and
 * reads at a revision or a time.
 */
import { expect } from "vitest";
import { formatTimeToSeconds } from "../../src/history/moment.ts";
import { at, type Tree } from "../fixture.ts";
import {
  expectGet,
  expectList,
  expectObject,
  get,
  pickKey,
  pickRevision,
  type ResourceView,
} from "./check-present.ts";
import { collectionPath, objectPath, pick, targetOf } from "./resources.ts";
import { type Change, historyStart, oldestReadable, stateAt } from "./timeline.ts";

export async function checkPast(view: ResourceView): Promise<void> {
  await checkRevision(view, pickRevision(view));
  await checkTime(view);
  const key = pickKey(view);
  if (key) await checkChanges(view, key);
  await checkDeletions(view);
}

async function checkRevision(view: ResourceView, revision: number): Promise<void> {
  const { resource, timeline } = view;
  const list = await get(view, `/sagong/at/${revision}${collectionPath(resource)}`);
  if (revision < oldestReadable(timeline)) return expect(list.status).toBe(410);
  // The first revision is older than the definition of the custom resource.
  if (revision === 1 && list.status === 404) return;
  expectList(view, list, stateAt(timeline, revision));
  const key = pickKey(view);
  if (!key) return;
  const one = await get(view, `/sagong/at/${revision}${objectPath(targetOf(resource, key))}`);
  expectGet(view, one, { key, revision });
}

/**
 * The store records no times. A server knows the time only of history recordings (turns) and of
 * writes with a known author. The answer must include all these writes, and nothing that was
 * written later.
 */
async function checkTime(view: ResourceView): Promise<void> {
  const { timeline, random } = view;
  const mark = pick(random, [...timeline.marks, ...timeline.marks.slice(-3)]);
  const noted = [...timeline.authors].flatMap(([revision, { ms }]) =>
    isAuthorKnown(view, revision) ? [{ revision, ms }] : [],
  );
  const known = [...noted, ...timeline.turns].filter(({ ms }) => ms <= mark.ms);
  const least = Math.max(0, ...known.map(({ revision }) => revision));
  const answer = await get(view, `/sagong/at/${new Date(mark.ms).toISOString()}`);
  const mayBeGone = least <= historyStart(timeline) || mark.ms < (timeline.since?.ms ?? 0);
  if (mayBeGone && answer.status === 410) return;
  expect(answer.status).toBe(200);
  const revision = Number(at(answer.json(), "revision"));
  expect(revision).toBeLessThanOrEqual(mark.revision);
  if (!mayBeGone) expect(revision).toBeGreaterThanOrEqual(least);
  await checkRevision(view, revision);
}

async function checkChanges(view: ResourceView, key: string): Promise<void> {
  const { timeline, resource } = view;
  const expected = changesStillInHistory(view).filter((change) => change.key === key);
  const first = stateAt(timeline, historyStart(timeline)).get(key);
  const answer = await get(view, `/sagong/history${objectPath(targetOf(resource, key))}`);
  expect(answer.status).toBe(first || expected.length > 0 ? 200 : 404);
  if (answer.status === 404) return;
  const actual = answer.json() as { first?: Tree; changes: (Tree & { object?: Tree })[] }; // The API's form.
  expect(actual.changes.map(({ revision, object }) => [revision, object !== undefined])).toEqual(
    expected.map(({ revision, after }) => [revision, after !== undefined]),
  );
  expect(actual.first !== undefined).toBe(first !== undefined);
  if (first) expectObject(timeline, key, first, actual.first ?? {});
  for (const [index, { revision, after }] of expected.entries()) {
    const change = actual.changes[index] ?? {};
    if (after) expectObject(timeline, key, after, change.object ?? {});
    expectAuthor(view, revision, change);
  }
}

async function checkDeletions(view: ResourceView): Promise<void> {
  const { timeline, resource } = view;
  const changes = changesStillInHistory(view);
  const now = stateAt(timeline, timeline.revision);
  const expected = [...new Map(changes.map((change) => [change.key, change])).values()]
    .filter(({ key }) => !now.has(key))
    .toSorted((a, b) => b.revision - a.revision || (a.key < b.key ? -1 : 1))
    .map(({ key, revision: end }) => {
      // The deletion request is the last change to an object that was not yet being deleted.
      const request = changes.findLast(
        (one) => one.key === key && !one.before?.object.metadata.deletionTimestamp,
      );
      const { namespace, name } = targetOf(resource, key);
      return { namespace, name, revision: request?.revision ?? end };
    });
  const answer = await get(view, `/sagong/history${collectionPath(resource)}`);
  expect(answer.status).toBe(200);
  const actual = answer.json()["deletions"] as Tree[]; // The API's form.
  expect(actual.map(({ namespace, name, revision }) => ({ namespace, name, revision }))).toEqual(
    expected,
  );
  for (const one of actual) expectAuthor(view, Number(one["revision"]), one);
}

function changesStillInHistory({ timeline, resource }: ResourceView): readonly Change[] {
  const start = historyStart(timeline);
  return timeline.changes.filter(
    ({ key, revision }) => key.startsWith(resource.prefix) && revision > start,
  );
}

/**
 * An author may be missing while only another server knows the author. A reported author is never
 * wrong.
 */
function expectAuthor(view: ResourceView, revision: number, { user, time }: Tree): void {
  if (user === undefined && !isAuthorKnown(view, revision)) return;
  const author = view.timeline.authors.get(revision);
  const expected = { revision, user: author?.user, time: author && formatTimeToSeconds(author.ms) };
  expect({ revision, user, time }).toEqual(expected);
}

function isAuthorKnown({ timeline, server }: ResourceView, revision: number): boolean {
  const author = timeline.authors.get(revision);
  return author !== undefined && [undefined, server.name].includes(author.pendingAt);
}
