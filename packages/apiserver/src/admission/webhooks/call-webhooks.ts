/**
 * MutatingAdmissionWebhook and ValidatingAdmissionWebhook: external servers that change or refuse
 * writes.
 *
 * AW1 A write without matching webhooks costs only a lookup in a list, without waiting.
 * AW2 Mutating webhooks are called one after the other, sorted by configuration name. They are called
 *     again if others have changed the object since (`reinvocationPolicy`). Validating webhooks are
 *     called in parallel.
 * AW3 Stored webhooks are never called for writes of webhook configurations and policies, so that a broken one
 *     can always be deleted. Webhooks from files are called for these writes too, and come first.
 */
import { internalError, type KubeObject, type Resource, type Stored } from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import {
  type KindDefinition,
  MUTATING_WEBHOOK_CONFIGURATION,
  VALIDATING_WEBHOOK_CONFIGURATION,
} from "@sagong/api/kinds";
import { jsonPatch } from "@sagong/api/patch";
import { errorText, type Logger } from "@sagong/base";
import type { WebhookClient } from "../../webhook/webhook-client.ts";
import type { AdmissionPlugin, AdmissionReader, AdmissionRequest } from "../admission.ts";
import { finishMutation } from "../matching/mutated-object.ts";
import { Reinvocation } from "../matching/reinvocation.ts";
import { isSubresourceSideEffect } from "../matching/subresource.ts";
import { VersionedAttributes, kindOfWrite } from "../matching/versioned-attributes.ts";
import type { StaticManifests } from "../read-static-manifests.ts";
import { checkMatchConditions } from "./check-match-conditions.ts";
import { sendAdmissionReview, WebhookFailure } from "./send-admission-review.ts";
import { type Configuration, type PreparedWebhook, WebhookList } from "./webhook-list.ts";

export interface WebhookPluginDependencies {
  readonly webhooks: WebhookClient;
  readonly logger: Logger;
  readonly manifests?: StaticManifests;
}

const MUTATING = "MutatingAdmissionWebhook";
const ALWAYS = {
  operations: ["connect", "create", "delete", "update"],
  subresources: "all",
} as const;

export function mutatingWebhooks(dependencies: WebhookPluginDependencies): AdmissionPlugin {
  const hooks = new WebhookCache(MUTATING_WEBHOOK_CONFIGURATION, dependencies.manifests);
  return {
    name: MUTATING,
    ...ALWAYS,
    admit: (request, reader) => {
      const concerned = hooks.of(request, reader);
      if (concerned instanceof Promise)
        return concerned.then((found) =>
          callMutatingWebhooks(found, request, { ...dependencies, reader }),
        );
      if (concerned.length === 0) return request.object;
      return callMutatingWebhooks(concerned, request, { ...dependencies, reader });
    },
  };
}

export function validatingWebhooks(dependencies: WebhookPluginDependencies): AdmissionPlugin {
  const hooks = new WebhookCache(VALIDATING_WEBHOOK_CONFIGURATION, dependencies.manifests);
  return {
    name: "ValidatingAdmissionWebhook",
    ...ALWAYS,
    validate: (request, reader) => {
      const concerned = hooks.of(request, reader);
      if (concerned instanceof Promise)
        return concerned.then((found) =>
          callValidatingWebhooks(found, request, { ...dependencies, reader }),
        );
      if (concerned.length === 0) return undefined;
      return callValidatingWebhooks(concerned, request, { ...dependencies, reader });
    },
  };
}

const NONE: readonly PreparedWebhook[] = [];

/** The cached webhooks of one kind. They are prepared again only after a change. */
class WebhookCache {
  readonly #resource: Resource<Configuration>;
  readonly #lists = new WeakMap<readonly Configuration[], WebhookList>();
  readonly #static: readonly Stored<Configuration>[];

  constructor(resource: Resource<Configuration>, manifests?: StaticManifests) {
    this.#static = manifests?.(resource) ?? [];
    this.#resource = resource;
  }

