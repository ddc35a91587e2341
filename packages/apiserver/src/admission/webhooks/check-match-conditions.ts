import type { KindDefinition } from "@sagong/api/kinds";
import { errorText } from "@sagong/base";
import type { AdmissionReader } from "../admission.js";
import { admissionForbidden } from "../admission-forbidden.js";
import type { MatchConditions } from "../expressions/match-conditions.js";
import type { VersionedAttributes } from "../matching/versioned-attributes.js";
import type { Webhook } from "./webhook-list.js";

const COMPILED = new WeakMap<Webhook, MatchConditions>();

/**
 * Whether the webhook's match conditions are met. Rejects with `ApiError` Forbidden if an
 * expression fails, unless the failure policy is Ignore.
 */
export async function checkMatchConditions(
  webhook: Webhook,
  { attributes, view }: { readonly attributes: VersionedAttributes; readonly view: KindDefinition },
  { authorizer }: AdmissionReader,
): Promise<boolean> {
  const { matchConditions = [], failurePolicy } = webhook;
  if (matchConditions.length === 0) return true;
  // Loaded on demand, because CEL is a large module and few webhooks have conditions.
  const cel = await import("../expressions/webhook-conditions.js");
  const conditions = COMPILED.get(webhook) ?? cel.webhookConditions(matchConditions);
  COMPILED.set(webhook, conditions);
  const access = new cel.AccessDecisionCache(authorizer);
  try {
    const inputs = cel.inputsOf({ attributes, view, access });
    return await access.of(() => conditions.areMet(inputs));
  } catch (error) {
    if (failurePolicy === "Ignore") return false;
    throw admissionForbidden(attributes.request, errorText(error));
  }
}
