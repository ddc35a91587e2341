import type { Pod } from "@sagong/api/gen/core-v1";
import { expect, it } from "vitest";
import { findContainerLog } from "./container-logs.ts";
import type { ContainerRuntime } from "../runtime/runtime.ts";

it.each([
  [{ terminated: { exitCode: 0 } }, "has ended, and its logs no longer exist"],
  [{ waiting: { reason: "ContainerCreating" } }, "is waiting to start: ContainerCreating"],
])("findContainerLog() explains why a container in state %j has no log", async (state, why) => {
  const runtime = { listPodSandboxes: async () => [], listContainers: async () => [] };
  const place = { name: "migrate", namespace: "default" };
  const pod = { metadata: place, status: { containerStatuses: [{ name: "main", state }] } };
  const found = await findContainerLog(
    { namespace: "default", pod: "migrate", container: "main", previous: false },
    // Only the two lists are read.
    { runtime: runtime as unknown as ContainerRuntime, pods: () => [pod as unknown as Pod] },
  );
  expect(found).toEqual({ error: `container "main" in pod "migrate" ${why}` });
});
