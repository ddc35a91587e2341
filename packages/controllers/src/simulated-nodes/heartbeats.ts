/** Renews the leases of all simulated nodes. One timer serves a tenth of them each second. */
import { ifFound, LEASES, NODES } from "@sagong/api";
import type { Node } from "@sagong/api/gen/core-v1";
import { microTimeText } from "@sagong/api/meta";
import type { Timer } from "@sagong/base";
import { type Controller, type ControllerContext, WorkQueue } from "@sagong/client/controller";
import type { IndexDefinition, Informer } from "@sagong/client/informer";
import { healthyConditions, isMarkedSilent, nodeNumberOf } from "./node-object.ts";

const TICK_MS = 1_000;
const TICKS_PER_RENEWAL = 10;
const LEASE_DURATION_SECONDS = 40;
/** Time for the node controller to mark a silent node's pods, before they become ready again. */
const RECOVERY_MS = 2_000;
/** With 5,000 nodes, the renewals keep their pace if each takes half a second. */
const WORKERS = 256;
const BY_TURN: IndexDefinition<Node> = {
  keysOf: ({ metadata }) => {
    const number = nodeNumberOf(metadata.name);
    return number === undefined ? [] : [String(number % TICKS_PER_RENEWAL)];
  },
};

export class Heartbeats implements Controller {
  readonly name: string = "simulated-heartbeats";
  readonly #context: ControllerContext;
  readonly #nodes: Informer<Node>;
  readonly #signal: AbortSignal;
  readonly #renewals: WorkQueue;
  readonly #recoveries: WorkQueue;
  #timer: Timer | undefined;

  constructor(context: ControllerContext, nodes: Informer<Node>, signal: AbortSignal) {
    this.#context = context;
    this.#nodes = nodes;
    this.#signal = signal;
    this.#renewals = new WorkQueue((name) => this.#renew(name), context, WORKERS);
    this.#recoveries = new WorkQueue((name) => this.#recover(name), context);
  }

  start(): void {
    this.#nodes.onChange((now, before) => {
      if (nodeNumberOf(now?.metadata.name) === undefined || !now) return;
      if (!before) this.#renewals.add(now.metadata.name);
      if (isMarkedSilent(now)) this.#recoveries.addAfter(now.metadata.name, RECOVERY_MS);
    });
    this.#scheduleTick(0);
  }

  async close(): Promise<void> {
    this.#timer?.cancel();
    await Promise.all([this.#renewals.close(), this.#recoveries.close()]);
  }

  #scheduleTick(turn: number): void {
    this.#timer = this.#context.clock.schedule(TICK_MS, () => {
      for (const { metadata } of this.#nodes.index(BY_TURN).get(String(turn)))
        this.#renewals.add(metadata.name);
      this.#scheduleTick((turn + 1) % TICKS_PER_RENEWAL);
    });
  }

  async #renew(name: string): Promise<void> {
    const node = this.#nodes.get(name);
    if (!node) return;
    const { client, clock } = this.#context;
    const signal = this.#signal;
    const key = { name, namespace: "kube-node-lease" };
    const spec = {
      holderIdentity: name,
      leaseDurationSeconds: LEASE_DURATION_SECONDS,
      renewTime: microTimeText(clock.wallMs()),
    };
    if (await ifFound(client.patch(LEASES, key, { spec }, { type: "merge", signal }))) return;
    const ownerReferences = [{ apiVersion: "v1", kind: "Node", name, uid: node.metadata.uid }];
    await client.create(LEASES, { metadata: { ...key, ownerReferences }, spec }, { signal });
  }

  /** Conditions that a test has written stay as they are. */
  async #recover(name: string): Promise<void> {
    const node = this.#nodes.get(name);
    if (!node || !isMarkedSilent(node)) return;
    const status = { conditions: healthyConditions(this.#context.nowText()) };
    const options = { type: "strategic-merge", subresource: "status" } as const;
    await this.#context.client.patch(
      NODES,
      { name },
      { status },
      { ...options, signal: this.#signal },
    );
  }
}
