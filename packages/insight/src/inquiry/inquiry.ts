/** Explains an object. Reads the required data from the API server step by step. */
import { isApiError, type KubeObject, NODES, type ObjectKey, SECRETS } from "@sagong/api";
import { assertDefined, errorText } from "@sagong/base";
import {
  ObjectError,
  objectEvents,
  type ObjectSession,
  openPastSession,
  type ServerResource,
} from "@sagong/client/objects";
import { resourcePath } from "@sagong/client/rest";
import type { Answer } from "../why/answer.ts";
import { explain } from "../why/explain.ts";
import { explainAll } from "../why/explain-all.ts";
import type { Facts, FactsContext } from "../why/facts.ts";
import type { Listener, Question, Reply } from "../why/questions.ts";
import { gatherFacts } from "../why/gather-facts.ts";
import { findStaleWorkloads } from "../why/pods/links/stale-variables.ts";
import { withEarlierFailure } from "./earlier-failure.ts";
import { InquiryMask } from "./inquiry-mask.ts";
import type { InquirySession } from "./inquiry-session.ts";
import { inspectCertificate } from "./inspect-certificate.ts";
import { readChanges, readEdits } from "./read-changes.ts";
import { readLog } from "./read-log.ts";
import { readNodeHeadroom } from "./read-node-room.ts";
import { loadPatternCompiler } from "@sagong/network/ingress/routes";
import { explainUrl, type UrlQuestion } from "../why/explain-url.ts";
import { findDeletionRequest } from "../why/broken-reference.ts";
import { explainByLeftEvents, explainDeleted } from "../why/changes/explain-deleted.ts";
import { isForeignServer } from "./is-foreign-server.ts";
import { readErrors } from "./read-errors.ts";

type InquiryOptions = Pick<FactsContext, "searchesLogs" | "samplesNodes">;

export interface InquiryResult {
  readonly answer: Answer;
  /** Resources to which the server denied access. The answer may therefore be incomplete. */
  readonly unseen: readonly string[];
}

export interface SurveyResult {
  readonly answers: readonly Answer[];
  /** Kinds whose objects have no answers, such as `the services of shop: forbidden`. */
  readonly unseen: readonly string[];
}

/**
 * Answers questions about one moment. Data that was read for one question is reused for the next
 * one. No answer has the value of a Secret.
 */
export class Inquiry {
  readonly #session: InquirySession;
  readonly #replies = new Map<string, Reply>();
  #isForeign: Promise<boolean> | undefined;
  readonly #options: InquiryOptions;
  readonly #mask: InquiryMask;

  constructor(session: InquirySession, options: InquiryOptions = {}) {
    this.#options = options;
    this.#session = session;
    this.#mask = new InquiryMask(session.calls, this.#replies, () => this.isForeign());
  }

