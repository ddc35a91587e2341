import { expect, test } from "vitest";
import { loadSchema } from "../load-schema.ts";
import { FieldShapes } from "./field-shape.ts";
import { InitialFields } from "./initial-fields.ts";
import { ownableFields } from "./ownable-fields.ts";

const whole = new FieldShapes(loadSchema()).ofObject("io.k8s.api.core.v1.Pod");
const shape = ownableFields(whole, { subresource: undefined, hasStatus: true });
const pod = (app: string, name = app) => ({
  metadata: { labels: { app } },
  spec: { containers: [{ name }] },
});

test("pods of many templates reuse their template's fields", () => {
  const fields = new InitialFields(shape);
  const apps = Array.from({ length: 100 }, (_, i) => `app-${i}`);
  const first = apps.map((app) => fields.of(pod(app)));
  for (const [i, app] of apps.entries()) expect(fields.of(pod(app))).toBe(first[i]);
});

test("a pod with the same labels and other fields gets its own set", () => {
  const fields = new InitialFields(shape);
  const first = fields.of(pod("web"));
  const second = fields.of(pod("web", "other"));
  expect(second).not.toEqual(first);
  expect(second).toEqual(new InitialFields(shape).of(pod("web", "other")));
});
