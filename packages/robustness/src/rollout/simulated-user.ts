/**
 * A user who creates and changes objects, like kubectl. Each change is retried until the API server
 * accepts it. Changes are made in the requested order.
 */
import {
  DEPLOYMENTS,
  isApiError,
  keyOf,
  type KubeObject,
  NAMESPACES,
  NODES,
  PODS,
  REPLICA_SETS,
  type Resource,
} from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { delay, randomBelow } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import { ownerOf } from "./object-facts.ts";
import type { SimulatedProcess } from "./simulated-process.ts";
import type { UserAction, UserRequest } from "./workload.ts";
import { NAMESPACE } from "./workloads/pod-template.ts";

/** Fields for which zero differs from a missing value. */
const KEPT_FIELDS: ReadonlySet<string> = new Set([
  ".spec.replicas",
  ".spec.strategy.rollingUpdate.maxSurge",
  ".spec.strategy.rollingUpdate.maxUnavailable",
]);

const RETRY_MS = 300;
/** kubectl drain waits 5 s between two attempts to evict a pod. A shorter pause causes more conflicts. */
const EVICTION_RETRY_MS = 1_000;

export class SimulatedUser {
  readonly #client: ObjectClient;
  readonly #process: SimulatedProcess;
  readonly #onIgnored: (text: string) => void;
  #last: Promise<void> = Promise.resolve();
  #waiting = 0;

  constructor({
    client,
    process,
    onIgnored,
  }: {
    readonly client: ObjectClient;
    readonly process: SimulatedProcess;
    /** Called if the API server's answer differs from the request. */
    readonly onIgnored: (text: string) => void;
  }) {
    this.#client = client;
    this.#process = process;
    this.#onIgnored = onIgnored;
  }

  /** Whether all requested changes are done. */
  get isIdle(): boolean {
    return this.#waiting === 0;
  }

  begin(actions: readonly UserAction[]): void {
    for (const name of [NAMESPACE, "kube-system", "kube-node-lease"]) {
      this.#enqueue(
        async () => void (await this.#client.create(NAMESPACES, { metadata: { name } })),
      );
    }
    for (const action of actions) this.act(action);
  }

  act({ request }: UserAction): void {
    this.#enqueue(() => this.#perform(request));
  }

