/** Asks `sagong why` on the original control plane. failures.test.ts does so for all failures. */
import { expect, it, onTestFinished } from "vitest";
import { hasOriginalCluster, startOriginalCluster } from "../support/original-cluster.ts";
import { FAILURES } from "./failures/all-failures.ts";
import { judgeOnOriginal } from "./support/judge.ts";
import { plantAt } from "./support/plant.ts";
import { Site } from "./support/site.ts";

/** These failures need no node. */
const CHOSEN = new Set(["copied-chart", "identity"]);

it.skipIf(!hasOriginalCluster())(
  "finds causes as administrator, and as a user of one namespace",
  async () => {
    const cluster = await startOriginalCluster();
    onTestFinished(() => cluster.stop());
    const { client, folder, kubeconfig: administrator } = cluster;
    const verdicts = FAILURES.filter(({ name }) => CHOSEN.has(name)).map(async (failure) => {
      const site = new Site(client, { namespace: failure.name, folder, isHealthy: false });
      await site.open();
      const user = await cluster.addUser(failure.name);
      await plantAt(site, failure);
      return judgeOnOriginal({ administrator, user }, failure);
    });
    expect(await Promise.all(verdicts)).toEqual([[], []]);
  },
);
