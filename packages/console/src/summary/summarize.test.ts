import { hideSecretValues, type KubeObject } from "@sagong/api";
import { expect, it } from "vitest";
import type { ObjectSummary } from "../protocol/summary.ts";
import { summarize } from "./summarize.ts";

const metadata = { namespace: "shop", name: "web" };
const NOW_MS = Date.parse("2026-03-01T10:30:00Z");

function summaryOf(type: string, fields: object, printed = {}): ObjectSummary {
  return summarize({ metadata, ...fields } as KubeObject, { type, nowMs: NOW_MS, printed });
}

it("shows the replicas, images, variables and resources of a deployment", () => {
  const container = {
    name: "main",
    image: "web:2",
    env: [{ name: "WORD", valueFrom: { secretKeyRef: { name: "login", key: "word" } } }],
    resources: { requests: { memory: "64Mi" }, limits: { memory: "1Gi" } },
  };
  const spec = { replicas: 3, template: { spec: { containers: [container] } } };
  const { facts, sections } = summaryOf("deployments.apps", { spec, status: { readyReplicas: 2 } });
  expect(facts[0]).toEqual({ label: "Ready", values: ["2 of 3"] });
  const place = { type: "secrets", namespace: "shop", name: "login" };
  expect(sections).toMatchObject([
    {
      title: "Container main",
      facts: [
        { label: "Image", values: [{ text: "web:2" }] },
        { label: "Memory", values: ["64Mi requested, limit 1Gi"] },
        { label: "Variables", values: [{ prefix: "WORD=", place }] },
      ],
    },
  ]);
});

it("decodes the values of a secret, unless they are hidden or binary", () => {
  const secret = { apiVersion: "v1", kind: "Secret", data: { word: "w6TDtg==", key: "/wA=" } };
  expect(summaryOf("secrets", secret).sections).toMatchObject([
    {
      entries: [
        { key: "word", value: "äö" },
        { key: "key", value: "/wA=", isBinary: true },
      ],
    },
  ]);
  expect(summaryOf("secrets", hideSecretValues(secret)).sections).toEqual([
    { kind: "data", title: "Data", entries: [{ key: "word" }, { key: "key" }] },
  ]);
});

it("computes the next run of a cron job in its time zone", () => {
  const spec = { schedule: "0 3 * * *", timeZone: "Europe/Berlin" };
  expect(summaryOf("cronjobs.batch", { spec }).facts[1]?.values).toEqual([
    { text: "", atMs: Date.parse("2026-03-02T02:00:00Z") },
  ]);
});

it("links the hosts of an ingress, but no wildcard", () => {
  const spec = {
    rules: [{ host: "a.example" }, { host: "*.example" }],
    tls: [{ hosts: ["a.example"] }],
  };
  expect(summaryOf("ingresses.networking.k8s.io", { spec }).facts[0]?.values).toEqual([
    { text: "a.example", url: "https://a.example/" },
    { text: "*.example" },
  ]);
});

it("shows a custom kind by its printer columns, and accepts any status", () => {
  const fields = {
    spec: { count: 2n ** 60n },
    status: { conditions: [null, { type: "Ready", status: "False" }] },
  };
  const { facts, sections } = summaryOf("orders.shop.example", fields, {
    Name: "web",
    Size: "large",
  });
  expect(facts).toEqual([{ label: "Size", values: ["large"] }]);
  expect(sections).toMatchObject([
    { title: "Spec", facts: [{ label: "count", values: ["1152921504606846976"] }] },
    { title: "Conditions", rows: [[{ text: "Ready", state: "failing" }, "False"]] },
  ]);
});

it.each(["Unused", "ScaledToZero", "StorageMigrating"])("shows %s=False as no problem", (type) => {
  const { sections } = summaryOf("orders.shop.example", {
    status: { conditions: [{ type, status: "False" }] },
  });
  expect(sections).toMatchObject([{ rows: [[{ text: type, state: undefined }, "False"]] }]);
});
