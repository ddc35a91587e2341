/**
 * Admits or refuses new pods. Rereads the node before refusing a pod because of node labels. Pods
 * and nodes come from separate watches, so the cached node may lack a new label (the kubelet's
 * lifecycle/predicate.go).
 */
import type { Stored } from "@sagong/api";
import type { Node, Pod } from "@sagong/api/gen/core-v1";
import { TaskGroup } from "@sagong/base";
import type { Refusal } from "../pod/admit-pod.ts";

export interface PodAdmissionDependencies {
  /** Decides using `node` if it is given, and the cached node otherwise. */
  readonly admit: (pod: Stored<Pod>, node?: Node) => Refusal | undefined;
  readonly readNode: () => Promise<Node>;
  /** Called once for each pod, unless the pod is deleted first. */
  readonly onDecision: (pod: Stored<Pod>, refusal: Refusal | undefined) => void;
  readonly onError: (error: unknown) => void;
}

export class PodAdmission {
  readonly #dependencies: PodAdmissionDependencies;
  /** Pods without a decision, by uid. Their objects may change in the meantime. */
  readonly #undecided = new Map<string, Stored<Pod>>();
  readonly #tasks: TaskGroup;

  constructor(dependencies: PodAdmissionDependencies) {
    this.#dependencies = dependencies;
    this.#tasks = new TaskGroup((error) => dependencies.onError(error));
  }

  /** Adds a new pod, or updates a pod that has no decision yet. */
  add(pod: Stored<Pod>): void {
    const { uid } = pod.metadata;
    const { admit, onDecision } = this.#dependencies;
    if (this.#undecided.has(uid)) {
      this.#undecided.set(uid, pod);
      return;
    }
    const refusal = admit(pod);
    if (refusal?.reason !== "NodeAffinity") return onDecision(pod, refusal);
    this.#undecided.set(uid, pod);
    this.#tasks.run("read node", () => this.#decideAgain(uid, refusal));
  }

  /** Cancels a pending decision. Returns whether there was one. */
  forget(uid: string): boolean {
    return this.#undecided.delete(uid);
  }

  settled(): Promise<void> {
    return this.#tasks.settled();
  }

  async #decideAgain(uid: string, before: Refusal): Promise<void> {
    const { admit, readNode, onDecision, onError } = this.#dependencies;
    const node = await readNode().catch((error: unknown) => {
      onError(error);
      return undefined;
    });
    const pod = this.#undecided.get(uid);
    if (!pod) return;
    this.#undecided.delete(uid);
    onDecision(pod, node ? admit(pod, node) : before);
  }
}
