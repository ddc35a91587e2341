/**
 * Clients of several API servers that write while a test changes the servers. Each has its own
 * kubeconfig, and creates config maps one after the other. Half of them keep their connection. The
 * others are kubectl, which opens a new one for each write.
 */
import { setTimeout as delay } from "node:timers/promises";
import { errorText } from "@sagong/base";
import { type ClusterClient, connectCluster } from "@sagong/orchestrator/client";
import { findTool, run } from "../../support/tools.ts";

/** Pauses between writes, so that the control planes get enough CPU time. */
const PAUSE_MS = { client: 100, kubectl: 1_000 } as const;
/** Errors of a connection that ended without an answer. */
const CUT = /socket hang up|ECONNRESET|EOF|connection reset/;

export interface WrittenObjects {
  /** Names of the config maps whose creation was confirmed. */
  readonly acknowledged: readonly string[];
  readonly failures: readonly string[];
  /**
   * Writes whose connection ended without an answer. Clients retry them once, as controllers do.
   * The released version closes connections in this way when it stops.
   */
  readonly repeated: number;
  /** Longest time for which one of the writers got no confirmation. */
  readonly longestGapMs: number;
}

export class ObjectLoad {
  readonly #clients: readonly ClusterClient[];
  readonly #runs: Promise<readonly void[]>;
  readonly #acknowledged: string[] = [];
  readonly #failures: string[] = [];
  #repeated = 0;
  #longestGapMs = 0;
  #isStopped = false;

  constructor(kubeconfigs: readonly string[]) {
    this.#clients = kubeconfigs.map((kubeconfig) => connectCluster({ kubeconfig }));
    this.#runs = Promise.all([
      ...this.#clients.map((client, i) =>
        this.#write("client", i, (name) => client.configMaps.create({ metadata: { name } })),
      ),
      ...kubeconfigs.map((kubeconfig, i) =>
        this.#write("kubectl", i, (name) => createWithKubectl(kubeconfig, name)),
      ),
    ]);
  }

  async stop(): Promise<WrittenObjects> {
    this.#isStopped = true;
    await this.#runs;
    await Promise.all(this.#clients.map((client) => client.close()));
    return {
      acknowledged: this.#acknowledged,
      failures: this.#failures,
      repeated: this.#repeated,
      longestGapMs: this.#longestGapMs,
    };
  }

  async #write(
    kind: keyof typeof PAUSE_MS,
    number: number,
    create: (name: string) => Promise<unknown>,
  ): Promise<void> {
    let sinceMs = performance.now();
    for (let i = 0; !this.#isStopped; i++) {
      const name = `${kind}-${number}-${i}`;
      try {
        await this.#createOnce(() => create(name));
        this.#acknowledged.push(name);
        const nowMs = performance.now();
        this.#longestGapMs = Math.max(this.#longestGapMs, nowMs - sinceMs);
        sinceMs = nowMs;
      } catch (error) {
        this.#failures.push(`${name}: ${errorText(error)}`);
      }
      await delay(PAUSE_MS[kind]);
    }
  }

  async #createOnce(create: () => Promise<unknown>): Promise<void> {
    try {
      await create();
    } catch (error) {
      if (!CUT.test(errorText(error))) throw error;
      this.#repeated++;
      await create().catch((second: unknown) => {
        if (!errorText(second).includes("already exists")) throw second;
      });
    }
  }
}

async function createWithKubectl(kubeconfig: string, name: string): Promise<void> {
  const words = [`--kubeconfig=${kubeconfig}`, "create", "configmap", name];
  const { code, stderr } = await run(findTool("kubectl") ?? "", words);
  if (code !== 0) throw new Error(stderr);
}
