import { loadSchema } from "@sagong/api/load-schema";
import { expect, it } from "vitest";
import { typeWarnings } from "./type-warnings.js";

const policy = (...expressions: readonly string[]) => ({
  metadata: { name: "p" },
  spec: {
    matchConstraints: {
      resourceRules: [{ apiGroups: ["apps"], apiVersions: ["v1"], resources: ["deployments"] }],
    },
    validations: expressions.map((expression) => ({ expression })),
  },
});

it("warns of an unknown field, with its position", () => {
  const fine = "object.spec.template.spec.containers.all(c, c.image != '')";
  expect(typeWarnings(policy(fine, "object.spec.replica > 1"), loadSchema())).toEqual([
    {
      fieldRef: "spec.validations[1].expression",
      warning: expect.stringMatching(
        /^apps\/v1, Kind=Deployment: ERROR: <input>:1:12: undefined field 'replica'/,
      ),
    },
  ]);
});

it("warns of a type mismatch", () => {
  const [found] = typeWarnings(policy("object.spec.replicas > '1'"), loadSchema());
  expect(found?.warning).toContain("found no matching overload for '_>_'");
});
