/** The first part of a run in drawn conditions has no fault. Nothing may go wrong in it. */
import { type Clock, sleep } from "@sagong/base";
import { checkNoFailures, type Traffic, type Violation } from "@sagong/robustness";
import type { ChaosCluster } from "./cluster.ts";

const CALM_MS = 25_000;
/** A request of the last seconds may still wait for its answer. Clients give up after 9 s. */
const UNFINISHED_MS = 10_000;
const MIB = 1024 * 1024;
/** An idle member needs half of this, and the data set has less than 5 MiB. */
const MEMORY_BYTES_MAX = 320 * MIB;

export async function checkCalm(
  cluster: ChaosCluster,
  traffic: Traffic,
  clock: Clock,
  signal: AbortSignal,
): Promise<readonly Violation[]> {
  const termBefore = await readTerm(cluster);
  const beganMs = clock.monotonicMs();
  await sleep(clock, CALM_MS, signal);
  const finishedMs = clock.monotonicMs() - UNFINISHED_MS;
  const operations = traffic.history.operations.filter(
    ({ calledMs }) => calledMs >= beganMs && calledMs < finishedMs,
  );
  const violations = [...checkNoFailures({ operations })];
  const term = await readTerm(cluster);
  if (term !== termBefore) {
    const text = `the term rose from ${termBefore} to ${term}, although there was no fault`;
    violations.push({ guarantee: "no-election-without-fault", text });
  }
  for (const { name, peakBytes } of cluster.members.filter(({ isRunning }) => isRunning)) {
    if (peakBytes <= MEMORY_BYTES_MAX) continue;
    const text = `${name} had ${Math.round(peakBytes / MIB)} MiB resident, expected at most ${MEMORY_BYTES_MAX / MIB} MiB`;
    violations.push({ guarantee: "bounded-memory", text });
  }
  return violations;
}

async function readTerm(cluster: ChaosCluster): Promise<number> {
  const views = await Promise.all(cluster.members.map((member) => cluster.statusOf(member)));
  return Math.max(...views.map((view) => view?.term ?? 0));
}
