/**
 * The watch cache and the history are copies of the store. Whatever rebuilds them, they must serve
 * what they served before, and what the store holds. Each seed is a sequence of writes and rebuilds,
 * with reads from a random server after each step.
 *
 * To run other seeds: REBUILD_SEEDS=1-200 npm test -- packages/apiserver/test/rebuild
 */
import { errorText, seededRandom } from "@sagong/base";
import { schemalessDefinition } from "@sagong/fixtures/custom-resources";
import { expect, it, vi } from "vitest";
import { checkPast } from "./check-past.ts";
import { checkPresent } from "./check-present.ts";
import { ControlPlane } from "./control-plane.ts";
import * as rebuilds from "./rebuild-steps.ts";
import { CHECKED, NAMESPACE_NAMES, NAMESPACES, pick } from "./resources.ts";
import type { TestRun, Step } from "./run.ts";
import { emptyTimeline, readChanges } from "./timeline.ts";
import * as writes from "./write-steps.ts";

const STEPS_PER_SEED = 60;
const SEED_LIMIT_MS = 120_000;
const SHOWN_CHECKS = 3;

/** Each step with its weight. */
const WEIGHTS: readonly (readonly [Step, number])[] = [
  [writes.writeObject, 14],
  [writes.writeTransaction, 5],
  [writes.writeToStore, 5],
  [writes.writeNamespace, 1],
  [writes.expireEvents, 1],
  [rebuilds.recordHistory, 6],
  [rebuilds.compactRecorded, 3],
  [rebuilds.compactAnywhere, 1],
  [rebuilds.restartServer, 2],
  [rebuilds.restartStore, 1],
  [rebuilds.breakWatches, 2],
  [rebuilds.saveBackup, 1],
  [rebuilds.restoreBackup, 1],
];
const STEPS = WEIGHTS.flatMap(([step, weight]) => Array.from({ length: weight }, () => step));

it.each(parseSeeds(process.env["REBUILD_SEEDS"] ?? "1-2"))(
  "API servers serve the same objects, events and history after each rebuild (seed %i)",
  async (seed) => {
    const plane = await ControlPlane.open();
    const start = { timeline: emptyTimeline(), backup: undefined, cachedSince: new Map(), log: [] };
    const run: TestRun = { ...start, plane, random: seededRandom(seed) };
    try {
      await prepare(run);
      for (let count = 0; count < STEPS_PER_SEED; count++) await runStep(run);
    } catch (error) {
      const last = run.log.length - SHOWN_CHECKS;
      const shown = run.log.filter((line, index) => index >= last || !line.startsWith("  check"));
      throw new Error(`${errorText(error)}\n${shown.join("\n")}`, { cause: error });
    } finally {
      await plane.close();
    }
  },
  SEED_LIMIT_MS,
);

async function prepare(run: TestRun): Promise<void> {
  const { plane, random } = run;
  const path = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
  await writes.send(run, { method: "POST", path, body: schemalessDefinition("widgets", "Widget") });
  for (const server of plane.servers) {
    await rebuilds.waitForWidgets(server);
    const read = async (): Promise<string> => (await server.http.send({ path })).text;
    await vi.waitFor(async () => expect(await read()).toContain('"Established"'));
  }
  for (const name of NAMESPACE_NAMES) {
    const target = { resource: NAMESPACES, namespace: undefined, name };
    await writes.send(run, writes.create(target, random));
  }
}

async function runStep(run: TestRun): Promise<void> {
  const { plane, random, log } = run;
  const step = pick(random, STEPS);
  log.push(`${step.name} after revision ${run.timeline.revision}`);
  plane.clock.advance(1_000);
  await step(run);
  await readChanges(run.timeline, plane.store);
  plane.clock.advance(1_000);
  run.timeline.marks.push({ ms: plane.clock.wallMs(), revision: run.timeline.revision });
  const view = { ...run, server: pick(random, plane.servers), resource: pick(random, CHECKED) };
  await checkPresent(view);
  await checkPast(view);
}

function parseSeeds(text: string): readonly number[] {
  const [, first, last = first] = /^(\d+)(?:-(\d+))?$/.exec(text) ?? [];
  if (!first) throw new Error(`REBUILD_SEEDS is "${text}": expected a seed, or a range like 1-200`);
  return Array.from({ length: Number(last) - Number(first) + 1 }, (_, at) => Number(first) + at);
}
