import type { Container, ContainerStatus } from "@sagong/api/gen/core-v1";
import { expect, it } from "vitest";
import { findFailure } from "./deleted-pod-failure.ts";

const DELETED_MS = Date.parse("2026-01-01T01:00:00Z");
const ago = (seconds: number): string => new Date(DELETED_MS - seconds * 1_000).toISOString();
const running = (seconds: number) => ({ running: { startedAt: ago(seconds) } });
const ended = (exitCode: number, seconds = 5) => ({
  terminated: { exitCode, finishedAt: ago(seconds) },
});

const afterSigterm = { ready: true, state: running(60), lastState: ended(143, 70) };

it.each<[string, Partial<ContainerStatus>, string | undefined, Partial<Container>?]>([
  ["a crash loop", { state: { waiting: {} }, lastState: ended(1) }, "previous"],
  ["a final failure", { state: ended(2, 3_000) }, "current"],
  [
    "a run between two crashes",
    { ready: true, state: running(2), lastState: ended(1) },
    "previous",
  ],
  ["a long unready run", { state: running(60) }, "current"],
  ["a start", { state: running(3) }, undefined],
  ["a completion", { state: ended(0) }, undefined],
  ["an old crash", { ready: true, state: running(900), lastState: ended(1, 900) }, undefined],
  ["a restart of the node", afterSigterm, undefined],
  ["a failed liveness probe", afterSigterm, "previous", { livenessProbe: {} }],
])("chooses the run that tells about %s", (_title, status, run, probes = {}) => {
  const container = {
    name: "web",
    image: "",
    imageID: "",
    ready: false,
    restartCount: 0,
    ...status,
  };
  const spec = { containers: [{ name: "web", ...probes }] };
  const pod = { metadata: {}, spec, status: { containerStatuses: [container] } };
  expect(findFailure(pod, DELETED_MS)?.run).toBe(run);
});
