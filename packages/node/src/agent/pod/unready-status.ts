import type { ContainerStatus, PodStatus } from "@sagong/api/gen/core-v1";
import { timeText } from "@sagong/api/meta";

/**
 * Returns the status of a pod whose node is shutting down. Its containers still run, but must get
 * no more traffic. Pure.
 */
export function unreadyStatus(status: PodStatus, nowMs: number): PodStatus {
  const { containerStatuses: main, initContainerStatuses: init, conditions = [] } = status;
  const running = [...(init ?? []), ...(main ?? [])].filter(({ state }) => state?.running);
  const finding = {
    status: "False",
    reason: "ContainersNotReady",
    message: `containers with unready status: [${running.map(({ name }) => name).join(" ")}]`,
    lastTransitionTime: timeText(nowMs),
  };
  return {
    ...status,
    ...(init ? { initContainerStatuses: init.map(withoutReadiness) } : {}),
    ...(main ? { containerStatuses: main.map(withoutReadiness) } : {}),
    conditions: conditions.map((condition) => {
      const isReadiness = condition.type === "Ready" || condition.type === "ContainersReady";
      return isReadiness && condition.status === "True" ? { ...condition, ...finding } : condition;
    }),
  };
}

/** Init containers that have ended stay ready: they have done their work. */
function withoutReadiness(container: ContainerStatus): ContainerStatus {
  return container.state?.running ? { ...container, ready: false } : container;
}
