/** Explains a liveness probe that ends a container before its program can start. Pure. */
import type { ContainerStateTerminated } from "@sagong/api/gen/core-v1";
import { type Answer, nameOf, problemAnswer } from "../answer.ts";
import type { FailingContainer } from "./explain-setup.ts";

/** Many programs need this long to open their port. The defaults of a probe allow twice as much. */
const START_SECONDS = 10;
/** A longer run has passed the probe at first. This includes the default grace period. */
const SHORT_RUN_MS = 60_000;
const NOT_OPEN = /connection refused|ECONNREFUSED|failed to connect/i;

export function explainEarlyProbe(
  { pod, container, place }: FailingContainer,
  { startedAt = "", finishedAt = "" }: ContainerStateTerminated,
  failure = "",
): Answer | undefined {
  const { livenessProbe: probe, startupProbe, ports = [] } = container;
  if (!probe || startupProbe || !NOT_OPEN.test(failure)) return undefined;
  const { port } = probe.httpGet ?? probe.tcpSocket ?? probe.grpc ?? {};
  const isDeclared = ports.some(
    ({ name = "", containerPort }) => port === name || port === containerPort,
  );
  const { initialDelaySeconds = 0, periodSeconds = 10, failureThreshold = 3 } = probe;
  const seconds = Math.max(1, initialDelaySeconds + periodSeconds * (failureThreshold - 1));
  const ranMs = Date.parse(finishedAt) - Date.parse(startedAt);
  if (!isDeclared || seconds >= START_SECONDS || ranMs > SHORT_RUN_MS) return undefined;
  const text = `may have only ${seconds}s to open port ${port} before its liveness probe ends it`;
  return problemAnswer(nameOf("pod", pod), text, {
    field: `${place}.livenessProbe.initialDelaySeconds`,
    help: ["give the program more time: a startupProbe, or a higher initialDelaySeconds"],
  });
}
