/**
 * The main part of `npm run verify -- disks`: runs trials side by side, each on its own disk, and
 * prints the results. It expects its own mount and network namespaces.
 */
import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { errorText } from "@sagong/base";
import { removeTreeSync } from "@sagong/base/real";
import { unmountDisk } from "../../support/small-disk.ts";
import { storeCluster } from "../../support/store-process.ts";
import { RUN_FAULT, type Trial } from "./faults.ts";
import { LoadedStore } from "./loaded-store.ts";
import { execute, LoopDisk, MIB } from "./loop-disk.ts";
import { type Plan, planTrial } from "./plan.ts";

export interface TrialOptions {
  /** An empty folder for the images. */
  readonly folder: string;
  readonly fills: number;
  readonly powerCuts: number;
  readonly seed: number;
  readonly jobs: number;
}

const SHORT_LOG = { "snapshot-count": 10, "snapshot-catchup-entries": 5 } as const;
/** A pause of a busy machine must not start an election. */
const PATIENT = { "election-timeout": 5_000, "heartbeat-interval": 250 } as const;
const PRINTED_LOG_LINES = 6;

/** Resolves with the number of failed trials. */
export async function runTrials(options: TrialOptions): Promise<number> {
  const { folder, fills, powerCuts, seed, jobs } = options;
  await execute("ip", "link", "set", "lo", "up");
  await execute("mount", "-t", "tmpfs", "tmpfs", folder);
  const plans = [
    ...Array.from({ length: fills }, (_, i) => planTrial("fill", seed + i)),
    ...Array.from({ length: powerCuts }, (_, i) => planTrial("power cut", seed + i)),
  ];
  const rows: Record<string, { ext4: number; xfs: number; failed: number }> = {};
  const work = async (): Promise<void> => {
    for (let plan = plans.shift(); plan; plan = plans.shift()) {
      const { title, failure } = await runTrial(plan, options);
      const row = (rows[title] ??= { ext4: 0, xfs: 0, failed: 0 });
      row[plan.fileSystem]++;
      if (failure !== undefined) row.failed++;
      console.log(`seed ${plan.seed}, ${plan.fileSystem}, ${title}: ${failure ?? "ok"}`);
    }
  };
  await Promise.all(Array.from({ length: jobs }, work));
  console.table(
    Object.fromEntries(Object.entries(rows).toSorted(([a], [b]) => a.localeCompare(b))),
  );
  const failures = Object.values(rows).reduce((sum, { failed }) => sum + failed, 0);
  console.log(`${failures} of ${fills + powerCuts} runs failed`);
  return failures;
}

async function runTrial(
  plan: Plan,
  options: TrialOptions,
): Promise<{ readonly title: string; readonly failure: string | undefined }> {
  const folder = mkdtempSync(join(options.folder, "trial-"));
  const disk = new LoopDisk(folder);
  await disk.create(plan.fileSystem, plan.diskBytes);
  const count = plan.aim === "snapshot" ? 3 : 1;
  // With its whole log, a member could replace all that its database has lost.
  const hasShortLog = count > 1 || (plan.fault === "power cut" && plan.seed % 3 > 0);
  const flags = { ...PATIENT, ...(hasShortLog ? SHORT_LOG : {}) };
  const members = await storeCluster(disk.path, { count, flags });
  const store = new LoadedStore(members, plan);
  const trial: Trial = { plan, disk, store, step: "preparing" };
  const failure = await RUN_FAULT[plan.fault](trial).then(
    () => undefined,
    (error: unknown) => describeFailure(trial, error),
  );
  await store.end("SIGKILL");
  unmountDisk(disk.path);
  removeTreeSync(folder);
  return { title: `${plan.fault} ${trial.struck ?? "not reached"}`, failure };
}

function describeFailure({ plan, disk, store, step }: Trial, error: unknown): string {
  const toMib = (bytes: number): string => `${(bytes / MIB).toFixed(1)} MiB`;
  const { freeBytes, totalBytes } = disk.room;
  return [
    `FAILED while ${step}: ${errorText(error).split("\n")[0]}`,
    `load: ${toMib(store.sentBytes)} of ${JSON.stringify(plan.shape)}`,
    `disk: ${toMib(freeBytes)} of ${toMib(totalBytes)} are free`,
    ...(plan.fault === "foreign file" ? [`the foreign file left ${toMib(plan.leftBytes)}`] : []),
    ...store.members.flatMap(({ name, isRunning, output }) => [
      `${name} ${isRunning ? "is running" : "has exited"}:`,
      ...output.trimEnd().split("\n").slice(-PRINTED_LOG_LINES),
    ]),
  ].join("\n    ");
}
