import { ApiError } from "@sagong/api";
import { expect, it } from "vitest";
import { explainRejectedPatch } from "./refused-patch.ts";

const target = {
  resource: { group: "apps", version: "v1", kind: "Deployment" },
  name: "web",
  source: "web.yaml",
};
const invalid = (message: string, kind?: string) =>
  new ApiError("Invalid", "…", { kind, causes: [{ field: "patch", message }] });
const ofPatch = (why: string, patch: object = { spec: { 'a": b\\': "\n" } }) =>
  invalid(`Invalid value: ${JSON.stringify(JSON.stringify(patch))}: ${why}`);

it.each([
  'strict decoding error: unknown field "spec.replicsa", unknown field "spec.foo"',
  "json: cannot unmarshal string into Go struct field DeploymentSpec.spec.replicas of type int32",
])("a rejected patch is reported as an error in its manifest: %s", (why) => {
  expect(explainRejectedPatch(ofPatch(why), target)).toHaveProperty(
    "message",
    `error when patching "web.yaml": Deployment "web" in version "v1" cannot be handled as a Deployment: ${why}`,
  );
});

it("the error message also omits a long patch", () => {
  const error = explainRejectedPatch(ofPatch("no", { a: "x".repeat(100_000) }), target);
  expect(error).toHaveProperty("message", expect.stringMatching(/as a Deployment: no$/));
});

it.each([
  new ApiError("Forbidden", "no"),
  invalid('Invalid value: "x": a field of the object itself', "Deployment"),
  invalid("Required value"),
  new Error("lost"),
])("other errors are unchanged: %s", (error) => {
  expect(explainRejectedPatch(error, target)).toBe(error);
});
