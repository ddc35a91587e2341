import type { KindDefinition } from "@sagong/api/kinds";
import { errorText } from "@sagong/base";
import type { AdmissionReader } from "../admission.ts";
import { admissionForbidden } from "../admission-forbidden.ts";
import type { MatchConditions } from "../expressions/match-conditions.ts";
import type { VersionedAttributes } from "../matching/versioned-attributes.ts";
import type { Webhook } from "./webhook-list.ts";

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
  const cel = await import("../expressions/webhook-conditions.ts");
  const conditions = COMPILED.getOrInsertComputed(webhook, () =>
    cel.webhookConditions(matchConditions),
  );
  const access = new cel.AccessDecisionCache(authorizer);
  try {
    const inputs = cel.inputsOf({ attributes, view, access });
    return await access.of(() => conditions.areMet(inputs));
  } catch (error) {
    if (failurePolicy === "Ignore") return false;
    throw admissionForbidden(attributes.request, errorText(error));
  }
}
