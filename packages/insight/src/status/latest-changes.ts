/** The latest changes by people and programs, each in one line. */
import { EXPIRE_IMAGES, KEPT_IMAGES, RELEASE_MANAGER } from "@sagong/addons/annotations";
import { isApiError, qualifiedResource } from "@sagong/api";
import { RELEASED_BY } from "@sagong/api/extensions";
import {
  ObjectError,
  type ObjectSession,
  type RecentChange,
  readRecentChanges,
} from "@sagong/client/objects";
import { type ProjectRelease, readReleases } from "./releases.ts";
import { Inquiry } from "../inquiry/inquiry.ts";
import { type ChangesQuery, changeText, type LatestChange } from "./latest-change.ts";
import { traceLatestChanges } from "./trace-latest-changes.ts";

/** Number of changes that are read if there are releases, each of which has several. */
const RELEASE_CHANGES_MAX = 100;
const IMAGE_FIELDS = [KEPT_IMAGES, EXPIRE_IMAGES].map((key) => `metadata.annotations.${key}`);
const WORKLOADS = ["Deployment", "StatefulSet", "DaemonSet", "CronJob"];

/**
 * Latest first. Reads Sagong's history, or the traces of changes on any other server. Undefined if
 * the user may not read the history.
 */
export async function readLatestChanges(
  session: ObjectSession,
  query: ChangesQuery,
): Promise<readonly LatestChange[] | undefined> {
  const inquiry = new Inquiry(session);
  if (query.object || (await inquiry.isForeign())) {
    const { result, unchecked } = await inquiry.gather((facts) =>
      facts.trackUnchecked(() => traceLatestChanges(facts, query)),
    );
    for (const phrase of unchecked) query.onUnchecked?.(phrase);
    return result;
  }
  try {
    const releases = await readReleases(session, query.namespace);
    const limit = releases.length > 0 ? RELEASE_CHANGES_MAX : query.limit;
    const { changes } = await readRecentChanges(session.calls, { ...query, limit });
    const shown = changes.filter((one) => !onlyKeepsImages(one));
    const groups = Map.groupBy(shown, (one) => releaseOf(one, releases) ?? one);
    return [...groups]
      .slice(0, query.limit)
      .flatMap(([key, group]) => ("number" in key ? summarizeRelease(key, group) : summarize(key)));
  } catch (error) {
    if (!(error instanceof ObjectError) && !isApiError(error, "Forbidden", "NotFound")) throw error;
    query.onUnchecked?.(`the latest changes: ${error.message}`);
    return undefined;
  }
}

/** A release lists its images in the namespace before it begins. */
function onlyKeepsImages({ what, fields }: RecentChange): boolean {
  const isOfImages = fields.every(({ field }) => IMAGE_FIELDS.includes(field));
  return what === "changed" && fields.length > 0 && isOfImages;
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
  const { resource, namespace, name, revision, time, user, what } = change;
  const subject = { type: qualifiedResource(resource), namespace, name };
  return { subject, kind: resource.kind, revision, time, user, what, text: changeText(change) };
}