  of(
    request: AdmissionRequest,
    reader: AdmissionReader,
  ): readonly PreparedWebhook[] | Promise<readonly PreparedWebhook[]> {
    const configurations = reader.all(this.#resource);
    if (configurations instanceof Promise)
      return configurations.then(() => this.of(request, reader));
    const stored = isExempt(request.kind) ? NONE : this.#match(configurations, request, reader);
    if (this.#static.length === 0) return stored;
    return [...this.#match(this.#static, request, reader), ...stored];
  }

  #match(
    configurations: readonly Stored<Configuration>[],
    request: AdmissionRequest,
    reader: AdmissionReader,
  ): readonly PreparedWebhook[] {
    if (configurations.length === 0 || isSubresourceSideEffect(request)) return NONE;
    const list = this.#lists.getOrInsertComputed(
      configurations,
      () => new WebhookList(configurations, reader.catalogue),
    );
    return list.of(kindOfWrite(request));
  }
}

function isExempt({ group }: KindDefinition): boolean {
  return group === "admissionregistration.k8s.io";
}

interface CallContext extends WebhookPluginDependencies {
  readonly reader: AdmissionReader;
}

async function callMutatingWebhooks(
  hooks: readonly PreparedWebhook[],
  request: AdmissionRequest,
  { reader, webhooks, logger }: CallContext,
): Promise<KubeObject> {
  const reinvocation = Reinvocation.of(request, MUTATING);
  let { object } = request;
  for (const hook of hooks) {
    if (!reinvocation.mustRun(hook.id)) continue;
    const now = { ...request, object };
    const attributes = new VersionedAttributes(now, reader);
    const view = await hook.matcher.matchAndConvert(attributes);
    if (!view || !(await checkMatchConditions(hook.webhook, { attributes, view }, reader)))
      continue;
    const question = { attributes, view, mayPatch: true };
    const patch = await callWithFailurePolicy(hook, request, logger, () =>
      sendAdmissionReview(hook.webhook, question, webhooks),
    );
    const next =
      patch === undefined
        ? object
        : await applyWebhookPatch(hook, { attributes, view, patch }, reader);
    if (!equalTrees(next, object)) reinvocation.recordChange();
    object = next;
    if ("reinvocationPolicy" in hook.webhook && hook.webhook.reinvocationPolicy === "IfNeeded")
      reinvocation.recordCall(hook.id);
  }
  reinvocation.leave(object);
  return object;
}

interface Patch {
  readonly attributes: VersionedAttributes;
  readonly view: KindDefinition;
  readonly patch: unknown;
}

async function applyWebhookPatch(
  { webhook }: PreparedWebhook,
  { attributes, view, patch }: Patch,
  reader: AdmissionReader,
): Promise<KubeObject> {
  const { request } = attributes;
  if (Array.isArray(patch) && patch.length === 0) return request.object;
  const seen = attributes.objectAs(view);
  if (!seen) {
    const why = `admission webhook ${JSON.stringify(webhook.name)} attempted to modify the object, which is not supported for this operation`;
    throw internalError(why);
  }
  let tree: unknown;
  try {
    tree = jsonPatch(seen, patch);
  } catch (error) {
    throw internalError(errorText(error)); // An internal error, because the invalid patch is not the user's.
  }
  return finishMutation(request, { view, tree }, reader);
}

async function callValidatingWebhooks(
  hooks: readonly PreparedWebhook[],
  request: AdmissionRequest,
  { reader, webhooks, logger }: CallContext,
): Promise<void> {
  const attributes = new VersionedAttributes(request, reader);
  const judge = async (hook: PreparedWebhook): Promise<void> => {
    const view = await hook.matcher.matchAndConvert(attributes);
    if (!view || !(await checkMatchConditions(hook.webhook, { attributes, view }, reader))) return;
    const question = { attributes, view, mayPatch: false };
    await callWithFailurePolicy(hook, request, logger, () =>
      sendAdmissionReview(hook.webhook, question, webhooks),
    );
  };
  // Waits for all webhooks, because each may add warnings.
  const results = await Promise.allSettled(hooks.map(judge));
  const refusal = results.find((result) => result.status === "rejected");
  if (refusal) throw refusal.reason;
}

/** Resolves with undefined if the webhook fails and its failure policy is Ignore. */
async function callWithFailurePolicy(
  { webhook }: PreparedWebhook,
  { context }: AdmissionRequest,
  logger: Logger,
  ask: () => Promise<unknown>,
): Promise<unknown> {
  try {
    return await ask();
  } catch (error) {
    if (!(error instanceof WebhookFailure)) throw error;
    if (webhook.failurePolicy !== "Ignore") throw internalError(error.message);
    logger.warn("a webhook that may fail has failed", {
      webhook: webhook.name,
      error: error.message,
    });
    context.notes?.annotate("failed-open.webhook.admission.k8s.io", webhook.name);
    return undefined;
  }
}
