/**
 * Reads the Secrets that the answers of an inquiry may quote, and hides their values. On other
 * clusters than Sagong, it reads only those that the explained pods name.
 */
import { ignoreApiError, type KubeObject, SECRETS } from "@sagong/api";
import type { ApiCalls } from "@sagong/client/objects";
import { AnswerMask, WITHOUT_HELM } from "../secrets/answer-mask.ts";
import type { Answer } from "../why/answer.ts";
import type { Reply } from "../why/questions.ts";
import { hasEvidence } from "./earlier-failure.ts";

export class InquiryMask {
  readonly #calls: ApiCalls;
  readonly #replies: ReadonlyMap<string, Reply>;
  readonly #isForeign: () => Promise<boolean>;
  /** By namespace. Undefined if the server does not list them. */
  readonly #secrets = new Map<string, Promise<readonly KubeObject[] | undefined>>();

  /** `replies` are the data from which the answers are made. */
  constructor(
    calls: ApiCalls,
    replies: ReadonlyMap<string, Reply>,
    isForeign: () => Promise<boolean>,
  ) {
    this.#isForeign = isForeign;
    this.#calls = calls;
    this.#replies = replies;
  }

  /** `subject` is the object of the question, if the replies do not have it. */
  async hideIn(answers: readonly Answer[], subject?: KubeObject): Promise<readonly Answer[]> {
    const quoting = answers.filter((one) => !one.isWell || one.causes || one.evidence);
    if (quoting.length === 0) return answers;
    const seen = [...this.#replies.values()].flatMap(objectsIn).concat(subject ?? []);
    const objects = Map.groupBy(seen, ({ metadata }) => metadata.namespace ?? "");
    const hidden = new Map<Answer, Answer>();
    for (const [names, own] of Map.groupBy(quoting, (one) => namespacesOf(one).join(" "))) {
      const namespaces = names.split(" ").filter((name) => name !== "");
      const near = ["", ...namespaces].flatMap((name) => objects.get(name) ?? []);
      const hide = await this.#prepare(own, namespaces, near);
      for (const answer of own) hidden.set(answer, hide(answer));
    }
    return answers.map((answer) => hidden.get(answer) ?? answer);
  }

  async #prepare(
    answers: readonly Answer[],
    namespaces: readonly string[],
    objects: readonly KubeObject[],
  ): Promise<(answer: Answer) => Answer> {
    const mask = new AnswerMask();
    const isForeign = await this.#isForeign();
    const lists = await Promise.all(
      (isForeign ? [] : namespaces).map((name) => this.#listSecrets(name)),
    );
    mask.addSecrets([...lists.flatMap((list) => list ?? []), ...objects]);
    mask.noteResponse(objects);
    let isIncomplete = lists.includes(undefined);
    const quoting = answers.filter((one) => hasEvidence(one) || (isForeign && !one.isWell));
    if (quoting.length > 0) {
      // An answer about a workload may quote a pod's log without naming the pod.
      const logs = [...this.#replies].filter(
        ([, { kind }]) => kind === "lines" || kind === "errors",
      );
      await mask.readForPodsIn([quoting, logs.map(([question]) => question)], {
        get: this.#calls.get.bind(this.#calls),
        warn: () => void (isIncomplete = true),
      });
    }
    return (answer) => mask.hideInExplanation(answer, isIncomplete);
  }

  #listSecrets(namespace: string): Promise<readonly KubeObject[] | undefined> {
    return this.#secrets.getOrInsertComputed(namespace, async () => {
      const list = this.#calls.list(SECRETS, { namespace, fieldSelector: WITHOUT_HELM });
      return (await ignoreApiError(list))?.items; // Without them, the mask withholds more.
    });
  }
}

/** Includes former versions, because a pod may print the value with which it has started. */
export function objectsIn(reply: Reply): readonly KubeObject[] {
  if (reply.kind === "changes") return reply.changes.flatMap(({ before }) => before ?? []);
  return reply.kind === "objects" ? reply.items : [];
}

function namespacesOf({ subject, causes = [] }: Answer): readonly string[] {
  return [...new Set([subject?.namespace ?? [], ...causes.map(namespacesOf)].flat())];
}
