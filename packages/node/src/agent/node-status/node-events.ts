/** Events about this node, such as `Starting` and `EvictionThresholdMet`. */
import type { Logger } from "@sagong/base";
import type { EventRecorder } from "@sagong/client/controller";
import type { ContainerRuntime } from "../runtime/runtime.ts";

export interface NodeEventsDependencies {
  readonly events: EventRecorder;
  readonly logger: Logger;
  /** Returns undefined until the agent has seen its Node. */
  readonly readUid: () => string | undefined;
}

export class NodeEvents {
  readonly #nodeName: string;
  readonly #dependencies: NodeEventsDependencies;

  constructor(nodeName: string, dependencies: NodeEventsDependencies) {
    this.#nodeName = nodeName;
    this.#dependencies = dependencies;
  }

  record(reason: string, message: string, type: "Normal" | "Warning" = "Normal"): void {
    const name = this.#nodeName;
    // kubectl describe also finds the events that have the node's name as their UID.
    const about = { kind: "Node", name, uid: this.#dependencies.readUid() ?? name };
    this.#dependencies.events.record({ about, type, reason, message });
  }

  recordConditionChange(reason: string): void {
    this.record(reason, `Node ${this.#nodeName} status is now: ${reason}`);
  }

  /** Reports the start, and whether the runtime enforces limits. */
  reportStart({ unlimited }: ContainerRuntime["features"]): void {
    this.record("Starting", "Starting kubelet.");
    if (unlimited === undefined) return;
    const message = `Containers may use more than their limits: ${unlimited}`;
    this.#dependencies.logger.info(message);
    this.record("LimitsNotEnforced", message);
  }

  reportBlockedPodTraffic(message: string): void {
    this.#dependencies.logger.warn(message);
    this.record("PodTrafficBlocked", message, "Warning");
  }

  reportUnenforcedPolicies(why: string): void {
    const message = `Network policies are not enforced ${why}`;
    this.#dependencies.logger.warn(message);
    this.record("NetworkPoliciesNotEnforced", message, "Warning");
  }
}
