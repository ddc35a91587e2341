import type { KubeObject } from "@sagong/api";
import { expect, it } from "vitest";
import { testObject, testWorkload } from "../../testing/released-app.ts";
import { NO_CONTENT } from "./describe-changes.ts";
import { planStages, type ReleaseMode } from "./plan-stages.ts";
import { normalizeObjects } from "./release-content.ts";
import { renderRelease } from "./render-release.ts";

/** The names that each stage applies. */
function stagesOf(objects: readonly KubeObject[], mode: ReleaseMode): readonly string[] {
  const content = { ...NO_CONTENT, objects: normalizeObjects(objects, "shop") };
  const action = mode === "install" ? "create" : "update";
  const planned = renderRelease({ number: 1, content }, "shop").map(
    (one) => ({ ...one, action }) as const,
  );
  return planStages(planned, mode).map(({ applied }) =>
    applied.map(({ object }) => object.metadata.name).join(" "),
  );
}

const web = testWorkload("Deployment", "web", { image: "a" });
const hook = (name: string, when: string, weight = "0"): KubeObject =>
  testWorkload("Job", name, {
    image: "a",
    annotations: { "helm.sh/hook": when, "helm.sh/hook-weight": weight },
  });

it("planStages() changes a running workload after a migration, even if it does not wait for it", () => {
  const objects = [web, testWorkload("Job", "migrate", { image: "a" })];
  expect(stagesOf(objects, "upgrade")).toEqual(["migrate", "web"]);
  expect(stagesOf(objects, "install")).toEqual(["web migrate"]);
  expect(stagesOf(objects, "restore")).toEqual(["web"]);
});

it("planStages() changes a Service with its workload, and routes last", () => {
  const objects = [
    { ...testObject("Ingress", "route", {}), apiVersion: "networking.k8s.io/v1" },
    web,
    testObject("Service", "address", { spec: { selector: { app: "web" } } }),
    testWorkload("Job", "migrate", { image: "a" }),
    testObject("Namespace", "other", {}),
  ];
  expect(stagesOf(objects, "upgrade")).toEqual(["other", "migrate", "address web", "route"]);
});

it("planStages() runs the Jobs of a chart at the moments of their hooks", () => {
  const objects = [
    web,
    hook("second", "pre-install, pre-upgrade", "5"),
    hook("first", "pre-install"),
    hook("after", "post-upgrade"),
    hook("never", "pre-delete"),
  ];
  expect(stagesOf(objects, "install")).toEqual(["first", "second", "web"]);
  expect(stagesOf(objects, "upgrade")).toEqual(["second", "web", "after"]);
});

it("planStages() refuses workloads that wait for each other", () => {
  const objects = [
    testWorkload("Deployment", "a", { image: "a", waitsFor: "b" }),
    testWorkload("Deployment", "b", { image: "a", waitsFor: "a" }),
  ];
  expect(() => stagesOf(objects, "install")).toThrow(
    "deployment/a, deployment/b wait for each other",
  );
});
