/** Events about settings of a container that depend on how the node runs it. Pure. */
import type { Container } from "@sagong/api/gen/core-v1";
import { isLoopback } from "@sagong/api/meta";
import type { PodEvent } from "./pod-event.ts";

export function unappliedSettingWarnings(
  container: Container,
  { podIp, isHostProcess }: { readonly podIp: string; readonly isHostProcess: boolean },
): readonly PodEvent[] {
  const events: PodEvent[] = [];
  const warn = (reason: string, message: string): void =>
    void events.push({ container, type: "Warning", reason, message });
  // Nothing forwards ports to a pod that shares the machine's network.
  for (const { containerPort, hostPort = containerPort } of container.ports ?? []) {
    if (hostPort === containerPort || !isLoopback(podIp)) continue;
    const message = `This node does not forward hostPort ${hostPort} to port ${containerPort}: expected the same number, or a node with --network=pods`;
    warn("HostPortNotApplied", message);
  }
  // The shell that starts a host process makes it ignore the usual choices, SIGINT and SIGQUIT.
  const { stopSignal = "SIGTERM" } = container.lifecycle ?? {};
  if (isHostProcess && stopSignal !== "SIGTERM")
    warn("StopSignalNotApplied", `A host process is stopped with SIGTERM, not with ${stopSignal}`);
  return events;
}
