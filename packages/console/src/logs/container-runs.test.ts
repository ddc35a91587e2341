import type { ContainerStatus } from "@sagong/api/gen/core-v1";
import { expect, it } from "vitest";
import { containerRuns } from "./container-runs.ts";

const runs = (restartCount: number, state: ContainerStatus["state"]) =>
  containerRuns({
    metadata: { name: "web", uid: "1" },
    status: {
      containerStatuses: [
        { name: "main", restartCount, state, ready: false, image: "", imageID: "" },
      ],
    },
  }).map(({ key, isPrevious }) => [key, isPrevious]);

it("containerRuns() keeps a run's key stable after the container restarts", () => {
  expect(runs(0, { waiting: {} })).toEqual([]);
  expect(runs(0, { running: {} })).toEqual([["1/main/0", false]]);
  expect(runs(1, { running: {} })).toEqual([
    ["1/main/0", true],
    ["1/main/1", false],
  ]);
});

it("containerRuns() lists the last run once while the container waits for its restart", () => {
  const lastState = { terminated: { exitCode: 1 } };
  const waiting = { name: "main", restartCount: 3, state: { waiting: {} }, lastState };
  const status = { containerStatuses: [{ ...waiting, ready: false, image: "", imageID: "" }] };
  expect(containerRuns({ metadata: { uid: "1" }, status })).toMatchObject([{ key: "1/main/3" }]);
});
