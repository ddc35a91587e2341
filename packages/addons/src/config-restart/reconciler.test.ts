import { CONFIG_MAPS, DEPLOYMENTS, SECRETS } from "@sagong/api";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, expect, it } from "vitest";
import { CONFIGURATION_DIGEST, RESTART_ON_CHANGE } from "../annotations/index.ts";
import { digestsOf } from "./digests.ts";
import { ConfigRestartController } from "./reconciler.ts";

let cluster: ControllerCluster;
afterEach(() => cluster.close());

it("ConfigRestartController replaces pods only when data that they use changes", async () => {
  cluster = await openControllerCluster({
    controllers: (context) => [new ConfigRestartController(context)],
  });
  const { client } = cluster;
  const inDefault = (name: string) => ({ namespace: "default", name });
  const labels = { app: "web" };
  const containers = [
    {
      name: "c",
      image: "i",
      envFrom: [{ configMapRef: { name: "settings" } }],
      env: [{ name: "KEY", valueFrom: { secretKeyRef: { name: "keys", key: "a" } } }],
    },
  ];
  await client.create(CONFIG_MAPS, { metadata: inDefault("settings"), data: { A: "1" } });
  for (const name of ["web", "other"]) {
    const annotations = name === "web" ? { [RESTART_ON_CHANGE]: "true" } : {};
    await client.create(DEPLOYMENTS, {
      metadata: { ...inDefault(name), annotations },
      spec: {
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers } },
      },
    });
  }
  /** The configuration digest in the pod template. It changes with each restart. */
  const restartOf = async (name: string): Promise<string | undefined> => {
    await cluster.elapse(1_000);
    const { spec } = await client.get(DEPLOYMENTS, inDefault(name));
    return spec?.template.metadata?.annotations?.[CONFIGURATION_DIGEST];
  };
  expect(await restartOf("web")).toBeUndefined();
  const patch = { metadata: { labels: { a: "b" } } };
  await client.patch(CONFIG_MAPS, inDefault("settings"), patch, { type: "merge" });
  expect(await restartOf("web")).toBeUndefined();
  await client.patch(CONFIG_MAPS, inDefault("settings"), { data: { A: "2" } }, { type: "merge" });
  const first = await restartOf("web");
  expect(first).toMatch(/^[a-f\d]{16}$/);
  await client.create(SECRETS, { metadata: inDefault("keys"), data: { a: "MQ==" } });
  const second = await restartOf("web");
  expect(second).toMatch(/^[a-f\d]{16}$/);
  expect(second).not.toBe(first);
  const secrets = [{ metadata: {}, data: { a: "MQ==" } }];
  const guess = digestsOf({ configMaps: [{ metadata: {}, data: { A: "2" } }], secrets }).current;
  expect(second).not.toBe(guess);
  // An earlier release recorded the digest without uids, which anybody can compute.
  const older = { metadata: { annotations: { [CONFIGURATION_DIGEST]: guess } } };
  const { metadata: before } = await client.patch(DEPLOYMENTS, inDefault("web"), older, {
    type: "merge",
  });
  expect(await restartOf("web")).toBe(second);
  const { metadata } = await client.get(DEPLOYMENTS, inDefault("web"));
  expect([before, metadata].map((one) => one.annotations?.[CONFIGURATION_DIGEST])).toEqual([
    guess,
    second,
  ]);
  expect(await restartOf("other")).toBeUndefined();
});
