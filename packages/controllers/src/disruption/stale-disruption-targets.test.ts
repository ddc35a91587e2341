import { PODS } from "@sagong/api";
import type { PodCondition } from "@sagong/api/gen/core-v1";
import { timeText } from "@sagong/api/meta";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, expect, it } from "vitest";
import { StaleTargetController } from "./stale-disruption-targets.ts";

let cluster: ControllerCluster;
afterEach(() => cluster.close());

it("clears DisruptionTarget from a pod that still exists after two minutes", async () => {
  cluster = await openControllerCluster({
    controllers: (context) => [new StaleTargetController(context)],
  });
  const { client, clock } = cluster;
  const reasons = ["EvictionByEvictionAPI", "TerminationByKubelet"];
  for (const reason of reasons) {
    const key = { namespace: "default", name: reason.toLowerCase() };
    await client.create(PODS, { metadata: key, spec: { containers: [{ name: "c", image: "i" }] } });
    const lastTransitionTime = timeText(clock.wallMs());
    const target = { type: "DisruptionTarget", status: "True", reason, lastTransitionTime };
    const ready = { type: "Ready", status: "True", lastTransitionTime };
    const status = { conditions: [target, ready] };
    await client.patch(PODS, key, { status }, { type: "merge", subresource: "status" });
  }
  const told = async (): Promise<(string | undefined)[]> => {
    const statusOf = (conditions: readonly PodCondition[] = [], type: string) =>
      conditions.find((one) => one.type === type)?.status;
    return (await cluster.pods()).flatMap(({ status }) => [
      statusOf(status?.conditions, "DisruptionTarget"),
      statusOf(status?.conditions, "Ready"),
    ]);
  };
  await cluster.elapse(110_000);
  expect(await told()).toEqual(["True", "True", "True", "True"]);
  await cluster.elapse(11_000);
  expect(await told()).toEqual(["False", "True", "True", "True"]);
});
