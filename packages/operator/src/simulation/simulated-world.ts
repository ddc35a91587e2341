/** A control plane in virtual time with the simulated operator and its user. */
import {
  apiVersionOf,
  ifFound,
  keyOf,
  keyText,
  type KubeObject,
  NAMESPACES,
  NODES,
  type Resource,
} from "@sagong/api";
import { type Random, seededRandom } from "@sagong/base";
import { ClusterFork } from "@sagong/insight/fork";
import type { Controller } from "../controller/controller.ts";
import { resourceOf } from "../controller/owned-kinds.ts";
import { watchesOf } from "../controller/watch.ts";
import type { Kind } from "../kind/kind.ts";
import { type ClusterState, stateOf } from "./cluster-state.ts";
import { Faults } from "./faults.ts";
import type { RecordedWrite } from "./faulty-client.ts";
import { OperatorProcess } from "./operator-process.ts";

export class SimulatedWorld {
  readonly fork: ClusterFork;
  readonly faults: Faults;
  readonly random: Random;
  /** Changes that the operator has made. */
  readonly writes: RecordedWrite[] = [];
  readonly #makeControllers: () => readonly Controller[];
  readonly #resources: readonly Resource[];
  /** The last configuration that the operator has applied, by kind and key. */
  readonly #applied = new Map<string, unknown>();
  #process: OperatorProcess | undefined;

  private constructor(
    fork: ClusterFork,
    of: {
      readonly random: Random;
      readonly resources: readonly Resource[];
      readonly makeControllers: () => readonly Controller[];
    },
  ) {
    this.fork = fork;
    this.random = of.random;
    this.faults = new Faults({ clock: fork.clock, random: of.random });
    this.#resources = of.resources;
    this.#makeControllers = of.makeControllers;
  }

  static async open(
    makeControllers: () => readonly Controller[],
    seed: number,
  ): Promise<SimulatedWorld> {
    const definitions = definitionsOf(makeControllers());
    const fork = await ClusterFork.open({
      objects: [],
      definitions,
      wallMs: BEGIN_MS,
      canStart: async () => true,
    });
    const { client } = fork;
    await client.create(NAMESPACES, { metadata: { name: "default" } });
    const capacity = { cpu: "1000", memory: "1000Gi", pods: "1000" };
    const status = { capacity, allocatable: capacity, conditions: [READY] };
    await client.create(NODES, { metadata: { name: "node-1" }, status });
    // New nodes have a taint until their controller has seen that they are ready.
    await client.patch(NODES, { name: "node-1" }, { spec: { taints: null } }, { type: "merge" });
    const random = seededRandom(seed);
    return new SimulatedWorld(fork, {
      random,
      resources: await client.resources(),
      makeControllers,
    });
  }

  /** Creates an object, or changes it, as a user of the operator does. Also creates its namespace. */
  async apply(manifest: KubeObject): Promise<void> {
    const { resource, object } = this.#locate(manifest);
    const { client } = this.fork;
    this.faults.log(`the user applies ${resource.kind} ${manifest.metadata.name}`);
    const { namespace: name } = object.metadata;
    if (name !== undefined && !(await ifFound(client.get(NAMESPACES, { name })))) {
      await client.create(NAMESPACES, { metadata: { name } });
    }
    const known = await ifFound(client.get(resource, keyOf(object)));
    if (!known) await client.create(resource, object);
    else await client.patch(resource, keyOf(object), object, { type: "merge" });
  }

  /** A text that is the same for all versions of an object. */
  nameOf(manifest: KubeObject): string {
    const { resource, object } = this.#locate(manifest);
    return `${resource.group}/${resource.resource} ${keyText(keyOf(object))}`;
  }

  /** Starts the operator. Crashes the running process first, if there is one. */
  start(): void {
    if (this.#process) this.faults.log("the operator crashes and starts again");
    this.#process?.crash();
    this.#process = new OperatorProcess({
      controllers: this.#makeControllers(),
      client: this.fork.client,
      clock: this.fork.clock,
      random: this.random,
      faults: this.faults,
      onWrite: (write) => {
        const { resource, key, applied } = write;
        if (applied !== undefined) this.#applied.set(`${resource.kind} ${keyText(key)}`, applied);
        this.writes.push(write);
      },
    });
  }

  /** Whether the object is of a kind that has a controller. */
  isOwn({ kind: name }: KubeObject): boolean {
    return this.#makeControllers().some(({ kind }) => kind.kind === name);
  }

  get failures(): readonly string[] {
    return this.#process?.running.failures() ?? [];
  }

  /** Returns the objects that the controllers reconcile, and their owned objects. */
  async objects(): Promise<readonly KubeObject[]> {
    const controllers = this.#makeControllers();
    const owned = controllers.flatMap(({ options }) => (options.owns ?? []).map(resourceOf));
    const { client } = this.fork;
    const found = new Map<string | undefined, KubeObject>();
    for (const { kind } of controllers) {
      for (const one of (await client.list(kind)).items) found.set(one.metadata.uid, one);
    }
    for (const resource of owned) {
      const { items } = await client.list(resource, { labelSelector: "sagong.dev/controller" });
      for (const one of items) found.set(one.metadata.uid, { ...one, kind: resource.kind });
    }
    return [...found.values()];
  }

  async state(): Promise<ClusterState> {
    const objects = await this.objects();
    return stateOf(
      objects.map((object: KubeObject & { readonly status?: unknown }) => {
        const { kind, status } = object;
        const applied = this.#applied.get(`${kind} ${keyText(keyOf(object))}`);
        return { object, decided: this.isOwn(object) ? { status } : applied };
      }),
    );
  }

  /** Deletes the objects that the controllers reconcile. */
  async deleteAll(): Promise<void> {
    const { client } = this.fork;
    for (const { kind } of this.#makeControllers()) {
      for (const one of (await client.list(kind)).items) await client.delete(kind, keyOf(one));
    }
  }

  async close(): Promise<void> {
    this.#process?.crash();
    await this.fork.close();
  }

  /** Finds the resource of a manifest, and adds the default namespace. */
  #locate(manifest: KubeObject): { readonly resource: Resource; readonly object: KubeObject } {
    const resource = this.#resources.find(
      (one) => one.kind === manifest.kind && apiVersionOf(one) === manifest.apiVersion,
    );
    if (!resource) {
      throw new TypeError(`simulate(): unknown kind ${manifest.apiVersion} ${manifest.kind}`);
    }
    const namespace = resource.namespaced ? (manifest.metadata.namespace ?? "default") : undefined;
    return { resource, object: { ...manifest, metadata: { ...manifest.metadata, namespace } } };
  }
}

/** The definitions of the controllers' kinds, and of other kinds from `kind()` that they use. */
function definitionsOf(controllers: readonly Controller[]): readonly Kind["definition"][] {
  const used = controllers.flatMap(({ kind, options }) => [
    kind,
    ...(options.owns ?? []),
    ...(options.reads ?? []),
    ...watchesOf(options).map(({ watched }) => watched),
  ]);
  const kinds = used.filter((one): one is Kind => typeof one === "object" && "definition" in one);
  return [...new Map(kinds.map(({ definition: one }) => [one.metadata.name, one])).values()];
}

const BEGIN_MS = Date.UTC(2026, 0, 1);
const READY = { type: "Ready", status: "True" };
