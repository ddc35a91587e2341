import { expect, it } from "vitest";
import { loadSchema } from "../load-schema.ts";
import { strategicMergePatchInSteps } from "./strategic-merge-patch.ts";

function countPauses(length: number): number {
  const env = Array.from({ length }, (_, i) => ({ name: `k${i}` }));
  const pod = { spec: { containers: [{ name: "main", env }] } };
  const input = { document: pod, patch: pod };
  return [...strategicMergePatchInSteps(loadSchema(), "io.k8s.api.core.v1.Pod", input)].length;
}

it("a strategic merge patch yields to the event loop only while it merges a long list", () => {
  expect(countPauses(100)).toBe(0);
  expect(countPauses(4_000)).toBe(2);
});
