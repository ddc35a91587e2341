/**
 * Explains the state of objects in a fork. Data that a fork does not copy, for example config maps
 * and secrets, is read from the original cluster.
 *
 * FJ1 The original cluster is only read while the fork's clock stands still. The requirements of starting
 *     pods are therefore already known, and slow responses do not change the result.
 */
import { isApiError, type KubeObject, type Resource, ROOT_CA_NAME, type Stored } from "@sagong/api";
import type { ConfigMap, Pod } from "@sagong/api/gen/core-v1";
import { errorText, groupBy } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import { objectEvents } from "@sagong/client/objects";
import { type Answer, nameOf } from "../why/answer.js";
import { explain } from "../why/explain.js";
import { type Question, questionKey, type Reply } from "../why/facts.js";
import { gatherFacts } from "../why/gather-facts.js";
import { explainMissingReferences } from "../why/pods/missing-references.js";
import { mergeSimilarAnswers } from "../why/similar-answers.js";
import { explainCreationFailure } from "../why/workloads/owned-pods.js";
import type { ClusterFork } from "./cluster-fork.js";
import { type ClusterCopy, COPIED } from "./copy-cluster.js";
import type { Workload } from "./outcome/workload.js";
import { ownerOf } from "./outcome/workload-outcome.js";
import { currentAndFuturePods } from "./workloads.js";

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

/** The config map that every pod uses. Every namespace gets it, including new ones. */
const ROOT_CA: ConfigMap = { metadata: { name: ROOT_CA_NAME }, data: { "ca.crt": "" } };

export class ForkExplainer {
  readonly #copy: ClusterCopy;
  readonly #fork: () => ClusterFork | undefined;
  /** Replies of the original cluster. Each question is only asked once. */
  readonly #live = new Map<string, Reply>();

  constructor(copy: ClusterCopy, fork: () => ClusterFork | undefined) {
    this.#copy = copy;
    this.#fork = fork;
  }

  /**
   * Reads the objects that current and future pods of the fork need. Must be called while the
   * fork's clock stands still.
   */
  async prepare(client: ObjectClient): Promise<void> {
    const pods = await currentAndFuturePods(client);
    await gatherFacts(
      (facts) => pods.map((pod) => explainMissingReferences(facts, pod)),
      this.#gatherContext((question) => this.#readOriginalCluster(question)),
    );
  }

  /**
   * Missing objects that prevent a pod from starting. Only uses the data that `prepare` has read.
   */
  explainMissingObjects(pod: Stored<Pod>): Promise<readonly Answer[]> {
    const read = async (question: Question): Promise<Reply> =>
      this.#live.get(questionKey(question)) ?? { kind: "refused", why: "it was not read" };
    return gatherFacts((facts) => explainMissingReferences(facts, pod), this.#gatherContext(read));
  }

  /** Explains why pods could not be created, for example because of a quota or policy. */
  async explainCreationFailures(workloads: readonly Workload[]): Promise<readonly Answer[]> {
    const client = this.#fork()?.client;
    if (!client) return [];
    const read = async (question: Question): Promise<Reply> =>
      question.kind === "events"
        ? { kind: "objects", items: await objectEvents({ calls: client }, question.about) }
        : { kind: "refused", why: "only events tell of refusals" };
    const answers: Answer[] = [];
    for (const { resource, object } of workloads) {
      const about = nameOf(resource.kind.toLowerCase(), object);
      const asked = { read, about: { nowMs: this.#copy.wallMs } };
      answers.push(
        ...(await gatherFacts((facts) => explainCreationFailure(facts, object, about), asked)),
      );
    }
    return answers;
  }

  /**
   * Explains the state of objects. Pods of one owner in the same state have the same reason, so
   * only one of them is checked.
   */
  async explain(resource: Resource, objects: readonly Stored[]): Promise<readonly Answer[]> {
    const ofCluster = (question: Question) => this.#readOriginalCluster(question);
    const asked = { ...this.#gatherContext(ofCluster), replies: new Map<string, Reply>() };
    const answers: Answer[] = [];
    for (const [first, ...others] of groupBy(objects, groupingKeyOf).values()) {
      if (!first) continue;
      const answer = await gatherFacts((facts) => explain(facts, resource, first), asked);
      const alike = others.map((one) => nameOf(resource.kind.toLowerCase(), one));
      if (!answer.isWell) answers.push(alike.length > 0 ? { ...answer, alike } : answer);
    }
    return mergeSimilarAnswers(answers);
  }

  #gatherContext(outside: (question: Question) => Promise<Reply>) {
    const nowMs = this.#fork()?.clock.wallMs() ?? this.#copy.wallMs;
    const read = (question: Question): Promise<Reply> => this.#read(question, outside);
    return { read, about: { nowMs, profiles: this.#copy.scheduler?.profiles } };
  }

  /** Answers a question. `outside` reads data that the fork does not have. */
  async #read(question: Question, outside: (question: Question) => Promise<Reply>): Promise<Reply> {
    const client = this.#fork()?.client;
    if (question.kind === "listeners") return { kind: "listeners", listeners: undefined };
    if (question.kind === "room") return { kind: "room", room: undefined };
    if (question.kind === "changes") return { kind: "changes", changes: [] };
    if (question.kind === "log" || question.kind === "events" || !client) {
      return { kind: "objects", items: [] };
    }
    const { resource } = question;
    if (this.#copy.unseen.includes(resource.resource)) {
      return { kind: "refused", why: "it could not be copied" };
    }
    if (question.kind === "object" && question.key.name === ROOT_CA_NAME) {
      return { kind: "objects", items: [ROOT_CA] };
    }
    try {
      if (question.kind === "object") {
        return { kind: "objects", items: [await client.get(resource, question.key)] };
      }
      const { namespace } = question;
      return { kind: "objects", items: (await client.list(resource, { namespace })).items };
    } catch (error) {
      if (!isApiError(error)) throw error;
      const isCopied = COPIED.some((one) => one.resource === resource.resource);
      if (isCopied && isApiError(error, "NotFound")) return { kind: "objects", items: [] };
      if (isCopied) return { kind: "refused", why: errorText(error) };
    }
    return outside(question);
  }

  async #readOriginalCluster(question: Question): Promise<Reply> {
    const key = questionKey(question);
    const reply = this.#live.get(key) ?? (await this.#copy.read(question));
    this.#live.set(key, reply);
    return reply;
  }
}
