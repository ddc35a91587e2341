import { DEPLOYMENTS } from "@sagong/api";
import { expect, it } from "vitest";
import { judgeReadiness } from "./judge-readiness.ts";

const crashed = { terminated: { exitCode: 2 } };
const waiting = (reason: string) => ({ waiting: { reason } });

it.each([
  ["a starting container", waiting("ContainerCreating"), 0, ["waiting", "status", 0]],
  ["a crash", crashed, 0, ["failed", "crashed", 0]],
  ["an excused crash", crashed, 1, ["waiting", "status", 0]],
  ["a missing image", waiting("ErrImagePull"), 0, ["failed", "image", 0]],
  ["missing settings", waiting("CreateContainerConfigError"), 0, ["failed", "stuck", 10_000]],
  ["a reason that reads like a crash", waiting("ended"), 0, ["failed", "stuck", 10_000]],
])("judgeReadiness() judges %s in a release", (_, state, excusedCrashes, expected) => {
  const container = { name: "a", state, ready: false, restartCount: 0, image: "", imageID: "" };
  const pods = [{ metadata: {}, status: { containerStatuses: [container] } }];
  const seen = { resource: DEPLOYMENTS, object: { metadata: {} }, pods, hasSettled: () => true };
  const { kind, cause, patienceMs = 0 } = judgeReadiness(seen, { kind: "release", excusedCrashes });
  expect([kind, cause.kind, patienceMs]).toEqual(expected);
});
