import { MetricsRegistry } from "@sagong/base";
import { expect, it } from "vitest";
import { type CompletedRequest, RequestMetrics } from "./request-metrics.ts";

const EVICTION: CompletedRequest = {
  verb: "POST",
  group: "",
  version: "v1",
  resource: "pods",
  subresource: "eviction",
  scope: "resource",
  dryRun: "",
  code: 429,
  seconds: 3,
  queuedSeconds: 2.5,
};

it("RequestMetrics counts requests rejected under load as terminated", () => {
  const registry = new MetricsRegistry();
  const metrics = new RequestMetrics(registry);
  metrics.record(EVICTION); // A disruption budget has refused it.
  expect(registry.render()).not.toContain("apiserver_request_terminations_total{");
  metrics.record({ ...EVICTION, queuedSeconds: undefined });
  metrics.record({ ...EVICTION, code: 504 });
  const labels = `component="apiserver",group="",resource="pods",scope="resource",subresource="eviction",verb="POST",version="v1"`;
  const text = registry.render();
  expect(text).toContain(`apiserver_request_terminations_total{code="429",${labels}} 1\n`);
  expect(text).toContain(`apiserver_request_terminations_total{code="504",${labels}} 1\n`);
  // Two of the requests have waited for most of their time.
  expect(text).toContain(`apiserver_request_sli_duration_seconds_sum{${labels}} 4\n`);
});
