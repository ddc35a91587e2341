import { expect, it } from "vitest";
import { testObject } from "../../testing/released-app.ts";
import { describeChanges, NO_CONTENT } from "./describe-changes.ts";
import type { ReleaseContent } from "./release.ts";

function composeRelease(fields: object, data: object): ReleaseContent {
  const spec = { template: { spec: { containers: [{ name: "api", image: "api", ...fields }] } } };
  const objects = [
    testObject("Deployment", "api", { spec }),
    testObject("ConfigMap", "env", { data }),
  ];
  return { ...NO_CONTENT, objects, services: { api: "api" } };
}

const planOf = (before: ReleaseContent, after: ReleaseContent): string =>
  JSON.stringify(describeChanges(before, after));

it("describeChanges() hides the plain variables of an older release, also in a rollback", () => {
  const older = (value: string): ReleaseContent =>
    composeRelease({ args: [value], env: [{ name: "SALT", value }] }, { SALT: value });
  const next = { ...composeRelease({}, {}), hasSecretVariables: true };
  expect(planOf(older("hunter-1"), next)).not.toContain("hunter");
  expect(planOf(next, older("hunter-1"))).not.toContain("hunter");
  const plan = planOf(older("hunter-2"), older("hunter-1"));
  expect(plan).not.toContain("hunter");
  expect(plan).toContain("SALT: changed");
});

it("describeChanges() shows literal settings, and hides commands that cannot use a Secret", () => {
  const release = (value: string): ReleaseContent => {
    const readinessProbe = { exec: { command: [`hunter-${value}`] } };
    const fields = { env: [{ name: "MODE", value }], readinessProbe };
    return { ...composeRelease(fields, {}), hasSecretVariables: true };
  };
  const plan = planOf(release("a"), release("b"));
  expect(plan).toContain("MODE: a → b");
  expect(plan).not.toContain("hunter");
});
