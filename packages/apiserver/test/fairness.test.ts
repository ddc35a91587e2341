import { MetricsRegistry } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { afterEach, expect, it } from "vitest";
import { type OpenedFairness, openFairness } from "../src/fairness/open-fairness.ts";
import { at, openServer, type ServerFixture } from "./fixture.ts";

const GROUP = "/apis/flowcontrol.apiserver.k8s.io/v1";
let server: ServerFixture | undefined;
afterEach(() => server?.close());

it("flow schemas exist as objects, and responses name the schema that matched", async () => {
  const clock = realClock();
  let opened: OpenedFairness | undefined;
  server = await openServer(
    {},
    {
      fairnessOf: (registry) => {
        opened = openFairness(600, { registry, clock, metrics: new MetricsRegistry() });
        return opened.fairness;
      },
    },
  );
  for (let round = 0; round < 2; round++) await opened?.keep(server.cluster.client, clock.wallMs());
  const { items } = (await server.send({ path: `${GROUP}/flowschemas` })).json() as {
    readonly items: readonly unknown[];
  }; // Format of a list.
  expect(items).toHaveLength(13);
  for (const item of items) expect(at(item, "status.conditions.0.status")).toBe("False");
  const exempt = items.find((item) => at(item, "metadata.name") === "exempt");
  const uid = at(exempt, "metadata.uid");
  const ended = await server.send({ path: "/api/v1/nodes" });
  expect(ended.headers["x-kubernetes-pf-flowschema-uid"]).toBe(uid);
  const catchAll = items.find((item) => at(item, "metadata.name") === "global-default");
  const version = await server.send({ path: "/version", headers: { "impersonate-user": "ann" } });
  expect(version.headers["x-kubernetes-pf-flowschema-uid"]).toBe(at(catchAll, "metadata.uid"));
  const dump = await server.send({ path: "/debug/api_priority_and_fairness/dump_priority_levels" });
  expect(dump.text).toMatch(/^exempt, +0, +false,/m);
});
