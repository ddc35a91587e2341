/**
 * Asks an external server about access rights, by SubjectAccessReviews (apiserver,
 * plugin/pkg/authorizer/webhook). Answers are cached, and requests that do not meet the match
 * conditions are not sent.
 */
import type { AccessAttributes, User } from "@sagong/api";
import {
  type AccessRules,
  type Authorizer,
  type Decision,
  DecisionCache,
} from "@sagong/api/access";
import type {
  SubjectAccessReview,
  SubjectAccessReviewSpec,
} from "@sagong/api/gen/authorization-v1";
import { type Clock, errorText, type Logger } from "@sagong/base";
import { sendReview } from "../webhook/send-review.ts";
import type { WebhookAuthorizerSettings } from "./authorizer-settings.ts";
import type { RequestConditions } from "./request-conditions.ts";

export interface WebhookAuthorizerDependencies {
  readonly clock: Clock;
  readonly logger: Logger;
  /** If undefined, the webhook is asked about every request. */
  readonly conditions: RequestConditions | undefined;
}

/** Longer requests are not cached, because clients choose the names and paths in them. */
const MAX_KEPT_CHARACTERS = 10_000;
const UNDECIDED: Decision = { verdict: "none", reason: "" };

export class WebhookAuthorizer implements Authorizer {
  readonly #settings: WebhookAuthorizerSettings;
  readonly #dependencies: WebhookAuthorizerDependencies;
  readonly #known: DecisionCache;

  constructor(settings: WebhookAuthorizerSettings, dependencies: WebhookAuthorizerDependencies) {
    this.#settings = settings;
    this.#dependencies = dependencies;
    this.#known = new DecisionCache(settings, dependencies);
  }

  decide(user: User, attributes: AccessAttributes): Decision | Promise<Decision> {
    const spec = specOf(user, attributes);
    try {
      if (this.#dependencies.conditions?.(spec) === false) return UNDECIDED;
    } catch (error) {
      return this.#failureDecision(error);
    }
    const question = JSON.stringify(spec);
    return this.#known.find(question) ?? this.#sendReview(spec, question);
  }

  rulesOf(): AccessRules {
    const evaluationError = "webhook authorizer does not support user rule resolution";
    return { resourceRules: [], nonResourceRules: [], incomplete: true, evaluationError };
  }

  async #sendReview(spec: SubjectAccessReviewSpec, question: string): Promise<Decision> {
    const { server, version, timeoutMs } = this.#settings;
    const { groups, ...rest } = spec;
    const review = {
      apiVersion: `authorization.k8s.io/${version}`,
      kind: "SubjectAccessReview",
      metadata: {},
      spec: version === "v1" ? spec : { ...rest, group: groups },
    };
    try {
      const { clock } = this.#dependencies;
      const { status } = await sendReview<SubjectAccessReview>(server, review, {
        clock,
        timeoutMs,
      });
      if (status?.allowed && status.denied)
        throw new Error("webhook subject access review returned both allow and deny response");
      const verdict = status?.denied ? "deny" : status?.allowed ? "allow" : "none";
      const decision: Decision = { verdict, reason: status?.reason ?? "" };
      return question.length > MAX_KEPT_CHARACTERS
        ? decision
        : this.#known.keep(question, decision);
    } catch (error) {
      return this.#failureDecision(error);
    }
  }

  #failureDecision(error: unknown): Decision {
    const { failurePolicy, server } = this.#settings;
    this.#dependencies.logger.warn("webhook authorizer cannot decide", {
      server: server.server,
      error: errorText(error),
    });
    return failurePolicy === "Deny" ? { verdict: "deny", reason: "" } : UNDECIDED;
  }
}

function specOf(user: User, attributes: AccessAttributes): SubjectAccessReviewSpec {
  const { name, groups, uid, extra } = user;
  const who = {
    user: name,
    groups: [...groups],
    ...(uid ? { uid } : {}),
    ...(extra ? { extra } : {}),
  };
  const { verb, path, group, version = "", namespace = "" } = attributes;
  if (path !== undefined) return { ...who, nonResourceAttributes: { verb, path } };
  const [resource = "", subresource = ""] = attributes.resource.split("/");
  const what = {
    verb,
    group,
    version,
    resource,
    subresource,
    namespace,
    name: attributes.name ?? "",
  };
  return { ...who, resourceAttributes: what };
}
