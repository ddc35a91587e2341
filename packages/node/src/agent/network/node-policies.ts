/**
 * Enforces network policies on a node that creates its pods' networks itself. Policies apply to a
 * pod before its first container starts. Other API servers do not let nodes read policies. In that
 * case, policies are not enforced, and a node event reports this.
 */
import { ifFound, isApiError, NETWORK_POLICIES, PODS } from "@sagong/api";
import { delay, errorText, type Logger } from "@sagong/base";
import type { ComponentDependencies } from "@sagong/client/controller";
import { type RunningNetworkPolicies, startNetworkPolicies } from "@sagong/network/network-policy";
import { Nftables } from "@sagong/network/nftables";
import type { PodSandboxConfig } from "../runtime/model/pod-sandbox.ts";

export interface NodePoliciesOptions {
  readonly nodeName: string;
  /** Name of the nftables table. */
  readonly table: string;
}

export interface NodePoliciesDependencies extends ComponentDependencies {
  /** Called with the reason why policies are not enforced. */
  readonly onUnenforced: (why: string) => void;
}

const RETRY_MS = 1_000;

export class NodePolicies {
  readonly #options: NodePoliciesOptions;
  readonly #dependencies: NodePoliciesDependencies;
  readonly #nftables = new Nftables();
  readonly #closing = new AbortController();
  #running: Promise<RunningNetworkPolicies | undefined> = Promise.resolve(undefined);

  constructor(options: NodePoliciesOptions, dependencies: NodePoliciesDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
  }

  start(): void {
    this.#running = this.#start();
    this.#running.catch((error: unknown) => {
      if (this.#closing.signal.aborted) return;
      const why = errorText(error);
      this.#logger.error("pods cannot start: network policies cannot be enforced", { error: why });
    });
  }

  /** Resolves when the policies apply to a pod that has just got its addresses. */
  async admit({ namespace, name, uid }: PodSandboxConfig, ips: readonly string[]): Promise<void> {
    const running = await this.#running;
    if (!running) return;
    const { client } = this.#dependencies;
    const pod = await ifFound(client.get(PODS, { namespace, name }));
    if (pod?.metadata.uid !== uid) return;
    await running.admit(pod, ips);
  }

  /** Stops. With `isLeft`, the current rules stay for pods that keep running. */
  async close({ isLeft }: { readonly isLeft: boolean }): Promise<void> {
    this.#closing.abort(new Error("closed"));
    // The error was already logged at the start.
    const running = await this.#running.catch(() => undefined);
    if (!running) return;
    await running.close();
    if (!isLeft) await this.#nftables.run(`delete table inet ${this.#options.table}`);
  }

  get #logger(): Logger {
    return this.#dependencies.logger;
  }

  async #start(): Promise<RunningNetworkPolicies | undefined> {
    if (!(await this.#canReadPolicies())) return undefined;
    const { nodeName: node, table } = this.#options;
    return startNetworkPolicies({ node, table, nftables: this.#nftables }, this.#dependencies);
  }

  /** Waits for the API server's response. Without permission, informers would retry forever. */
  async #canReadPolicies(): Promise<boolean> {
    const { client, clock, onUnenforced } = this.#dependencies;
    const { signal } = this.#closing;
    for (;;) {
      try {
        await client.list(NETWORK_POLICIES, { limit: 1, signal });
        return true;
      } catch (error) {
        signal.throwIfAborted();
        if (isApiError(error, "Forbidden")) {
          onUnenforced(`on this node: ${errorText(error)}`);
          return false;
        }
        this.#logger.warn("network policies cannot be read yet", { error: errorText(error) });
      }
      await delay(clock, RETRY_MS, signal);
    }
  }
}
