/**
 * Runs controllers in a test. Their kinds and permissions are installed as in production. The
 * controllers run in this process with those permissions.
 */
import { NAMESPACES } from "@sagong/api";
import { type Clock, createLogger, delay, seededRandom, silentLogger } from "@sagong/base";
import { randomSeed } from "@sagong/base/real";
import type { ObjectClient } from "@sagong/client";
import { KUBECONFIG_CONTEXT } from "@sagong/client/pki";
import { loadKubeconfig, RestConnection, RestObjectClient } from "@sagong/client/rest";
import type { Controller, Duration } from "@sagong/operator";
import {
  ensureCertificates,
  hasWebhooks,
  type ManifestOptions,
  manifests,
  milliseconds,
  MovableClock,
  type RunningControllers,
  serveWebhooks,
  startControllers,
} from "@sagong/operator/parts";
import type { Cluster } from "./cluster.ts";
import { ClusterError } from "./layout/options.ts";

/** Pods that run from images need some time to start. */
const SETTLE_LIMIT_MS = 30_000;
/** Delay before an early warning. Test runners end a test after 5 s, before our error appears. */
const WARN_AFTER_MS = 4_500;
const POLL_MS = 20;
/** Name and namespace of the controllers' service account. */
const ACCOUNT = "operator";

interface InstalledControllersParts {
  /** Client with the rights of the controllers. */
  readonly client: ObjectClient;
  readonly admin: ObjectClient;
  readonly webhooks: { close(): Promise<void> } | undefined;
  readonly clock: Clock;
  /** The clock of the controllers. */
  readonly movable: MovableClock;
  /** The last warning of the controllers. */
  readonly problem: () => string | undefined;
  readonly warn: (text: string) => void;
}

export class InstalledControllers {
  #running: RunningControllers;
  readonly #start: () => RunningControllers;
  readonly #parts: InstalledControllersParts;

  private constructor(start: () => RunningControllers, parts: InstalledControllersParts) {
    this.#running = start();
    this.#start = start;
    this.#parts = parts;
  }

  /** Resolves when the kinds are served. */
  static async start(
    controllers: readonly Controller[],
    cluster: Pick<Cluster, "apply" | "ready" | "kubeconfig">,
    { clock, warn }: Pick<InstalledControllersParts, "clock" | "warn">,
  ): Promise<InstalledControllers> {
    const webhooks = await startWebhooks(controllers, clock);
    const address = webhooks && { webhooks: webhooks.address };
    await cluster.apply(manifests(controllers, { name: ACCOUNT, ...address }));
    for (const { kind } of controllers) {
      await cluster.ready(`customresourcedefinition/${kind.definition.metadata.name}`);
    }
    const path = cluster.kubeconfig;
    const config = loadKubeconfig({
      path,
      context: KUBECONFIG_CONTEXT,
    });
    const impersonated = {
      name: `system:serviceaccount:${ACCOUNT}:${ACCOUNT}`,
      groups: [
        "system:serviceaccounts",
        `system:serviceaccounts:${ACCOUNT}`,
        "system:authenticated",
      ],
    };
    const client = new RestObjectClient(new RestConnection({ ...config, impersonated }));
    const admin = new RestObjectClient(new RestConnection(config));
    let problem: string | undefined;
    const logger = createLogger("warn", ({ message, fields }) => {
      problem = `${message}: ${String(fields["error"])}`;
    });
    const movable = new MovableClock(clock);
    const parts = { client, clock: movable, logger, random: seededRandom(randomSeed()) };
    const start = (): RunningControllers =>
      startControllers(controllers, { identity: "test" }, parts);
    return new InstalledControllers(start, {
      client,
      admin,
      clock,
      movable,
      warn,
      webhooks,
      problem: () => problem,
    });
  }

  /** Rejects with `ClusterError`, which names what is missing. */
  settled(timeoutMs: number = SETTLE_LIMIT_MS): Promise<void> {
    return this.#waitUntilDone(() => this.#running.pending(), timeoutMs);
  }

  /** Moves the controllers' clock from timer to timer, and lets them finish their runs at each. */
  async advanceTime(duration: Duration): Promise<void> {
    let leftMs = milliseconds(duration);
    const running = this.#running;
    const pending = (): readonly string[] => (running.isIdle() ? [] : running.pending());
    await this.#waitUntilDone(pending, SETTLE_LIMIT_MS);
    while (leftMs > 0) {
      leftMs -= this.#parts.movable.jump(leftMs);
      await delay(this.#parts.clock, 0);
      if (!running.isIdle()) await this.#waitUntilDone(pending, SETTLE_LIMIT_MS);
    }
  }

  /** The controllers start again afterwards, without their timers and failures. Their clock stays. */
  async whileStopped<T>(work: () => Promise<T>): Promise<T> {
    await this.#running.close();
    try {
      return await work();
    } finally {
      this.#running = this.#start();
    }
  }

  async close(): Promise<void> {
    await this.#running.close();
    await this.#parts.webhooks?.close();
    await this.#parts.client.close();
    await this.#parts.admin.close();
  }

  /** Waits until the controllers know every change, and `findPending` returns nothing. */
  async #waitUntilDone(findPending: () => readonly string[], timeoutMs: number): Promise<void> {
    const { clock, warn, problem: lastProblem } = this.#parts;
    const beganMs = clock.monotonicMs();
    let hasWarned = false;
    for (;;) {
      let pending = findPending();
      if (pending.length === 0) {
        await this.#running.reach(await this.#clusterVersion());
        pending = findPending();
        if (pending.length === 0) return;
      }
      const passedMs = clock.monotonicMs() - beganMs;
      const problem = lastProblem();
      const lines = problem === undefined ? pending : [...pending, `last warning: ${problem}`];
      const missing = lines.map((line) => `\n- ${line}`).join("");
      if (passedMs > timeoutMs) {
        throw new ClusterError(`Not settled within ${timeoutMs} ms:${missing}`);
      }
      if (passedMs > WARN_AFTER_MS && !hasWarned) {
        hasWarned = true;
        warn(`Still waiting:${missing}`);
      }
      await delay(clock, POLL_MS);
    }
  }

  /** The current version of the cluster. */
  async #clusterVersion(): Promise<string> {
    const { metadata } = await this.#parts.admin.list(NAMESPACES, { limit: 1 });
    return metadata.resourceVersion ?? "0";
  }
}

interface LocalWebhooks {
  readonly address: NonNullable<ManifestOptions["webhooks"]>;
  close(): Promise<void>;
}

/**
 * Serves the webhooks on a local port, because the cluster's API server also runs on this machine.
 */
async function startWebhooks(
  controllers: readonly Controller[],
  clock: Clock,
): Promise<LocalWebhooks | undefined> {
  if (!hasWebhooks(controllers)) return undefined;
  const host = "127.0.0.1";
  const certificates = ensureCertificates(undefined, { clock, addresses: [host] });
  const tls = { cert: certificates["tls.crt"], key: certificates["tls.key"] };
  const server = await serveWebhooks(controllers, { host, port: 0, tls }, silentLogger);
  const caBundle = Buffer.from(certificates["ca.crt"]).toString("base64");
  const address = (path: string) => ({ url: `https://${host}:${server.port}${path}`, caBundle });
  return { address, close: () => server.close() };
}
