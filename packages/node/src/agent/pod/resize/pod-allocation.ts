/**
 * Compares the resources that the node has allocated to a pod with the resources in its spec
 * (KEP-1287). A resize is granted if the node has enough resources. Otherwise it is deferred or
 * refused. Until a resize is granted, the pod runs and starts its containers with the previous
 * resources.
 *
 * Granted resources are saved in the pod's record for the next agent.
 */
import type { Stored } from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import type { Container, Pod } from "@sagong/api/gen/core-v1";
import { errorText } from "@sagong/base";
import type { PodEventSink } from "../pod-event.ts";
import { readPod, savePod } from "../pod-record.ts";

/** Reason why a resize is pending, as in the condition PodResizePending. */
export interface PendingResize {
  readonly reason: "Deferred" | "Infeasible";
  readonly message: string;
}

export interface PodAllocationDependencies {
  readonly podDir: string;
  /** Returns undefined if the node has enough resources for the requested size. */
  readonly admit: (pod: Pod) => PendingResize | undefined;
  readonly event: PodEventSink;
}

export class PodAllocation {
  readonly #dependencies: PodAllocationDependencies;
  #desired: Stored<Pod>;
  #allocated: Stored<Pod>;
  #pending: PendingResize | undefined;
  /** Whether a resize was granted but not yet applied to all containers. */
  #isInProgress = false;
  #error: string | undefined;

  constructor(pod: Stored<Pod>, dependencies: PodAllocationDependencies) {
    this.#dependencies = dependencies;
    this.#desired = pod;
    this.#allocated = withResources(pod, readPod(dependencies.podDir) ?? pod);
  }

  /** The pod from the API, but with the allocated resources. */
  get pod(): Stored<Pod> {
    return this.#allocated;
  }

  get pending(): PendingResize | undefined {
    return this.#pending;
  }

  /** The last failure to apply the allocated resources. */
  get error(): string | undefined {
    return this.#error;
  }

  setDesired(pod: Stored<Pod>): void {
    this.#desired = pod;
    this.#allocated = withResources(pod, this.#allocated);
  }

  /** Grants a requested resize if possible. */
  tryAllocate(): void {
    const [wished, given] = [this.#desired, this.#allocated];
    if (equalTrees(wished.spec, given.spec)) {
      this.#pending = undefined;
      return;
    }
    const { podDir, admit, event } = this.#dependencies;
    const before = this.#pending;
    this.#pending = admit(wished);
    if (!this.#pending) {
      // Saved first, so that the next agent does not treat this resize as a new request.
      savePod(podDir, wished);
      this.#allocated = wished;
      this.#isInProgress = true;
      this.#error = undefined;
      const message = `Pod resize started: ${describeResources(wished)}`;
      return event({ type: "Normal", reason: "ResizeStarted", message });
    }
    const { reason, message } = this.#pending;
    if (before?.reason === reason && before.message === message) return;
    event({
      type: "Warning",
      reason: `Resize${reason}`,
      message: `Pod resize ${reason}: ${describeResources(wished, message)}`,
    });
  }

  /** Runs one step of a granted resize, and records its failure. Rejects if the step fails. */
  async applyStep(step: () => Promise<void>): Promise<void> {
    try {
      await step();
    } catch (error) {
      this.#error = errorText(error);
      const message = `Pod resize error: ${describeResources(this.#allocated, this.#error)}`;
      this.#dependencies.event({ type: "Warning", reason: "ResizeError", message });
      throw error;
    }
  }

  /** Called when all containers have the allocated resources. */
  completeResize(): void {
    this.#error = undefined;
    if (!this.#isInProgress) return;
    this.#isInProgress = false;
    const message = `Pod resize completed: ${describeResources(this.#allocated)}`;
    this.#dependencies.event({ type: "Normal", reason: "ResizeCompleted", message });
  }
}

/** Returns `pod` with the resources of `given`. */
function withResources(pod: Stored<Pod>, given: Stored<Pod>): Stored<Pod> {
  if (!pod.spec) return pod;
  const { containers, initContainers } = pod.spec;
  const copyResources = (
    own: readonly Container[],
    others: readonly Container[] = [],
  ): readonly Container[] =>
    own.map((container) => {
      const other = others.find(({ name }) => name === container.name);
      return other ? { ...container, resources: other.resources } : container;
    });
  return {
    ...pod,
    spec: {
      ...pod.spec,
      resources: given.spec?.resources,
      containers: copyResources(containers, given.spec?.containers),
      ...(initContainers && {
        initContainers: copyResources(initContainers, given.spec?.initContainers),
      }),
    },
  };
}

/** Describes the resources in the format of the kubelet's events. */
function describeResources({ metadata, spec }: Pod, error?: string): string {
  const sizes = (containers: readonly Container[] | undefined) =>
    containers?.map(({ name, resources = {} }) => ({ name, resources }));
  const { generation = 0 } = metadata;
  return JSON.stringify({
    initContainers: sizes(spec?.initContainers),
    containers: sizes(spec?.containers),
    generation,
    error,
  });
}
