/**
 * Tests whether pods work on this node. A check runs when a client asks for it. A failed check is
 * repeated until it passes, so that the Node's condition clears after a repair. Only one check runs
 * at a time.
 *
 * Owns `pod-check/` in the agent's data folder.
 */
import { join } from "node:path";
import { podCheckFailure, type PodCheckResult, type PodCheckStep } from "@sagong/api/extensions";
import type { Node, Service } from "@sagong/api/gen/core-v1";
import { errorText, type Logger, type Timer, Backoff, type BackoffPolicy } from "@sagong/base";
import type { NodeAgentOptions } from "../agent-options.ts";
import { findFirewallBlocks, type FirewallBlock } from "../network/find-firewall-blocks.ts";
import { rangesOf } from "../network/plan-routes.ts";
import { CLUSTER_DOMAIN } from "../pods/open-pods.ts";
import { hasOciRuntime, type ProbeDependencies, removeProbePods } from "./probe-pod.ts";
import { failedStartStep, type ProbePlan, runProbes } from "./run-probes.ts";

export type PodCheckOptions = Pick<
  NodeAgentOptions,
  "dataDir" | "network" | "refusesImages" | "clusterDns" | "clusterDomain"
>;

export interface PodCheckDependencies extends Omit<ProbeDependencies, "signal"> {
  readonly logger: Logger;
  readonly node: () => Node | undefined;
  readonly services: () => readonly Service[];
  /** Called when `failure` has changed. */
  readonly onChange: () => void;
}

/** Timeout of each step in the first check. The service proxy and DNS may still be starting. */
const FIRST_STEP_TIMEOUT_MS = 10_000;
const STEP_TIMEOUT_MS = 3_000;
/**
 * Timeout of a whole check. After this time, the runtime is assumed to hang and the check fails.
 */
const LIMIT_MS = 60_000;
/** Delay before a failed check runs again. It doubles up to the maximum. */
const RETRY: BackoffPolicy = { firstMs: 5_000, maxMs: 300_000 };

export class PodCheck {
  readonly #options: PodCheckOptions;
  readonly #dependencies: PodCheckDependencies;
  readonly #closing = new AbortController();
  readonly #allowed = Promise.withResolvers<void>();
  /** The running check. Stays set until its pods are removed. */
  #running: Promise<PodCheckResult> | undefined;
  #last: PodCheckResult | undefined;
  #retry: Timer | undefined;
  readonly #backoff = new Backoff(RETRY);

  constructor(options: PodCheckOptions, dependencies: PodCheckDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
  }

  /** The message for the Node's condition. Undefined unless the last check has failed. */
  get failure(): string | undefined {
    return this.#last && podCheckFailure(this.#last);
  }

