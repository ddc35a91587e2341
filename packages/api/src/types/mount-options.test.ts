import { expect, it } from "vitest";
import { mountOptionsOf } from "./mount-options.ts";

it("mountOptionsOf() prefers the old annotation to the field", () => {
  const spec = { mountOptions: ["soft"] };
  const annotations = { "volume.beta.kubernetes.io/mount-options": "hard,ro" };
  expect(mountOptionsOf({ metadata: { annotations }, spec })).toEqual(["hard", "ro"]);
  expect(mountOptionsOf({ metadata: {}, spec })).toEqual(["soft"]);
});
