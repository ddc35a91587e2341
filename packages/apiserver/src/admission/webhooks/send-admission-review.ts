/** Sends one admission request to a webhook. */
import { randomUUID } from "node:crypto";
import { badRequest } from "@sagong/api";
import type { KindDefinition } from "@sagong/api/kinds";
import { errorText } from "@sagong/base";
import type { WebhookClient } from "../../webhook/webhook-client.ts";
import type { VersionedAttributes } from "../matching/versioned-attributes.ts";
import {
  decodePatch,
  webhookRefusal,
  REVIEW_GROUP,
  type AdmissionResponse,
  parseAdmissionResponse,
} from "./admission-response.ts";
import type { Webhook } from "./webhook-list.ts";

/** The webhook could not be reached, or its response was invalid. The failure policy decides what happens. */
export class WebhookFailure extends Error {
  override readonly name: string = "WebhookFailure";
}

export interface ReviewRequest {
  readonly attributes: VersionedAttributes;
  /** Version of the object that the webhook expects. */
  readonly view: KindDefinition;
  readonly mayPatch: boolean;
}

const VERSIONS: readonly string[] = ["v1", "v1beta1"];
/** Side effect classes of webhooks that may be called in a dry run. */
const WITHOUT_EFFECTS: readonly string[] = ["None", "NoneOnDryRun"];
const DEFAULT_TIMEOUT_SECONDS = 10;

/**
 * Resolves with the requested patch, if any. Rejects with `Verdict` if the webhook refuses the
 * write, and with `WebhookFailure` if the call fails.
 */
export async function sendAdmissionReview(
  webhook: Webhook,
  { attributes, view, mayPatch }: ReviewRequest,
  client: WebhookClient,
): Promise<unknown> {
  const { name, timeoutSeconds = DEFAULT_TIMEOUT_SECONDS } = webhook;
  const { dryRun, notes } = attributes.request.context;
  if (dryRun && !WITHOUT_EFFECTS.includes(webhook.sideEffects))
    throw badRequest(`admission webhook ${JSON.stringify(name)} does not support dry run`);
  const version = webhook.admissionReviewVersions.find((one) => VERSIONS.includes(one)) ?? "v1";
  const uid = randomUUID();
  const request = {
    uid,
    ...attributes.requestFieldsAs(view),
    object: attributes.objectAs(view) ?? null,
    oldObject: attributes.oldObjectAs(view) ?? null,
  };
  const question = {
    client: webhook.clientConfig,
    body: { kind: "AdmissionReview", apiVersion: `${REVIEW_GROUP}/${version}`, request },
    timeoutMs: timeoutSeconds * 1_000,
  };
  const failure = (what: string, error: unknown): WebhookFailure =>
    new WebhookFailure(
      `failed calling webhook ${JSON.stringify(name)}: ${what}: ${errorText(error)}`,
    );
  const said = await client.ask(question).catch((error: unknown) => {
    throw failure("failed to call webhook", error);
  });
  let answer: AdmissionResponse;
  try {
    answer = parseAdmissionResponse(said, { uid, version, mayPatch });
  } catch (error) {
    throw failure("received invalid webhook response", error);
  }
  for (const text of answer.warnings) notes?.warn(text);
  for (const [key, value] of answer.annotations) notes?.annotate(`${name}/${key}`, value);
  if (!answer.isAllowed) throw webhookRefusal(name, answer);
  return answer.patch === "" ? undefined : decodePatch(answer.patch);
}
