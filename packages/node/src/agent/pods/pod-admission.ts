/**
 * Decides about new pods, and reads the node again before it refuses one because of the node's
 * labels: pods and nodes come from separate watches, so a label may be newer than the known node
 * (the kubelet's lifecycle/predicate.go).
 */
import type { Stored } from "@sagong/api";
import type { Node, Pod } from "@sagong/api/gen/core-v1";
import { TaskGroup } from "@sagong/base";
import type { Refusal } from "../pod/admit-pod.js";

export interface PodAdmissionDependencies {
  /** Decides with the known node, or with `node` if it is given. */
  readonly judge: (pod: Stored<Pod>, node?: Node) => Refusal | undefined;
  readonly readNode: () => Promise<Node>;
  /** Called once for each pod, unless it is deleted before. */
  readonly onDecision: (pod: Stored<Pod>, refusal: Refusal | undefined) => void;
  readonly onError: (error: unknown) => void;
}

export class PodAdmission {
  readonly #dependencies: PodAdmissionDependencies;
  /** Pods without a decision, by uid. Their objects may change in the meantime. */
  readonly #open = new Map<string, Stored<Pod>>();
  readonly #tasks: TaskGroup;

  constructor(dependencies: PodAdmissionDependencies) {
    this.#dependencies = dependencies;
    this.#tasks = new TaskGroup((error) => dependencies.onError(error));
  }

  /** Takes a new pod, or a change of one without a decision. */
  take(pod: Stored<Pod>): void {
    const { uid } = pod.metadata;
    const { judge, onDecision } = this.#dependencies;
    if (this.#open.has(uid)) {
      this.#open.set(uid, pod);
      return;
    }
    const refusal = judge(pod);
    if (refusal?.reason !== "NodeAffinity") return onDecision(pod, refusal);
    this.#open.set(uid, pod);
    this.#tasks.run("read node", () => this.#decideAgain(uid, refusal));
  }

  /** Returns whether the pod had no decision yet. It will get none. */
  forget(uid: string): boolean {
    return this.#open.delete(uid);
  }

  settled(): Promise<void> {
    return this.#tasks.settled();
  }

  async #decideAgain(uid: string, before: Refusal): Promise<void> {
    const { judge, readNode, onDecision, onError } = this.#dependencies;
    const node = await readNode().catch((error: unknown) => {
      onError(error);
      return undefined;
    });
    const pod = this.#open.get(uid);
    if (!pod) return;
    this.#open.delete(uid);
    onDecision(pod, node ? judge(pod, node) : before);
  }
}
