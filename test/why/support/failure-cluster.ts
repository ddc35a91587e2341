/**
 * A cluster with real containers, pod networks and two registries. node-1 takes all pods. node-2
 * and node-3 have taints.
 */
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { createServer, request as forward, type Server } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { removeTreeSync } from "@sagong/base/real";
import { type ClusterClient, connectCluster } from "@sagong/orchestrator/client";
import { LocalCluster } from "../../support/local-cluster.ts";
import { SAGONG } from "../../support/sagong-program.ts";
import { run } from "../../support/tools.ts";
import { retryUntil } from "../../support/until.ts";
import { pushImages } from "./images.ts";
import { PRIVATE_REGISTRY, REGISTRY, REGISTRY_LOGIN } from "./manifests.ts";
import { OriginalPlane } from "./original-plane.ts";
import { Site } from "./site.ts";
import { spawnDaemon } from "../../support/spawn-daemon.ts";

const WAIT_MS = 120_000;
/** Without a default route, pods in the machine's network need this route to reach services. */
const SERVICE_ROUTE = ["10.96.0.0/16", "dev", "lo"];
const FLAGS = ["--single", "--members=1", "--nodes=3", "--network=pods", "--container-runtime=oci"];

export type Plane = "Sagong" | "the original";

export class FailureCluster {
  /** The kubeconfig of each namespace's user. Only the original control plane has them. */
  readonly users: Map<string, string> = new Map();
  readonly #folder = mkdtempSync(join(tmpdir(), "sagong-failures-"));
  readonly #cluster: LocalCluster | OriginalPlane;
  readonly #privateRegistry = createPrivateRegistry();
  #registry: ChildProcess | undefined;
  #client: ClusterClient | undefined;

  constructor(plane: Plane) {
    const command = withOwnFiles(this.#folder, [process.execPath, SAGONG]);
    this.#cluster =
      plane === "Sagong"
        ? new LocalCluster(0, FLAGS, { command, cwd: process.cwd(), env: {}, isGroup: false })
        : new OriginalPlane(this.#folder, command);
  }

  get kubeconfig(): string {
    return this.#cluster.kubeconfig;
  }

  async start(): Promise<void> {
    const words = ["registry", `--data-dir=${this.#folder}/registry`, "--log-level=error"];
    this.#registry = spawnDaemon(process.execPath, [SAGONG, ...words]);
    this.#privateRegistry.listen(portOf(PRIVATE_REGISTRY), "127.0.0.1");
    await Promise.all([this.#cluster.start(), pushImages(this.#folder)]);
    await run("ip", ["route", "replace", ...SERVICE_ROUTE]);
    const client = connectCluster({ kubeconfig: this.kubeconfig });
    this.#client = client;
    await client.nodes.patch("node-1", { metadata: { labels: { disk: "ssd" } } });
    await reserveNode(client, "node-2", "batch");
    await reserveNode(client, "node-3", "old");
  }

  async openSite(namespace: string, isHealthy: boolean): Promise<Site> {
    if (!this.#client) throw new Error("the cluster has not started");
    const site = new Site(this.#client, { namespace, folder: this.#folder, isHealthy });
    await site.open();
    if (this.#cluster instanceof OriginalPlane)
      this.users.set(namespace, await this.#cluster.addUser(namespace));
    return site;
  }

  async stop(): Promise<void> {
    await this.#client?.close();
    await this.#cluster.stop();
    await run("ip", ["route", "delete", ...SERVICE_ROUTE]);
    this.#privateRegistry.close();
    if (this.#registry?.kill()) await once(this.#registry, "exit");
    removeTreeSync(this.#folder);
  }
}

/** Gives the command its own image store, and a resolver that knows no names. */
function withOwnFiles(folder: string, command: readonly string[]): [string, ...string[]] {
  mkdirSync(join(folder, "images"));
  writeFileSync(join(folder, "resolv.conf"), "nameserver 127.0.0.1\n");
  const script = `set -e
    mkdir -p /var/lib/sagong/images /run/netns
    mount --bind ${folder}/images /var/lib/sagong/images
    mount --bind ${folder}/resolv.conf /etc/resolv.conf
    mount -t tmpfs netns /run/netns
    exec "$@"`;
  return ["unshare", "--mount", "--propagation=private", "sh", "-c", script, "sh", ...command];
}

function reserveNode(client: ClusterClient, name: string, pool: string): Promise<unknown> {
  const taints = [{ key: "dedicated", value: pool, effect: "NoSchedule" }];
  return retryUntil(`${name} is reserved`, WAIT_MS, async () => {
    await client.ready(`node/${name}`);
    return client.nodes.patch(name, { metadata: { labels: { pool } }, spec: { taints } });
  });
}

/** Asks for a password, and passes the requests on to the open registry. */
function createPrivateRegistry(): Server {
  return createServer(({ method, url: path, headers }, response) => {
    if (headers.authorization !== `Basic ${REGISTRY_LOGIN}`) {
      const errors = [{ code: "UNAUTHORIZED", message: "authentication required" }];
      response.writeHead(401, { "www-authenticate": 'Basic realm="shop"' });
      response.end(JSON.stringify({ errors }));
      return;
    }
    const target = { host: "127.0.0.1", port: portOf(REGISTRY), method, path, headers };
    forward(target, (answer) => {
      answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers));
    })
      .on("error", (error) => response.destroy(error))
      .end();
  });
}

const portOf = (registry: string): number => Number(registry.split(":")[1]);
