import { expect, it } from "vitest";
import type { RestartMark, TimelineRow } from "../protocol/timeline.ts";
import { addMarks } from "./add-marks.ts";

const web: TimelineRow = {
  type: "deployments.apps",
  kind: "Deployment",
  namespace: "shop",
  name: "web",
  periods: [],
  marks: [],
};
const restartOf = (namespace: string, name: string, atMs: number): RestartMark => ({
  kind: "restart",
  id: `${name}-${atMs}`,
  atMs,
  about: { type: "pods", kind: "Pod", namespace, name },
  container: "main",
  text: "exit code 1",
});

it("addMarks() adds a pod's marks to its workload's row, or creates a new row", () => {
  const rows = addMarks(
    [web],
    [
      restartOf("shop", "web-5d8f7c9-x2k4z", 2),
      restartOf("shop", "web-5d8f7c9-x2k4z", 1),
      restartOf("other", "web-5d8f7c9-x2k4z", 3),
    ],
  );
  expect(
    rows.map(({ kind, namespace, marks }) => [kind, namespace, marks.map((m) => m.atMs)]),
  ).toEqual([
    ["Deployment", "shop", [1, 2]],
    ["Pod", "other", [3]],
  ]);
});
