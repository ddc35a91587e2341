/** All extenders of the scheduler, in their configured order. */
import type { Stored } from "@sagong/api";
import type { Binding, Node, Pod } from "@sagong/api/gen/core-v1";
import { type Clock, errorText, type Logger } from "@sagong/base";
import { type Choice, chooseNode, type ChooseOptions } from "../framework/choose-node.ts";
import type { ClusterView } from "../framework/cluster-view.ts";
import type { Refusal } from "../framework/plugin.ts";
import type { PodInfo } from "../framework/pod-info.ts";
import { ExtenderAnswers } from "./extender-answers.ts";
import type { ExtenderSettings } from "./extender-settings.ts";
import { HttpExtender, type PlannedVictims } from "./http-extender.ts";

export class Extenders {
  readonly #all: readonly HttpExtender[];
  readonly #closing = new AbortController();
  readonly #logger: Logger;

  /** Throws if a TLS file cannot be read. */
  constructor(
    settings: readonly ExtenderSettings[],
    { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
  ) {
    this.#logger = logger;
    const { signal } = this.#closing;
    this.#all = settings.map((one) => new HttpExtender(one, { clock, signal }));
  }

  /** Closes the connections. Running requests reject. */
  close(): void {
    this.#closing.abort(new Error("the scheduler is closing"));
    for (const one of this.#all) one.close();
  }

  /** Whether any extender wants to decide about this pod. */
  isAnyInterested(pod: Pod): boolean {
    return this.#all.some((one) => {
      const { filter, prioritize, preempt } = one.settings.verbs;
      return (filter || prioritize || preempt) !== "" && one.isInterested(pod);
    });
  }

  /**
   * Chooses a node like `chooseNode`, and takes the extenders into account. Repeats the choice
   * until no node needs an answer from an extender any more. Rejects if a required extender does
   * not respond.
   */
  async choose(pod: PodInfo, cluster: ClusterView, options: ChooseOptions): Promise<Choice> {
    const asked = this.#all.filter((one) => one.isInterested(pod.pod));
    const scorers = asked.filter(({ settings }) => settings.verbs.prioritize !== "");
    const answers = new ExtenderAnswers({ isScored: scorers.length > 0 });
    for (;;) {
      const plugins = answers.extendPlugins(options.plugins);
      // Cached verdicts do not include the extenders' answers.
      const choice = chooseNode(pod, cluster, { ...options, plugins, memory: undefined });
      const { openNodes, openScores } = answers;
      if (openNodes.length > 0) {
        answers.answer(openNodes, await this.#filter(asked, pod.pod, openNodes));
      } else if (openScores.length > 0) {
        answers.score(openScores, await this.#prioritize(scorers, pod.pod, openScores));
      } else if (choice.kind === "none" && choice.preemption?.kind === "evict") {
        const { preemption } = choice;
        const victims = await this.#preempt(asked, pod.pod, preemption);
        if (victims) return { ...choice, preemption: { ...preemption, victims } };
        answers.protectNode(preemption.nodeName);
      } else {
        return choice;
      }
    }
  }

  /**
   * Lets an extender bind the pod. Resolves with false if no extender binds such pods. Rejects with
   * the extender's error.
   */
  async bind(pod: Pod, binding: Binding): Promise<boolean> {
    const binder = this.#all.find((one) => one.settings.verbs.bind !== "" && one.isInterested(pod));
    await binder?.bind(binding);
    return binder !== undefined;
  }

  async #filter(
    asked: readonly HttpExtender[],
    pod: Pod,
    nodes: readonly Stored<Node>[],
  ): Promise<ReadonlyMap<string, Refusal>> {
    const refusals = new Map<string, Refusal>();
    for (const one of asked.filter(({ settings }) => settings.verbs.filter !== "")) {
      const left = nodes.filter(({ metadata }) => !refusals.has(metadata.name));
      if (left.length === 0) break;
      const found = await this.#awaitResponse(one, one.filter(pod, left));
      for (const [name, refusal] of found ?? []) refusals.set(name, refusal);
    }
    return refusals;
  }

  /** Sums of the extenders' scores. An extender that does not respond gives no scores. */
  async #prioritize(
    scorers: readonly HttpExtender[],
    pod: Pod,
    nodes: readonly Node[],
  ): Promise<ReadonlyMap<string, number>> {
    const sums = new Map<string, number>();
    const lists = scorers.map(async (one) => {
      try {
        return await one.prioritize(pod, nodes);
      } catch (error) {
        this.#logFailure(one, error);
        return [];
      }
    });
    for (const scores of await Promise.all(lists)) {
      for (const [name, score] of scores) sums.set(name, (sums.get(name) ?? 0) + score);
    }
    return sums;
  }

  /** The victims that all extenders accept. Undefined if an extender rejects the node. */
  async #preempt(
    asked: readonly HttpExtender[],
    pod: Pod,
    plan: PlannedVictims,
  ): Promise<readonly PodInfo[] | undefined> {
    let { victims } = plan;
    for (const one of asked.filter(({ settings }) => settings.verbs.preempt !== "")) {
      const found = await this.#awaitResponse(
        one,
        one.preempt(pod, { ...plan, victims }).then((left) => ({ left })),
      );
      if (!found) continue;
      if (!found.left) return undefined;
      victims = found.left;
    }
    return victims;
  }

  /**
   * Waits for an extender's response. Resolves with undefined if an ignorable extender does not
   * respond.
   */
  async #awaitResponse<T>(one: HttpExtender, answer: Promise<T>): Promise<T | undefined> {
    try {
      return await answer;
    } catch (error) {
      if (!one.settings.isIgnorable) throw error;
      this.#logFailure(one, error);
      return undefined;
    }
  }

  #logFailure({ settings }: HttpExtender, error: unknown): void {
    if (this.#closing.signal.aborted) return;
    this.#logger.warn("an extender did not answer", { url: settings.url, error: errorText(error) });
  }
}
