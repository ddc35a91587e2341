/**
 * Deals with the migrations of releases that did not succeed. A migration in its first run is never
 * stopped, because half of it may be worse than all of it. No other migration starts beside it.
 */
import { ifFound, JOBS, type KubeObject } from "@sagong/api";
import { RELEASED_BY } from "@sagong/api/extensions";
import { delay } from "@sagong/base";
import { keyOfTarget, readinessOf } from "@sagong/client/objects";
import { CommandError } from "@sagong/client/session";
import { isMigration, objectId, objectName } from "../../project/object-kinds.ts";
import { targetOf } from "../../project/plan-project.ts";
import { isRunning } from "../../project/project-apps.ts";
import { countCrashes } from "../../readiness/release-policy.ts";
import type { Release } from "./release.ts";
import { readWorkload, type StageContext } from "./run-stage.ts";

const POLL_MS = 250;

export async function waitForEarlierMigrations(
  releases: readonly Release[],
  context: StageContext,
): Promise<void> {
  const { session, say, timeoutMs } = context;
  const { clock, signal } = session;
  const untilMs = clock.monotonicMs() + timeoutMs;
  for (let isFirst = true; ; isFirst = false) {
    const [job] = await stopIdleMigrations(releases, context);
    if (!job) return;
    const name = `${objectName(job)} -n ${job.metadata.namespace}`;
    if (clock.monotonicMs() >= untilMs)
      throw new CommandError(
        `a migration of an earlier release still runs. To stop it: sagong delete ${name}`,
      );
    if (isFirst) say(`Waiting for ${name} of an earlier release`);
    await delay(clock, POLL_MS, signal);
  }
}

/**
 * Suspends the migrations of unsuccessful releases, so that they cannot start later. Resolves with
 * those that are in their first run, and must go on.
 */
export async function stopIdleMigrations(
  releases: readonly Release[],
  { session, checkLease }: StageContext,
): Promise<readonly KubeObject[]> {
  const jobs = releases
    .filter(({ state }) => state !== "succeeded")
    .flatMap(({ content }) => content.objects.filter(isMigration));
  const running: KubeObject[] = [];
  for (const job of new Map(jobs.map((one) => [objectId(one), one])).values()) {
    const { object, pods = [], oldPods = [] } = (await readWorkload(session, job)) ?? {};
    if (object?.metadata.labels?.[RELEASED_BY] !== session.namespace) continue;
    if (readinessOf(JOBS, object).state !== "waiting") continue;
    const all = [...pods, ...oldPods];
    if (all.some(isRunning) && countCrashes(all) === 0) running.push(object);
    else {
      checkLease();
      const patch = { spec: { suspend: true } };
      await ifFound(
        session.calls.patch(JOBS, keyOfTarget(targetOf(session, job)), { type: "merge", patch }),
      );
    }
  }
  return running;
}
