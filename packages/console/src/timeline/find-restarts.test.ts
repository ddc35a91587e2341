import type { Pod } from "@sagong/api/gen/core-v1";
import { expect, it } from "vitest";
import { findRestarts } from "./find-restarts.ts";

const pod = (restartCount: number, exitCode = 0, reason = "Error"): Pod => ({
  metadata: { name: "web" },
  status: {
    containerStatuses: [
      {
        name: "main",
        image: "web",
        imageID: "",
        ready: true,
        restartCount,
        lastState: restartCount === 0 ? {} : { terminated: { exitCode, reason } },
      },
    ],
  },
});

it("findRestarts() finds each restart with its reason, and does not count a pod's creation", () => {
  const states = [undefined, pod(0), pod(1, 1), pod(1, 1), pod(2, 137, "OOMKilled"), undefined];
  expect(findRestarts(states.map((one, index) => ({ fromMs: index, pod: one })))).toEqual([
    { atMs: 2, container: "main", count: 1, text: "exit code 1" },
    { atMs: 4, container: "main", count: 2, text: "OOMKilled, exit code 137" },
  ]);
});
