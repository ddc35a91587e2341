/**
 * Explains the state of objects in a fork.
 *
 * FJ1 The original cluster is only read while the fork's clock stands still. The requirements of starting
 *     pods are therefore already known, and slow responses do not change the result.
 */
import { type KubeObject, NODES, PODS, type Resource, SECRETS, type Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { inspectCertificate } from "../inquiry/inspect-certificate.ts";
import { objectsIn } from "../inquiry/inquiry-mask.ts";
import { AnswerMask } from "../secrets/answer-mask.ts";
import { type Answer, nameOf } from "../why/answer.ts";
import { explainAll } from "../why/explain-all.ts";
import { explain } from "../why/explain.ts";
import { type Facts, hasSagongAgent } from "../why/facts.ts";
import { type Question, questionKey, type Reply } from "../why/questions.ts";
import { gatherFacts } from "../why/gather-facts.ts";
import { explainMissingReferences } from "../why/pods/missing-references.ts";
import { mergeSimilarAnswers } from "../why/similar-answers.ts";
import { explainCreationFailure } from "../why/workloads/owned-pods.ts";
import { AssumedListeners } from "./assumed-listeners.ts";
import type { ClusterFork } from "./cluster-fork.ts";
import { copiedPods, findCopied } from "./copy-cluster.ts";
import { readFork } from "./fork-reader.ts";
import type { NarrowCopy } from "./narrow-copy.ts";
import type { Workload } from "./outcome/workload.ts";
import { ownerOf } from "./outcome/workload-outcome.ts";
import { currentAndFuturePods } from "./workloads.ts";

export class ForkExplainer {
  /** Resources to which the server denied access. */
  readonly unseen: Set<string>;
  readonly #copy: NarrowCopy;
  readonly #fork: ClusterFork;
  readonly #listeners: AssumedListeners;
  /** Replies of the original cluster. Each question is only asked once. */
  readonly #live = new Map<string, Reply>();

  constructor(copy: NarrowCopy, fork: ClusterFork) {
    this.unseen = new Set(copy.unseen);
    this.#copy = copy;
    this.#fork = fork;
    this.#listeners = new AssumedListeners(copiedPods(copy), this.#readOriginal);
  }

  /**
   * Reads the objects that current and future pods of the fork need. Must be called while the
   * fork's clock stands still.
   */
  async prepare(): Promise<void> {
    const all = await currentAndFuturePods(this.#fork.client);
    const pods = all.filter((pod) => this.#copy.isAffected(PODS, pod));
    await this.#gather((facts) => pods.flatMap((pod) => explainMissingReferences(facts, pod)));
  }

  /**
   * Missing objects that prevent a pod from starting. Only uses the data that `prepare` has read.
   */
  explainMissingObjects(pod: Stored<Pod>): Promise<readonly Answer[]> {
    const readOriginal = async (question: Question): Promise<Reply> =>
      this.#live.get(questionKey(question)) ?? { kind: "refused", why: "it was not read" };
    return this.#gather((facts) => explainMissingReferences(facts, pod), readOriginal);
  }

  /** Explains why pods could not be created, for example because of a quota or policy. */
  explainCreationFailures(workloads: readonly Workload[]): Promise<readonly Answer[]> {
    // A deployment only repeats the failure of its replica set.
    const creators = workloads.filter(({ resource }) => resource.kind !== "Deployment");
    return this.#gather((facts) =>
      creators.flatMap(({ resource, object }) =>
        explainCreationFailure(facts, object, nameOf(resource.kind.toLowerCase(), object)),
      ),
    );
  }

  /**
   * Explains the state of objects. Pods of one owner in the same state have the same reason, so
   * only one of them is checked.
   */
  async explain(resource: Resource, objects: readonly Stored[]): Promise<readonly Answer[]> {
    const groups = [...Map.groupBy(objects, groupingKeyOf).values()];
    const answers = await this.#gather((facts) =>
      groups.flatMap(([first, ...others]) => {
        const answer = first && explain(facts, resource, first);
        if (!answer || answer.isWell) return [];
        const alike = others.map((one) => nameOf(resource.kind.toLowerCase(), one));
        return alike.length > 0 ? { ...answer, alike } : answer;
      }),
    );
    return mergeSimilarAnswers(answers);
  }

  /** Explains the affected top-level objects, healthy or not. */
  async explainAll(): Promise<readonly Answer[]> {
    const answers = await this.#gather((facts) =>
      explainAll(facts, undefined, this.#copy.isAffected),
    );
    return answers.map((one) =>
      this.#listeners.restsOnGuess(one) ? { ...one, isGuess: true } : one,
    );
  }

  /** The copied status of a pod may quote its output, so the Secrets that the rules read are masked. */
  async #gather(
    judge: (facts: Facts) => readonly Answer[],
    readOriginal = this.#readOriginal,
  ): Promise<readonly Answer[]> {
    const replies = new Map<string, Reply>();
    const sources = {
      copy: this.#copy,
      fork: this.#fork,
      listeners: this.#listeners,
      readOriginal,
    };
    const answers = await gatherFacts(judge, {
      replies,
      read: (question) => readFork(sources, question),
      about: {
        nowMs: this.#fork.clock.wallMs(),
        profiles: this.#copy.scheduler?.profiles,
        inspectCertificate,
        isPrediction: true,
        isForeign: this.#copy.isForeign ?? false,
      },
    });
    if (answers.every(({ isWell }) => isWell)) return answers;
    const mask = new AnswerMask();
    const objects = [...replies.values()].flatMap(objectsIn);
    mask.addSecrets(objects);
    mask.noteResponse(objects);
    return answers.map((answer) => mask.hideInExplanation(answer));
  }

  /** Whether a foreign server or its kubelet cannot answer. */
  #isOnlyInSagong(question: Question): boolean {
    if (!this.#copy.isForeign) return false;
    if (question.kind !== "listeners") return question.kind === "changes";
    return !hasSagongAgent(findCopied(this.#copy, NODES, { name: question.of.node }));
  }

  readonly #readOriginal = async (question: Question): Promise<Reply> => {
    if (this.#isOnlyInSagong(question)) return { kind: "refused", why: "only Sagong reports this" };
    const key = questionKey(question);
    const reply = this.#live.get(key) ?? (await this.#copy.read(question));
    this.#live.set(key, reply);
    if (reply.kind === "refused" && question.kind === "object" && question.resource === SECRETS)
      this.unseen.add(SECRETS.resource);
    return reply;
  };
}

/**
 * Key for grouping. Equal for pods of one owner that are in the same state (with or without a node)
 * and use the same claims.
 */
function groupingKeyOf(object: KubeObject): string {
  const { spec } = object as Pod; // Other objects have no owner, so each one is a group of its own.
  const owner = ownerOf(object);
  const claims = spec?.volumes?.map((volume) => volume.persistentVolumeClaim?.claimName);
  return JSON.stringify([owner || object.metadata.uid, Boolean(spec?.nodeName), claims]);
}
