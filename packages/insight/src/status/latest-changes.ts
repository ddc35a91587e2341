/** The latest changes by people and programs, each in one line. */
import { isApiError, qualifiedResource } from "@sagong/api";
import {
  KEPT_IMAGES,
  RELEASE_MANAGER,
  RELEASED_BY,
  SERVICE_REVISION,
  TEMPLATE_DIGEST,
} from "@sagong/api/extensions";
import { fieldChangeText } from "@sagong/api/patch";
import { groupBy } from "@sagong/base";
import {
  ObjectError,
  type ObjectSession,
  type RecentChange,
  readRecentChanges,
} from "@sagong/client/objects";
import type { AnswerSubject } from "../why/answer.js";
import { type ProjectRelease, readReleases } from "./releases.js";

export interface LatestChange {
  readonly subject: AnswerSubject;
  readonly kind: string;
  readonly revision: number;
  readonly time: string | undefined;
  readonly user: string | undefined;
  readonly what: RecentChange["what"];
  /** The release with its workloads, the first changed field, or else the same as `what`. */
  readonly text: string;
}

const MAX_TEXT_LENGTH = 48;
/** Number of changes that are read if there are releases, each of which has several. */
const RELEASE_CHANGES_MAX = 100;
const KEPT_IMAGES_FIELD = `metadata.annotations.${KEPT_IMAGES}`;
const WORKLOADS = ["Deployment", "StatefulSet", "DaemonSet", "CronJob"];
/** Annotations that a release changes together with any other field of its pods. */
const DIGESTS = [SERVICE_REVISION, TEMPLATE_DIGEST];

/** Latest first. Undefined if the server keeps no history, or if the user may not read it. */
export async function readLatestChanges(
  session: ObjectSession,
  query: { readonly namespace: string | undefined; readonly limit: number },
): Promise<readonly LatestChange[] | undefined> {
  try {
    const releases = await readReleases(session, query.namespace);
    const limit = releases.length > 0 ? RELEASE_CHANGES_MAX : query.limit;
    const { changes } = await readRecentChanges(session.calls, { ...query, limit });
    const shown = changes.filter((one) => !onlyKeepsImages(one));
    const groups = groupBy(shown, (one) => releaseOf(one, releases) ?? one);
    return [...groups]
      .slice(0, query.limit)
      .flatMap(([key, group]) => ("number" in key ? summarizeRelease(key, group) : summarize(key)));
  } catch (error) {
    if (error instanceof ObjectError || isApiError(error, "Forbidden", "NotFound"))
      return undefined;
    throw error;
  }
}

/** A release lists its images in the namespace before it begins. */
function onlyKeepsImages({ what, fields }: RecentChange): boolean {
  return what === "changed" && fields.length === 1 && fields[0]?.field === KEPT_IMAGES_FIELD;
}

/** The release that was under way when one of its project's objects changed. */
function releaseOf(
  { object, before, manager, revision, time = "" }: RecentChange,
  releases: readonly ProjectRelease[],
): ProjectRelease | undefined {
  const project = (object ?? before)?.metadata.labels?.[RELEASED_BY];
  return releases.findLast((one) => {
    if (one.namespace !== project || time < one.createdAt) return false;
    if (one.state === "pending" || one.state === "reverting") return manager === RELEASE_MANAGER;
    // A deletion has no manager.
    return revision < one.revision && (manager ?? RELEASE_MANAGER) === RELEASE_MANAGER;
  });
}

function summarizeRelease(
  { number, state, author }: ProjectRelease,
  changes: readonly RecentChange[],
): readonly LatestChange[] {
  const workloads = changes.filter(({ resource }) => WORKLOADS.includes(resource.kind));
  const named = workloads.length > 0 ? workloads : changes;
  const names = [...new Set(named.map(({ name }) => name))].toSorted().join(", ");
  const text = `release ${number}${state === "succeeded" ? "" : ` (${state})`}: ${names}`;
  return named.slice(0, 1).map((latest) => ({ ...summarize(latest), user: author, text }));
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
