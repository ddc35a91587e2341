import type { Pod } from "@sagong/api/gen/core-v1";
import { expect, it } from "vitest";
import { podProblemText, podReadinessProblem } from "./pod-problem.ts";

type State = NonNullable<NonNullable<Pod["status"]>["containerStatuses"]>[number]["state"];

const podIn = (state: State, lastState: State = {}): Pod => ({
  metadata: { name: "web" },
  status: {
    containerStatuses: [
      { name: "app", state, lastState, ready: false, restartCount: 0, image: "", imageID: "" },
    ],
  },
});
const failed = { terminated: { exitCode: 1 } };

it.each([
  ["starts", podIn({ waiting: { reason: "ContainerCreating" } }), undefined],
  ["runs again after a crash", podIn({ running: {} }, failed), undefined],
  ["has crashed", podIn(failed), "app ended"],
  ["waits after a crash", podIn({ waiting: { reason: "CrashLoopBackOff" } }, failed), "app ended"],
  [
    "comes back with its node",
    podIn({ waiting: { reason: "ContainerCreating" } }, failed),
    undefined,
  ],
  ["has finished", podIn({ terminated: { exitCode: 0 } }), undefined],
  [
    "is unhealthy",
    {
      metadata: {},
      status: {
        conditions: [{ type: "sagong.dev/Healthy", status: "False", reason: "Unhealthy" }],
      },
    },
    "unhealthy",
  ],
  ["cannot pull", podIn({ waiting: { reason: "ErrImagePull" } }), "app image"],
  ["waits to pull again", podIn({ waiting: { reason: "ImagePullBackOff" } }), "app image"],
  [
    "is unschedulable",
    {
      metadata: {},
      status: {
        conditions: [{ type: "PodScheduled", status: "False", reason: "Unschedulable" }],
      },
    },
    "Unschedulable",
  ],
] as const)("podReadinessProblem() diagnoses a pod that %s", (_title, pod, trouble) => {
  const problem = podReadinessProblem(pod);
  expect(problem && podProblemText(problem)).toBe(trouble);
});
