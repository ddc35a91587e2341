/** Finds the latest changes of one object, or of all objects on a server that stores no history. Pure. */
import {
  CONFIG_MAPS,
  CRON_JOBS,
  DAEMON_SETS,
  DEPLOYMENTS,
  HTTP_ROUTES,
  INGRESSES,
  NETWORK_POLICIES,
  type ObjectKey,
  type Resource,
  ROOT_CA_NAME,
  SECRETS,
  SERVICES,
  STATEFUL_SETS,
  type Stored,
} from "@sagong/api";
import { formatList } from "../why/answer.ts";
import { fieldOwnersOf } from "../why/changes/field-writes.ts";
import { helmRevisionsOf } from "../why/changes/helm-revisions.ts";
import { traceChanges, UNKNOWN_AUTHOR } from "../why/changes/traced-changes.ts";
import type { Facts } from "../why/facts.ts";
import type { PastChange } from "../why/questions.ts";
import { AUTOSCALER_STATUS } from "../why/owners/node-autoscaler.ts";
import { subjectOf } from "../why/subjects.ts";
import { type ChangesQuery, changeText, type LatestChange } from "./latest-change.ts";

const RESOURCES: readonly Resource[] = [
  DEPLOYMENTS,
  STATEFUL_SETS,
  DAEMON_SETS,
  CRON_JOBS,
  SERVICES,
  INGRESSES,
  HTTP_ROUTES,
  NETWORK_POLICIES,
  CONFIG_MAPS,
];
/** Config maps that the cluster writes by itself. */
const BOOKKEEPING = [ROOT_CA_NAME, AUTOSCALER_STATUS.name];

/** Latest first. */
export function traceLatestChanges(facts: Facts, query: ChangesQuery): readonly LatestChange[] {
  return traceAll(facts, query)
    .toSorted((a, b) => Date.parse(a.time ?? "") - Date.parse(b.time ?? ""))
    .toReversed()
    .slice(0, query.limit);
}

function traceAll(facts: Facts, { namespace, object }: ChangesQuery): readonly LatestChange[] {
  if (object) {
    const { resource, name } = object;
    const key = resource.namespaced ? { namespace, name } : { name };
    if (!facts.isForeign)
      return facts
        .changes(resource, key)
        .filter(({ what, fields }) => what !== "changed" || fields.length > 0)
        .map((change) => summarize(resource, key, change));
    const found = facts.get(resource, key);
    return found ? traceObject(facts, resource, found) : [];
  }
  return facts.survey(namespace, () => [
    ...helmRevisionsOf(facts, namespace).map(({ record, release, number, status, ms }) => ({
      ...summarize(SECRETS, record.metadata, { source: "helm", ms, author: "helm", ...CREATION }),
      text: `revision ${number} of the release ${release}: ${status}`,
    })),
    ...RESOURCES.filter((resource) => facts.isServed(resource)).flatMap((resource) =>
      (facts.list(resource, namespace) ?? [])
        .filter(({ metadata }) => !BOOKKEEPING.includes(metadata.name))
        .flatMap((one) => traceObject(facts, resource, one)),
    ),
  ]);
}

const CREATION = { what: "created", revision: 0, fields: [] } as const;

function traceObject(facts: Facts, resource: Resource, object: Stored): readonly LatestChange[] {
  const ms = Date.parse(object.metadata.creationTimestamp ?? "");
  const author = fieldOwnersOf(object).find((one) => one.ms === ms)?.manager ?? UNKNOWN_AUTHOR;
  const creation: PastChange = { source: "managedFields", ms, author, ...CREATION };
  return [creation, ...traceChanges(facts, resource, object)].map((change) =>
    summarize(resource, object.metadata, change),
  );
}

function summarize(resource: Resource, key: ObjectKey, change: PastChange): LatestChange {
  const { source, revision, ms, author, what, fields } = change;
  const isWrite = source === "managedFields" && what === "changed";
  const names = fields.map(({ field }) => field);
  return {
    subject: subjectOf(resource, key),
    kind: resource.kind,
    source,
    revision,
    time: Number.isNaN(ms) ? undefined : new Date(ms).toISOString(),
    user: author === UNKNOWN_AUTHOR ? undefined : author,
    what,
    text: isWrite ? `wrote ${formatList(names, 1)}` : changeText(change),
  };
}
