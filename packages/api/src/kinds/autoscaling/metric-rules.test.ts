import { expect, it } from "vitest";
import { FieldErrors } from "../../validation/field-errors.ts";
import { validateScaleTarget } from "./metric-rules.ts";

it("validateScaleTarget() requires an API group, except for a ReplicationController", () => {
  const errorsOf = (kind: string, apiVersion?: string): readonly string[] => {
    const errors = new FieldErrors();
    validateScaleTarget({ kind, name: "web", apiVersion }, "at", errors);
    return errors.causes.map(({ message = "" }) => message);
  };
  expect(errorsOf("Deployment", "apps/v1")).toEqual([]);
  expect(errorsOf("ReplicationController", "v1")).toEqual([]);
  expect(errorsOf("Deployment", "v1")).toEqual([
    'Invalid value: "v1": apiVersion must specify API group',
  ]);
  expect(errorsOf("Deployment")).toHaveLength(1);
});
