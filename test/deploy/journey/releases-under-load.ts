/** Releases of one changed line and a rollback, while visitors read and write. */
import assert from "node:assert/strict";
import {
  askApi,
  changeOneLine,
  type Journey,
  liveVersions,
  sagongOrThrow,
  seconds,
  type Step,
} from "./journey.ts";
import { expectNoFailure, withVisitors } from "./visitors.ts";

const RELEASES = 20;
const TIMED_RELEASES = 5;
const BEYOND_BUILD_MS_MAX = 10_000;

export const releasesUnderLoad: Step = async (journey) => {
  const first = journey.version + 1;
  const { result, visits } = await withVisitors(journey, async () => {
    const times = await releaseLines(journey, RELEASES);
    const rollback = await sagongOrThrow(journey, ["rollback", "--yes"]);
    assert.deepEqual(await liveVersions(journey), [journey.version - 1]);
    return `${describeTimes(times)}; rollback in ${seconds(rollback.ms)}`;
  });
  const { rows: events } = await askApi(journey, journey.site.servers.a, "GET /api/events");
  for (let version = first; version <= journey.version; version++) {
    const own = events.filter((event) => event.endsWith(` ${version}`)).join();
    assert.match(own, /^migrated \d+(?:,started \d+)+$/);
  }
  return `${expectNoFailure(visits)}; each migration ran once, before its code; ${result}`;
};

export const oneLineRelease: Step = async (journey) => {
  const times = await releaseLines(journey, TIMED_RELEASES);
  const text = describeTimes(times);
  assert.ok(Math.max(...times) <= BEYOND_BUILD_MS_MAX, `too slow: ${text}`);
  return text;
};

/** Resolves with the time of each command, less the time that it reports for its build. */
export async function releaseLines(journey: Journey, count: number): Promise<readonly number[]> {
  const times: number[] = [];
  while (times.length < count) {
    const version = changeOneLine(journey);
    const { output, ms } = await sagongOrThrow(journey, ["deploy", "--yes"]);
    const [, built] = /^Building .* … ([\d.]+) s$/m.exec(output) ?? [];
    assert.ok(built, `the command reports no build:\n${output}`);
    times.push(ms - Number(built) * 1_000);
    assert.deepEqual(await liveVersions(journey), [version]);
  }
  return times;
}

export function describeTimes(times: readonly number[]): string {
  const median = times.toSorted((one, other) => one - other)[times.length >> 1] ?? 0;
  return `${times.length} releases took ${seconds(median)} beyond their build (median), at most ${seconds(Math.max(...times))}`;
}
