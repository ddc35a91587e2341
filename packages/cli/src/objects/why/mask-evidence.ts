/** Hides a project's secrets in quoted logs. Names stay readable, even if a secret equals one. */
import { isApiError, SECRETS } from "@sagong/api";
import { RELEASED_BY } from "@sagong/api/extensions";
import type { Secret } from "@sagong/api/gen/core-v1";
import type { Session } from "@sagong/client/session";
import { createSecretMask } from "@sagong/insight/text";
import type { Answer } from "@sagong/insight/why";

export type Mask = (line: string) => string;

/** Undefined if the user may not read the project's Secrets. */
export async function readProjectMask({ calls, namespace }: Session): Promise<Mask | undefined> {
  try {
    const { items } = await calls.list(SECRETS, { namespace, labelSelector: RELEASED_BY });
    const values = items.flatMap(({ data = {} }: Secret) => Object.values(data));
    return createSecretMask(values.map((value) => Buffer.from(value, "base64").toString("utf8")));
  } catch (error) {
    if (isApiError(error, "Forbidden")) return undefined;
    throw error;
  }
}

export function maskEvidence(answer: Answer, mask: Mask | undefined): Answer {
  if (!mask) return answer;
  const { evidence, causes } = answer;
  return {
    ...answer,
    ...(evidence && { evidence: evidence.map((line) => mask(line)) }),
    ...(causes && { causes: causes.map((one) => maskEvidence(one, mask)) }),
  };
}
