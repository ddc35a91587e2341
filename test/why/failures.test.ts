/**
 * Scores `sagong why` with failures from public guides and post-mortems. Each has a namespace in
 * one real cluster. README.md has the method and the variables.
 */
import { missingForImages } from "@sagong/node/testing";
import { afterAll, beforeAll, describe, it } from "vitest";
import { hasMachines } from "../support/machines.ts";
import { hasOriginalCluster } from "../support/original-cluster.ts";
import { FAILURES } from "./failures/all-failures.ts";
import { FailureCluster, type Plane } from "./support/failure-cluster.ts";
import { askWhy, findGaps, judgeOnOriginal } from "./support/judge.ts";
import { plantFailure, plantHealthyTwin } from "./support/plant.ts";

const isHealthy = process.env["WHY_HEALTHY"] === "true";
const missing = missingForImages(process.env);
if (missing !== undefined) console.log(`skipped: needs ${missing}`);

/** The twins of autoscalers need a metrics server, which the original lacks. */
const planes: Plane[] =
  !isHealthy && hasOriginalCluster() ? ["Sagong", "the original"] : ["Sagong"];

describe.skipIf(missing !== undefined || !hasMachines()).each(planes)("why on %s", (plane) => {
  let cluster: FailureCluster;
  /** All failures develop side by side, while the tests ask about one after the other. */
  const planted = new Map<string, Promise<void>>();

  beforeAll(async () => {
    cluster = new FailureCluster(plane);
    await cluster.start();
    const plant = isHealthy ? plantHealthyTwin : plantFailure;
    for (const failure of FAILURES) planted.set(failure.name, plant(cluster, failure));
    // Each test reports the error of its own failure.
    void Promise.allSettled(planted.values());
  });

  afterAll(() => cluster.stop());

  for (const failure of FAILURES.toReversed()) {
    const title = `${isHealthy ? "finds no problem in the twin of" : "finds"} ${failure.name}`;
    it.concurrent(`${title}: ${failure.title}`, async ({ expect }) => {
      await planted.get(failure.name);
      const user = cluster.users.get(failure.name);
      if (user !== undefined) {
        const kubeconfigs = { administrator: cluster.kubeconfig, user };
        return expect(await judgeOnOriginal(kubeconfigs, failure)).toEqual([]);
      }
      const subject = (isHealthy && failure.healthySubject) || failure.subject;
      const answer = await askWhy(cluster.kubeconfig, { ...failure, subject });
      const shown = JSON.stringify(answer, undefined, 2);
      const gaps = findGaps(answer, failure);
      if (isHealthy) expect(answer.isWell && gaps.length > 0, shown).toBe(true);
      else expect(gaps, shown).toEqual([]);
    });
  }
});
