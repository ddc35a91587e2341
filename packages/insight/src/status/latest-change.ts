/** A change in one line. Pure. */
import { SERVICE_REVISION, TEMPLATE_DIGEST } from "@sagong/addons/annotations";
import type { Resource } from "@sagong/api";
import { fieldChangeText } from "@sagong/api/patch";
import type { AnswerSubject, ChangeSource } from "../why/answer.ts";
import type { PastChange } from "../why/questions.ts";

export interface LatestChange {
  readonly subject: AnswerSubject;
  readonly kind: string;
  /** Undefined for Sagong's history. Otherwise `revision` is 0, and `user` is a program. */
  readonly source?: ChangeSource | undefined;
  readonly revision: number;
  readonly time: string | undefined;
  readonly user: string | undefined;
  readonly what: PastChange["what"];
  /** The release with its workloads, the first changed field, or else the same as `what`. */
  readonly text: string;
}

export interface ChangesQuery {
  readonly namespace: string | undefined;
  /** Default: all objects. */
  readonly object?: { readonly resource: Resource; readonly name: string } | undefined;
  readonly limit: number;
  /** Receives what could not be read, such as `the replicasets of shop: forbidden`. */
  readonly onUnchecked?: (phrase: string) => void;
}

const MAX_TEXT_LENGTH = 48;
/** Annotations that a release changes together with any other field of its pods. */
const DIGESTS = [SERVICE_REVISION, TEMPLATE_DIGEST];

export function changeText({ what, fields }: Pick<PastChange, "what" | "fields">): string {
  const telling = fields.filter(({ field }) => !DIGESTS.some((name) => field.includes(name)));
  const [first, ...others] = what === "changed" ? telling : [];
  const more = others.length > 0 ? ` and ${others.length} more` : "";
  return first ? `${fieldChangeText(first, MAX_TEXT_LENGTH)}${more}` : what;
}
