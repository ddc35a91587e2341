// @ts-check
/** Creates and updates the apps, and watches deployments and nodes. */
import { setTimeout as sleep } from "node:timers/promises";
import { DEPLOYMENTS, NAMESPACES, NODES, SERVICES } from "@sagong/api";
import { isReady } from "@sagong/api/types";
import { realClock, streamLogger } from "@sagong/base/real";
import { Informer } from "@sagong/client/informer";
import { deploymentOf, serviceOf, updateOf } from "./workload.mjs";

/** @typedef {import("./workload.mjs").App} App */

const IN_FLIGHT = 10;
const POLL_MS = 200;

export class ClusterUser {
  #client;
  #deployments;
  #nodes;
  /** Names of the nodes that were ever seen not ready. @type {Set<string>} */
  #unready = new Set();

  /** @param {import("@sagong/client").ObjectClient} client */
  constructor(client) {
    const clock = realClock();
    const logger = streamLogger({ level: "warn", clock, write: (text) => console.error(text) });
    this.#client = client;
    this.#deployments = new Informer({ resource: DEPLOYMENTS }, { client, clock, logger }).start();
    this.#nodes = new Informer({ resource: NODES }, { client, clock, logger }).start();
    this.#nodes.onChange((node) => {
      if (node && !isReady(node)) this.#unready.add(node.metadata.name);
    });
  }

  get unreadyNodes() {
    return this.#unready.size;
  }

  get readyPods() {
    return this.#deployments.list().reduce((sum, one) => sum + (one.status?.readyReplicas ?? 0), 0);
  }

  /** Resolves when this number of nodes accept pods. @param {number} nodes */
  async waitForNodes(nodes) {
    await Promise.all([this.#deployments.synced(), this.#nodes.synced()]);
    while (this.#nodes.list().filter(({ spec }) => !spec?.taints?.length).length < nodes)
      await sleep(POLL_MS, undefined, { ref: false });
  }

  /** Resolves when all pods are ready. @param {readonly App[]} apps */
  async create(apps) {
    for (const name of new Set(apps.map(({ namespace }) => namespace)))
      await this.#client.create(NAMESPACES, { metadata: { name } });
    await forEachApp(apps, async (app) => {
      if (app.hasService) await this.#client.create(SERVICES, serviceOf(app));
      await this.#client.create(DEPLOYMENTS, deploymentOf(app));
    });
    await this.#waitForRollouts(apps, 1);
  }

  /** Resolves when new pods have replaced all old ones. @param {readonly App[]} apps */
  async update(apps) {
    await forEachApp(apps, (app) =>
      this.#client.patch(DEPLOYMENTS, app, updateOf(app), { type: "strategic-merge" }),
    );
    await this.#waitForRollouts(apps, 2);
  }

  async close() {
    await Promise.all([this.#deployments.close(), this.#nodes.close()]);
  }

  /** @param {readonly App[]} apps @param {number} generation */
  async #waitForRollouts(apps, generation) {
    const isDone = (/** @type {App} */ { namespace, name, replicas }) => {
      const status = this.#deployments.get(`${namespace}/${name}`)?.status;
      const counts = [status?.replicas, status?.updatedReplicas, status?.availableReplicas];
      return status?.observedGeneration === generation && counts.every((n) => n === replicas);
    };
    // The timer does not keep a failed benchmark running.
    for (const app of apps) while (!isDone(app)) await sleep(POLL_MS, undefined, { ref: false });
  }
}

/** @param {readonly App[]} apps @param {(app: App) => Promise<unknown>} write */
async function forEachApp(apps, write) {
  const rest = apps.values();
  const worker = async () => {
    for (const app of rest) await write(app);
  };
  await Promise.all(Array.from({ length: IN_FLIGHT }, worker));
}
