/** The latest changes by people and programs, each in one line. */
import { isApiError, qualifiedResource } from "@sagong/api";
import { SERVICE_REVISION, TEMPLATE_DIGEST } from "@sagong/api/extensions";
import { fieldChangeText } from "@sagong/api/patch";
import {
  ObjectError,
  type ObjectSession,
  type RecentChange,
  readRecentChanges,
} from "@sagong/client/objects";
import type { AnswerSubject } from "../why/answer.js";

export interface LatestChange {
  readonly subject: AnswerSubject;
  readonly kind: string;
  readonly revision: number;
  readonly time: string | undefined;
  readonly user: string | undefined;
  readonly what: RecentChange["what"];
  /** The first changed field, or else the same as `what`. */
  readonly text: string;
}

const MAX_TEXT_LENGTH = 48;
/** Annotations that a release changes together with any other field of its pods. */
const DIGESTS = [SERVICE_REVISION, TEMPLATE_DIGEST];

/** Latest first. Undefined if the server keeps no history, or if the user may not read it. */
export async function readLatestChanges(
  { calls }: ObjectSession,
  query: { readonly namespace: string | undefined; readonly limit: number },
): Promise<readonly LatestChange[] | undefined> {
  try {
    return (await readRecentChanges(calls, query)).changes.map(summarize);
  } catch (error) {
    if (error instanceof ObjectError || isApiError(error, "Forbidden", "NotFound"))
      return undefined;
    throw error;
  }
}

function summarize(change: RecentChange): LatestChange {
  const { resource, namespace, name, revision, time, user, what, fields } = change;
  const telling = fields.filter(({ field }) => !DIGESTS.some((name) => field.includes(name)));
  const [first, ...others] = what === "changed" ? telling : [];
  const more = others.length > 0 ? ` and ${others.length} more` : "";
  const text = first ? `${fieldChangeText(first, MAX_TEXT_LENGTH)}${more}` : what;
  const subject = { type: qualifiedResource(resource), namespace, name };
  return { subject, kind: resource.kind, revision, time, user, what, text };
}
