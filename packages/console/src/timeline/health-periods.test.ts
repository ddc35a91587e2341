import type { KubeObject } from "@sagong/api";
import { expect, it } from "vitest";
import { healthPeriods } from "./health-periods.ts";

const web = (replicas: number, readyReplicas?: number) => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "web" },
  spec: { replicas, template: {} },
  status: { readyReplicas, updatedReplicas: replicas },
});
const node = (ready: string, disk = "False") => ({
  apiVersion: "v1",
  kind: "Node",
  metadata: {},
  status: {
    conditions: [
      { type: "DiskPressure", status: disk },
      { type: "Ready", status: ready, message: "no status" },
    ],
  },
});

/** The periods of versions that last one second each. */
function story(...objects: readonly KubeObject[]): readonly string[] {
  const versions = objects.map((object, index) => ({ fromMs: index * 1_000, object }));
  const periods = healthPeriods(versions, { fromMs: 0, toMs: objects.length * 1_000 });
  return periods.map(({ health, text }) => `${health}, ${text}`);
}

it("merges adjacent periods with the same state, and clips them to the range", () => {
  const versions = [
    { fromMs: 0, object: web(2, 2) },
    { fromMs: 120, object: web(2, 2) },
    { fromMs: 150, object: web(3, 2) },
    { fromMs: 160, object: undefined },
    { fromMs: 180, object: web(1) },
  ];
  expect(healthPeriods(versions, { fromMs: 100, toMs: 200 })).toEqual([
    { fromMs: 100, toMs: 150, health: "healthy", text: "2 of 2 pods ready" },
    { fromMs: 150, toMs: 160, health: "progressing", text: "2 of 3 pods ready" },
    { fromMs: 180, toMs: 200, health: "progressing", text: "0 of 1 pods ready" },
  ]);
});

it("a workload without ready pods is failing only if it had some", () => {
  expect(story(web(1), web(1, 1), web(1), web(0), web(1))).toEqual([
    "progressing, 0 of 1 pods ready",
    "healthy, 1 of 1 pods ready",
    "failing, 0 of 1 pods ready",
    "suspended, 0 of 0 pods ready",
    "progressing, 0 of 1 pods ready",
  ]);
});

it("a workload is failing after three minutes without progress", () => {
  const periods = healthPeriods([{ fromMs: 0, object: web(2, 1) }], { fromMs: 0, toMs: 600_000 });
  expect(periods).toMatchObject([
    { fromMs: 0, toMs: 180_000, health: "progressing" },
    { fromMs: 180_000, toMs: 600_000, health: "failing" },
  ]);
});

it("a rollout counts its new pods, and is suspended while it is paused", () => {
  const rolling = { ...web(2), status: { readyReplicas: 2, updatedReplicas: 1 } };
  const paused = { ...rolling, spec: { ...rolling.spec, paused: true } };
  expect(story(rolling, paused)).toEqual([
    "progressing, 2 of 2 pods ready, 1 up to date",
    "suspended, 2 of 2 pods ready, 1 up to date",
  ]);
});

it("counts the pods of a daemon set", () => {
  const status = { numberReady: 1, desiredNumberScheduled: 2 };
  const set = { ...web(1), kind: "DaemonSet", status };
  expect(story(set)).toEqual(["progressing, 1 of 2 pods ready"]);
});

it("a node is failing under pressure, and when it stops being ready", () => {
  expect(story(node("False"), node("True"), node("True", "True"), node("Unknown"))).toEqual([
    "progressing, not ready: no status",
    "healthy, ready",
    "failing, DiskPressure",
    "failing, not ready: no status",
  ]);
});
