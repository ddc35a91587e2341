/** Starts Docker's health check and the wait for a port, for the containers that have them. */
import {
  type CheckTarget,
  type ContainerCheck,
  msUntilStarted,
  type PodProbesDependencies,
  tcpConnect,
} from "@sagong/node/for-add-ons";
import {
  HEALTH_CONDITION,
  healthConditionFields,
  healthOf,
  parseWaitForPort,
  WAIT_FOR_PORT,
} from "../annotations/index.ts";
import { healthCheckOf, isHealthy } from "./health-check.ts";
import { HealthMonitor } from "./health-monitor.ts";
import { PortWait } from "./port-wait.ts";

const CONNECT_TIMEOUT_MS = 1_000;

export function startDockerChecks(
  target: CheckTarget,
  dependencies: PodProbesDependencies,
): readonly ContainerCheck[] {
  return [startMonitor, startPortWait].flatMap((start) => start(target, dependencies) ?? []);
}

function startMonitor(
  { pod, container, state, former }: CheckTarget,
  dependencies: PodProbesDependencies,
): ContainerCheck | undefined {
  const check = healthCheckOf(state);
  if (!check) return undefined;
  const { clock, counts, onEvent } = dependencies;
  const { id: containerId, createdAtMs, startedAtMs = createdAtMs } = state;
  const firstInMs = msUntilStarted(state, clock.wallMs());
  const monitor = new HealthMonitor(
    { check, containerId, startedAtMs, firstInMs, former: former && healthOf(pod) },
    {
      ...dependencies,
      onOutcome: (outcome) => {
        counts.add(pod, { container: container.name, kind: "Readiness", ok: outcome.ok });
        if (outcome.ok) return;
        const message = `Health check failed: ${outcome.message}`;
        onEvent({ container, type: "Warning", reason: "Unhealthy", message });
      },
    },
  );
  monitor.start();
  return {
    replacesReadinessProbe: true,
    result: () => ({
      ready: isHealthy(monitor.health),
      condition: { type: HEALTH_CONDITION, ...healthConditionFields(monitor.health) },
    }),
    stop: () => monitor.stop(),
  };
}

function startPortWait(
  { container, state, podIp, former }: CheckTarget,
  { clock, runtime, onChange, onEvent }: PodProbesDependencies,
): ContainerCheck | undefined {
  const text = state.annotations[WAIT_FOR_PORT];
  if (text === undefined || former?.ready) return undefined;
  const wait = new PortWait(parseWaitForPort(text), {
    clock,
    accepts: async (port) => (await tcpConnect(podIp, port, CONNECT_TIMEOUT_MS)).ok,
    findListeners: async () => (await runtime.findListeners?.(state.sandboxId)) ?? [],
    onOver: onChange,
    onLate: (message) => onEvent({ container, type: "Warning", reason: "NotListening", message }),
  });
  wait.start();
  return {
    replacesReadinessProbe: false,
    result: () => ({ ready: wait.isOver }),
    stop: () => wait.stop(),
  };
}