  async #perform(request: UserRequest): Promise<void> {
    switch (request.verb) {
      case "create": {
        const { resource, object, mayBeInvalid } = request;
        try {
          return this.#checkAnswer(object, await this.#client.create(resource, object));
        } catch (error) {
          if (mayBeInvalid && isApiError(error, "Invalid")) return;
          throw error;
        }
      }
      case "patch": {
        const { resource, name, patch } = request;
        const key = keyIn(resource, name);
        return this.#checkAnswer(
          patch,
          await this.#client.patch(resource, key, patch, { type: "merge" }),
        );
      }
      case "delete": {
        const { resource, name, propagationPolicy } = request;
        return this.#client.delete(resource, keyIn(resource, name), { propagationPolicy });
      }
      case "delete-pod":
        return this.#deletePod();
      case "meddle":
        return this.#annotate(request.name);
      case "drain":
        return this.#drain(`node-${request.node}`, request.limitMs);
    }
  }

  #checkAnswer(asked: object, got: KubeObject): void {
    const missing = describeMissingField(got, asked, "");
    if (missing !== undefined) this.#onIgnored(`${got.metadata.name}${missing}`);
  }

  async #deletePod(): Promise<void> {
    const { items } = await this.#client.list(PODS, { namespace: NAMESPACE });
    const pod = items[randomBelow(this.#process.random, Math.max(1, items.length))];
    if (pod) await this.#client.delete(PODS, keyOf(pod));
  }

  /** Drains a node until it is empty or the time is over: a budget may never allow the last eviction. */
  async #drain(node: string, limitMs: number): Promise<void> {
    const { clock } = this.#process;
    const untilMs = clock.monotonicMs() + limitMs;
    await this.#retryUntilAccepted(() => this.#cordon(node, true));
    for (;;) {
      const fieldSelector = `spec.nodeName=${node}`;
      const pods = await this.#retryUntilAccepted(() =>
        this.#client.list(PODS, { namespace: NAMESPACE, fieldSelector }),
      );
      const left = pods.items.filter((pod) => !isDaemonSetPod(pod));
      if (left.length === 0 || clock.monotonicMs() > untilMs) break;
      for (const pod of left) {
        if (pod.metadata.deletionTimestamp === undefined) await this.#evict(pod);
      }
      await delay(clock, EVICTION_RETRY_MS);
    }
    await this.#retryUntilAccepted(() => this.#cordon(node, false));
  }

  async #cordon(node: string, unschedulable: boolean): Promise<void> {
    const patch = { spec: { unschedulable } };
    await this.#client.patch(NODES, { name: node }, patch, { type: "merge" });
  }

  async #evict({ metadata }: Pod): Promise<void> {
    const { namespace, name = "", uid } = metadata;
    const eviction = { metadata: { namespace, name }, deleteOptions: { preconditions: { uid } } };
    try {
      await this.#client.createSubresource(PODS, { namespace, name }, "eviction", eviction);
    } catch (error) {
      // A disruption budget refused the eviction, the pod is gone, or the result is unknown. The
      // next pod list will tell.
      if (!isApiError(error)) throw error;
    }
  }

  async #annotate(name: string): Promise<void> {
    const note = String(this.#process.random.nextUint32());
    const patch = { metadata: { annotations: { "simulation/note": note } } };
    const type = "merge";
    const { items } = await this.#client.list(REPLICA_SETS, { namespace: NAMESPACE });
    for (const one of items) {
      if (ownerOf(one) === "" || one.metadata.ownerReferences?.[0]?.name !== name) continue;
      await this.#client.patch(REPLICA_SETS, keyOf(one), patch, { type });
    }
    await this.#client.patch(DEPLOYMENTS, { namespace: NAMESPACE, name }, patch, { type });
    await this.#bindRandomPod();
  }

  /** Binds a random pod, as a second scheduler would that is unaware of ours. */
  async #bindRandomPod(): Promise<void> {
    const { random } = this.#process;
    const { items: pods } = await this.#client.list(PODS, { namespace: NAMESPACE });
    const { items: nodes } = await this.#client.list(NODES);
    const pod = pods[randomBelow(random, Math.max(1, pods.length))];
    const node = nodes[randomBelow(random, Math.max(1, nodes.length))];
    if (!pod || !node) return;
    const { name } = node.metadata;
    const binding = { metadata: pod.metadata, target: { kind: "Node", name } };
    try {
      await this.#client.createSubresource(PODS, keyOf(pod), "binding", binding);
    } catch (error) {
      // Most pods already have a node, and keep it.
      if (!isApiError(error, "Conflict")) throw error;
    }
  }

  #enqueue(act: () => Promise<void>): void {
    this.#waiting++;
    this.#last = this.#last.then(async () => {
      await this.#retryUntilAccepted(act);
      this.#waiting--;
    });
  }

  async #retryUntilAccepted<T>(act: () => Promise<T>): Promise<T> {
    for (;;) {
      try {
        return await act();
      } catch (error) {
        // An earlier attempt succeeded but its answer was lost, or the object is gone. Only writes
        // get these errors.
        if (isApiError(error, "AlreadyExists", "NotFound")) return undefined as T;
        if (!isApiError(error, "ServiceUnavailable", "Timeout", "Conflict")) throw error;
        await delay(this.#process.clock, RETRY_MS);
      }
    }
  }
}

function keyIn(resource: Resource, name: string): { namespace?: string; name: string } {
  return resource.namespaced ? { namespace: NAMESPACE, name } : { name };
}

function isDaemonSetPod({ metadata }: Pod): boolean {
  return metadata.ownerReferences?.some(({ kind }) => kind === "DaemonSet") ?? false;
}

/**
 * Compares an answer of the API server with the request.
 *
 * Describes the first part of `asked` that `got` lacks, as `.path is …, expected …`. Null means
 * that the field is absent.
 */
function describeMissingField(got: unknown, asked: unknown, path: string): string | undefined {
  if (typeof asked !== "object" || asked === null) {
    if ((got ?? null) === asked) return undefined;
    // With Go's omitempty, these values look the same as missing values.
    if (got === undefined && (asked === false || asked === 0) && !KEPT_FIELDS.has(path))
      return undefined;
    return `${path} is ${JSON.stringify(got)}, expected ${JSON.stringify(asked)}`;
  }
  for (const [key, value] of Object.entries(asked)) {
    // The object was parsed from JSON.
    const inner = (got as Readonly<Record<string, unknown>> | undefined)?.[key];
    const missing = describeMissingField(inner, value, `${path}.${key}`);
    if (missing !== undefined) return missing;
  }
  return undefined;
}
