import { ApiError } from "@sagong/api";
import { expect, it } from "vitest";
import { explainRefusal, refusalReason } from "./refused-patch.ts";

const target = {
  resource: { group: "apps", version: "v1", kind: "Deployment" },
  name: "web",
  object: {
    metadata: {},
    spec: { env: [{ value: "a" }, { value: true }], "a.b": false, pin: 1234 },
  },
};
const invalid = (message: string, kind?: string) =>
  new ApiError("Invalid", "…", { kind, causes: [{ field: "patch", message }] });
const ofPatch = (why: string, patch: object = { spec: { 'a": b\\': "\n" } }) =>
  invalid(`Invalid value: ${JSON.stringify(JSON.stringify(patch))}: ${why}`);

it.each([
  'strict decoding error: unknown field "spec.replicsa", unknown field "spec.foo"',
  "json: cannot unmarshal string into Go struct field DeploymentSpec.spec.replicas of type int32",
])("a rejected patch is reported as an error in its manifest: %s", (why) => {
  expect(explainRefusal(ofPatch(why), target, 'error when patching "web.yaml"')).toHaveProperty(
    "message",
    `error when patching "web.yaml": Deployment "web" in version "v1" cannot be handled as a Deployment: ${why}`,
  );
});

it("the error message also omits a long patch", () => {
  const error = explainRefusal(ofPatch("no", { a: "x".repeat(100_000) }), target);
  expect(error).toHaveProperty("message", expect.stringMatching(/as a Deployment: no$/));
});

it.each([
  new ApiError("Forbidden", "no"),
  invalid('Invalid value: "x": a field of the object itself', "Deployment"),
  invalid("Required value"),
  new Error("lost"),
])("other errors are unchanged: %s", (error) => {
  expect(explainRefusal(error, target)).toBe(error);
});

it.each([
  ["bool", "spec.env[1].value", "the boolean true"],
  ["bool", "spec.a.b", "the boolean false"],
  ["bool", "spec.env[0].value", "a boolean"],
  ["number", "spec.pin", "a number"],
])("a %s in %s gets the advice to add quotes", (type, field, value) => {
  const why = `json: cannot unmarshal ${type} into Go struct field Spec.${field} of type string`;
  const ofCreation = new ApiError("BadRequest", `cannot be handled as a Deployment: ${why}`);
  for (const error of [ofPatch(why), ofCreation]) {
    expect(refusalReason(error, target)).toContain(
      `Deployment "web" is invalid: ${field} is ${value}, expected text: put the value in quotes`,
    );
  }
});
