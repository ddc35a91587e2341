/** Custom metrics of an aggregated server, read with the autoscaler's client. */
import type { MetricSpec } from "@sagong/api/gen/autoscaling-v2";
import { API_SERVICES } from "@sagong/api/kinds";
import { ExternalMetrics } from "@sagong/controllers";
import {
  type ExtensionServer,
  startExtensionServer,
  registerExtension,
} from "@sagong/fixtures/extension-server";
import { afterAll, beforeAll, expect, it } from "vitest";
import { InProcessClient } from "../src/registry/in-process-client.ts";
import { openServer, type ServerFixture } from "./fixture.ts";

const API = "/apis/custom.metrics.k8s.io/v1beta1";
const BELOW = `${API}/namespaces/default`;

let server: ServerFixture;
let extension: ExtensionServer;
beforeAll(async () => {
  server = await openServer({}, { aggregates: true });
  const list = (name: string, value: string) => ({
    kind: "MetricValueList",
    items: [{ describedObject: { name }, metricName: "hits", value }],
  });
  extension = await startExtensionServer({
    serviceName: "metrics.default.svc",
    frontProxyCa: server.frontProxyCa,
    answers: {
      [API]: { kind: "APIResourceList", resources: [] },
      [`${BELOW}/services/web/hits`]: list("web", "1500m"),
      [`${BELOW}/ingresses.networking.k8s.io/web/hits`]: list("web", "2"),
      [`${BELOW}/pods/*/hits`]: list("a", "3"),
      [`${BELOW}/metrics/hits`]: list("default", "4"),
    },
  });
});
afterAll(async () => {
  await extension.close();
  await server.close();
});

const target = { type: "Value", value: "1" };
const of = (describedObject: { apiVersion?: string; kind: string }): MetricSpec => ({
  type: "Object",
  object: {
    describedObject: { name: "web", ...describedObject },
    metric: { name: "hits" },
    target,
  },
});

it("ExternalMetrics finds the metrics of an object, a namespace and pods", async () => {
  const { registry, schema, client: admin } = server.cluster;
  const remote = server.remote;
  const clock = server.clock;
  const metrics = new ExternalMetrics(new InProcessClient({ registry, schema, clock, remote }));
  const read = (metric: MetricSpec) =>
    metrics.read(metric, { namespace: "default", labelSelector: "app=web" });
  const unserved = "no custom metrics API (custom.metrics.k8s.io) registered";
  expect(await read(of({ kind: "Service" }))).toEqual({
    failure: `unable to fetch metrics from custom metrics API: ${unserved}`,
  });
  const api = { name: "metrics", group: "custom.metrics.k8s.io", version: "v1beta1" };
  await registerExtension(admin, extension, api);
  const key = { name: "v1beta1.custom.metrics.k8s.io" };
  const reasons = async () =>
    (await admin.get(API_SERVICES, key)).status?.conditions?.map(({ reason }) => reason);
  await expect.poll(reasons).toEqual(["Passed"]);
  const value = (name: string, milli: number) => ({ values: [{ name, milli }] });
  expect(await read(of({ kind: "Service" }))).toEqual(value("web", 1_500));
  const ingress = { apiVersion: "networking.k8s.io/v1", kind: "Ingress" };
  expect(await read(of(ingress))).toEqual(value("web", 2_000));
  expect(await read(of({ kind: "Namespace" }))).toEqual(value("default", 4_000));
  const selector = { matchLabels: { verb: "GET" } };
  const pods: MetricSpec = { type: "Pods", pods: { metric: { name: "hits", selector }, target } };
  expect(await read(pods)).toEqual(value("a", 3_000));
  expect(extension.asked.at(-1)?.path).toBe(
    `${BELOW}/pods/*/hits?labelSelector=app%3Dweb&metricLabelSelector=verb%3DGET`,
  );
  const external: MetricSpec = {
    type: "External",
    external: { metric: { name: "queue" }, target },
  };
  expect(await read(external)).toEqual({
    failure:
      "unable to fetch metrics from external metrics API: the server could not find the requested resource (get queue.external.metrics.k8s.io)",
  });
});