  /**
   * Removes the pods that a previous agent's check left behind, so that this agent does not mistake
   * them for cluster pods.
   */
  removeLeftoverPods(): Promise<void> {
    return removeProbePods(this.#folder, this.#dependencies.runtime);
  }

  /** Called when the node can start pods. Checks wait for this. */
  start(): void {
    this.#allowed.resolve();
  }

  /**
   * Returns the last result. Runs a new check if there is no result yet, or if `isFresh` is set.
   * Never rejects.
   */
  async result({ isFresh }: { readonly isFresh: boolean }): Promise<PodCheckResult> {
    if (this.#last && !isFresh) return this.#last;
    this.#running ??= this.#run().finally(() => {
      this.#running = undefined;
    });
    let limit: Timer | undefined;
    const late = new Promise<PodCheckResult>((resolve) => {
      const steps = [failedStartStep(`the node has not started it within ${LIMIT_MS / 1_000} s`)];
      limit = this.#dependencies.clock.schedule(LIMIT_MS, () => resolve({ steps, causes: [] }));
    });
    const result = await Promise.race([this.#running, late]);
    limit?.cancel();
    if (this.#closing.signal.aborted) return skippedResult("The node is stopping");
    if (result !== this.#last) this.#record(result);
    return result;
  }

  /** Resolves when all check pods are gone. */
  async close(): Promise<void> {
    this.#closing.abort(new Error("closed"));
    this.#retry?.cancel();
    this.#allowed.resolve();
    await this.#running;
  }

  get #folder(): string {
    return join(this.#options.dataDir, "pod-check");
  }

  async #run(): Promise<PodCheckResult> {
    const { network, refusesImages } = this.#options;
    const { signal } = this.#closing;
    if (refusesImages)
      return skippedResult("No container runs without pod networks or --network=host");
    if (!network && !hasOciRuntime(this.#dependencies.runtime))
      return skippedResult("Pods have neither containers of runc nor networks of their own");
    // Plug-ins such as Calico refuse a pod that has no API object.
    if (network?.hasRoutes === false) return skippedResult("Other CNI plug-ins connect the pods");
    await this.#allowed.promise;
    if (signal.aborted) return skippedResult("The node is stopping");
    const plan = this.#plan(await this.#choosePatienceMs());
    const steps = await runProbes(plan, { ...this.#dependencies, signal }).catch(
      (error: unknown) => [failedStartStep(`its pod cannot be removed: ${errorText(error)}`)],
    );
    return { steps, causes: await this.#findFailureCauses(steps) };
  }

  /** Waiting does not help against a firewall, so the user learns of it early. */
  async #choosePatienceMs(): Promise<number> {
    if (this.#last) return STEP_TIMEOUT_MS;
    const isBlocked = (await this.#readFirewall()).some(({ isOpenedByNode }) => !isOpenedByNode);
    return isBlocked ? STEP_TIMEOUT_MS : FIRST_STEP_TIMEOUT_MS;
  }

  #plan(patienceMs: number): ProbePlan {
    const { network, clusterDns: servers = [], clusterDomain = CLUSTER_DOMAIN } = this.#options;
    const { spec } =
      this.#dependencies
        .services()
        .find(
          ({ metadata }) => metadata.namespace === "default" && metadata.name === "kubernetes",
        ) ?? {};
    const [host, port] = [spec?.clusterIP, spec?.ports?.[0]?.port];
    // A cluster without DNS for pods has no service proxy either.
    const hasServices = servers.length > 0;
    return {
      folder: this.#folder,
      patienceMs,
      hasPeer: network !== undefined,
      name: hasServices ? { text: `kubernetes.default.svc.${clusterDomain}`, servers } : undefined,
      service: hasServices && host && port ? { host, port } : undefined,
    };
  }

  async #findFailureCauses(steps: readonly PodCheckStep[]): Promise<PodCheckResult["causes"]> {
    const isBlocked = steps.some(
      ({ name, outcome }) => name !== "container" && outcome === "failed",
    );
    return isBlocked ? this.#readFirewall() : [];
  }

  async #readFirewall(): Promise<readonly FirewallBlock[]> {
    const { node, logger } = this.#dependencies;
    const self = node();
    if (!self || !this.#options.network) return [];
    return findFirewallBlocks(rangesOf(self)).catch((error: unknown) => {
      logger.warn("the firewall cannot be read", { error: errorText(error) });
      return [];
    });
  }

  #record(result: PodCheckResult): void {
    const { clock, logger, onChange } = this.#dependencies;
    const before = this.failure;
    this.#last = result;
    const { failure } = this;
    this.#retry?.cancel();
    if (failure === undefined) this.#backoff.reset();
    else {
      this.#retry = clock.schedule(
        this.#backoff.nextMs(),
        () => void this.result({ isFresh: true }),
      );
    }
    if (failure === before) return;
    if (failure === undefined) logger.info("the pod check passes again");
    else logger.warn("the pod check has failed", { failure });
    onChange();
  }
}

function skippedResult(message: string): PodCheckResult {
  return { steps: [{ name: "container", outcome: "skipped", message }], causes: [] };
}
