import { expect, it } from "vitest";
import { ReportedFailures } from "./shown-causes.ts";

function app(revision: string) {
  const template = { metadata: { annotations: { "sagong.dev/revision": revision } } };
  return { name: "api", object: { kind: "Deployment", metadata: {}, spec: { template } } };
}

it("ReportedFailures shows each failure cause only once per version of a service", () => {
  const failed = { about: "api", text: "has failed", isWell: false };
  const shown = new ReportedFailures();
  expect(
    shown.add(app("a"), { ...failed, causes: [{ ...failed, text: "was changed 3s before" }] }),
  ).toBe(true);
  expect(
    shown.add(app("a"), { ...failed, causes: [{ ...failed, text: "was changed 4s before" }] }),
  ).toBe(false);
  expect(shown.add(app("b"), failed)).toBe(true);
  expect(shown.add(app("b"), { ...failed, evidence: ["no such file"] })).toBe(true);
  shown.clear();
  expect(shown.add(app("b"), { ...failed, evidence: ["no such file"] })).toBe(true);
});