  /** Explains an object. Rejects with `ApiError` if it does not exist. */
  async why(resource: ServerResource, key: ObjectKey): Promise<InquiryResult> {
    const object = await this.#session.calls.get(resource, key);
    const answer = await this.gather((facts) => explain(facts, resource, object));
    const complete = (await this.isForeign())
      ? answer
      : await withEarlierFailure(this.#session, object, answer);
    return {
      answer: await this.#hideSecrets(complete, object),
      unseen: listDeniedReads(this.#replies),
    };
  }

  /** Like `why()`, but explains a deleted object by the history, or else by the events that it left. */
  async whyEvenIfDeleted(resource: ServerResource, key: ObjectKey): Promise<InquiryResult> {
    try {
      return await this.why(resource, key);
    } catch (error) {
      if (!isApiError(error, "NotFound") || this.#session.calls.pastRevision !== undefined)
        throw error;
      const answer =
        (await this.#explainLastState(resource, key)) ??
        (await this.gather((facts) => explainByLeftEvents(facts, resource, key)));
      if (!answer) throw error;
      return { answer: await this.#hideSecrets(answer), unseen: listDeniedReads(this.#replies) };
    }
  }

  async #explainLastState(resource: ServerResource, key: ObjectKey): Promise<Answer | undefined> {
    const deletion = await this.gather((facts) => findDeletionRequest(facts, resource, key));
    if (!deletion) return undefined;
    try {
      const past = await openPastSession(this.#session, String(deletion.revision - 1));
      const { answer } = await new Inquiry(past).why(resource, key);
      return explainDeleted(answer, deletion, this.#session.clock.wallMs());
    } catch (error) {
      if (isApiError(error, "Expired")) return undefined; // The history begins with the deletion.
      throw error;
    }
  }

  /** Follows the way of a request through the cluster's objects. Sends nothing to the URL. */
  async whyUrl(url: UrlQuestion): Promise<Answer> {
    const compile = await loadPatternCompiler();
    return this.#hideSecrets(await this.gather((facts) => explainUrl(facts, url, compile)));
  }

  /**
   * The workloads whose running pods have other values of a config map or secret in their variables.
   * `planned` takes the place of the present object.
   */
  staleWorkloads(
    resource: ServerResource,
    key: ObjectKey,
    planned?: KubeObject,
  ): Promise<readonly string[]> {
    return this.gather((facts) => findStaleWorkloads(facts, resource, { ...key, planned }));
  }

  /** Explains all top-level objects of a namespace, or of the whole cluster. */
  async explainAll(namespace: string | undefined): Promise<SurveyResult> {
    const { result, unchecked } = await this.gather((facts) =>
      facts.trackUnchecked(() => explainAll(facts, namespace)),
    );
    return { answers: await this.#mask.hideIn(result), unseen: unchecked };
  }

  async #hideSecrets(answer: Answer, subject?: KubeObject): Promise<Answer> {
    const [hidden] = await this.#mask.hideIn([answer], subject);
    return assertDefined(hidden, "the mask keeps each answer");
  }

  isForeign(): Promise<boolean> {
    return (this.#isForeign ??= isForeignServer(this.#session.calls));
  }

  /** Runs a pure function until it has all the data that it asks for. */
  async gather<T>(judge: (facts: Facts) => T): Promise<T> {
    const { clock, resources, scheduler } = this.#session;
    return gatherFacts(judge, {
      read: (question) => readReply(this.#session, question),
      about: {
        nowMs: clock.wallMs(),
        profiles: scheduler?.profiles,
        resources: resources.listableResources(),
        inspectCertificate,
        isForeign: await this.isForeign(),
        ...this.#options,
      },
      replies: this.#replies,
    });
  }
}

function listDeniedReads(replies: ReadonlyMap<string, Reply>): readonly string[] {
  return [...replies].flatMap(([name, one]) =>
    one.kind === "refused" ? `${name}: ${one.why}` : [],
  );
}

/** Reads the data for a question. Denied access is returned as a reply, not thrown. */
export async function readReply(session: ObjectSession, question: Question): Promise<Reply> {
  try {
    return await read(session, question);
  } catch (error) {
    // Other API servers store no history.
    const hasNoHistory =
      (question.kind === "changes" || question.kind === "edits") && error instanceof ObjectError;
    if (!isApiError(error) && !hasNoHistory) throw error;
    // The server keeps no history for leases.
    const isGone = isApiError(error, "NotFound") || isApiError(error, "Expired");
    if (question.kind === "object" && isGone) return { kind: "objects", items: [] };
    const isBusy = isApiError(error) && error.code === 429;
    if (isBusy || isApiError(error, "Forbidden")) return { kind: "refused", why: errorText(error) };
    if (question.kind === "changes") return { kind: "changes", changes: [] };
    if (question.kind === "edits") return { kind: "edits", edits: [] };
    // The node does not exist, runs another kubelet, or cannot report listeners.
    if (question.kind === "listeners") return { kind: "listeners", listeners: undefined };
    return { kind: "refused", why: errorText(error) };
  }
}

async function read(session: ObjectSession, question: Question): Promise<Reply> {
  const { calls } = session;
  switch (question.kind) {
    case "list": {
      const { resource, onlyLabels, ...call } = question;
      const onlyMetadata = onlyLabels || (resource.group === "" && resource.kind === SECRETS.kind);
      const { items } = await calls.list(resource, {
        ...call,
        onlyMetadata,
        withoutFieldSets: onlyLabels,
      });
      return { kind: "objects", items };
    }
    case "object":
      return { kind: "objects", items: [await calls.get(question.resource, question.key)] };
    case "events":
      return { kind: "objects", items: await objectEvents(session, question.about) };
    case "log":
      return { kind: "lines", lines: await readLog(calls, question.of) };
    case "errors":
      return readErrors(session, question.of);
    case "room":
      return { kind: "room", room: await readNodeHeadroom(calls, question.node) };
    case "changes":
      return {
        kind: "changes",
        changes: await readChanges(calls, question.resource, question.key),
      };
    case "edits":
      return { kind: "edits", edits: await readEdits(calls, question.resource) };
    case "listeners": {
      const { node, namespace, pod } = question.of;
      const proxy = resourcePath(NODES, { name: node, subresource: "proxy" });
      const path = `${proxy}/stats/listeners/${namespace}/${pod}`;
      // The format of pod-listeners.ts in the node agent.
      const found = (await calls.json({ method: "GET", path })) as {
        readonly listeners?: readonly Listener[];
      };
      return { kind: "listeners", listeners: found.listeners };
    }
  }
}
