/** Explains a reference to an object that is missing, deleted, or lacks a key. Pure. */
import {
  CONFIG_MAPS,
  type ObjectKey,
  PERSISTENT_VOLUME_CLAIMS,
  qualifiedResource,
  type Resource,
  ROOT_CA_NAME,
  SECRETS,
  SERVICE_ACCOUNTS,
  SERVICES,
} from "@sagong/api";
import type { ConfigMap, Service } from "@sagong/api/gen/core-v1";
import { quoteIfNeeded } from "@sagong/base";
import type { ObjectReference } from "../references/object-reference.ts";
import { type Answer, problemAnswer } from "./answer.ts";
import type { Facts } from "./facts.ts";
import type { PastChange } from "./questions.ts";
import { agoText } from "./moment-text.ts";
import { nameHints } from "./name-hints.ts";
import { lostServiceHelp } from "./services/lost-service-help.ts";

export interface Referrer {
  readonly about: string;
  /** The words before the named object. Default: `needs`. */
  readonly verb?: string;
}

/** Each missing object is reported once, and deleted ones first. Optional references are ignored. */
export function explainBrokenReferences(
  facts: Facts,
  referrer: Referrer,
  references: readonly ObjectReference[],
): readonly Answer[] {
  const answers = references
    .filter((one) => !one.isOptional && !isAlwaysCreated(one))
    .flatMap((one) => explainReference(facts, referrer, one));
  return answers
    .filter(({ text }, i) => answers.findIndex((one) => one.text === text) === i)
    .toSorted((a, b) => Number(b.change !== undefined) - Number(a.change !== undefined));
}

/** Whether a controller creates the object in every namespace. */
function isAlwaysCreated({ resource, name }: ObjectReference): boolean {
  return (
    (resource === CONFIG_MAPS && name === ROOT_CA_NAME) ||
    (resource === SERVICE_ACCOUNTS && name === "default")
  );
}

function explainReference(
  facts: Facts,
  referrer: Referrer,
  reference: ObjectReference,
): readonly Answer[] {
  const { resource, namespace, name, keys = [], field } = reference;
  const found = facts.find(resource, { namespace, name });
  if (found === undefined) return [];
  if (found === "absent") return [explainAbsence(facts, referrer, reference)];
  const { data, binaryData } = found as ConfigMap; // Only config maps and secrets are asked for keys.
  const target = targetText(reference);
  return keys
    .filter((key) => data?.[key] === undefined && binaryData?.[key] === undefined)
    .map((key) => {
      const known = Object.keys({ ...data, ...binaryData });
      const has = known.length === 0 ? "none" : `only ${known.join(", ")}`;
      const text = `${referrer.verb ?? "needs"} the key ${key} of ${target}, which has ${has}`;
      const help = [`add ${key} to ${target}, or name a key that it has`];
      const causeKey = `${namespace} ${target} ${key}`;
      return problemAnswer(referrer.about, text, { field, help, causeKey });
    });
}

/** Explains a reference to an object that does not exist. */
export function explainAbsence(
  facts: Facts,
  { about, verb = "needs" }: Referrer,
  reference: ObjectReference,
  createHelp: string = createObjectHelp(reference),
): Answer {
  const { resource, namespace, name, field } = reference;
  const start = `${verb} ${targetText(reference)}, which`;
  const deletion = findDeletion(facts, resource, { namespace, name });
  if (deletion) {
    const { text, ...undo } = deletion;
    return problemAnswer(about, `${start} ${text}`, { field, ...undo });
  }
  return problemAnswer(about, `${start} does not exist${namespace ? ` in ${namespace}` : ""}`, {
    missing: targetText(reference),
    field,
    help: [...nameHints(facts, resource, { namespace, name }), createHelp],
    causeKey: `${namespace} ${targetText(reference)}`,
  });
}

/** Says who deleted a missing object, and how to get it back. Undefined without such a change. */
export function findDeletion(
  facts: Facts,
  resource: Resource,
  key: ObjectKey,
): Pick<Answer, "change" | "help" | "text"> | undefined {
  const end = facts.changes(resource, key).at(-1);
  if (end?.what !== "deleted") return undefined;
  const { author, ms } = findDeletionRequest(facts, resource, key) ?? end;
  const target = `${resource.kind.toLowerCase()}/${quoteIfNeeded(key.name)}`;
  const text = `${author} deleted ${agoText(facts.nowMs - ms)}`;
  const undo = `sagong undo ${target}${key.namespace ? ` -n ${key.namespace}` : ""}`;
  const service = resource === SERVICES ? (end.before as Service | undefined) : undefined; // The history is that of a service.
  const help = service && lostServiceHelp(facts, service, undo);
  if (help) return { text, help };
  return {
    text,
    help: [undo],
    change: { type: qualifiedResource(resource), ...key, revision: end.revision, atMs: end.ms },
  };
}

/**
 * The change that began the last deletion of an object. If the object had finalizers, a controller
 * made the change that removed it.
 */
export function findDeletionRequest(
  facts: Facts,
  resource: Resource,
  key: ObjectKey,
): PastChange | undefined {
  const changes = facts.changes(resource, key);
  const at = changes.findLastIndex(({ what }) => what === "deleted");
  const marked = changes.findLastIndex(({ fields }) =>
    fields.some(({ field }) => field === "metadata.deletionTimestamp"),
  );
  const isSameObject = !changes.slice(marked + 1, at).some(({ what }) => what === "created");
  return changes[marked >= 0 && (marked > at || isSameObject) ? marked : at];
}

function targetText({ resource, name }: Pick<ObjectReference, "resource" | "name">): string {
  return `${resource.kind.toLowerCase()}/${name}`;
}

function createObjectHelp(reference: ObjectReference): string {
  const { resource, namespace, name, keys = [] } = reference;
  if (resource === SERVICE_ACCOUNTS)
    return `kubectl create serviceaccount ${quoteIfNeeded(name)} -n ${namespace}`;
  if (resource !== CONFIG_MAPS && resource !== SECRETS)
    return `create ${targetText(reference)}${namespace ? ` in ${namespace}` : ""}`;
  const literals =
    keys.map((key) => ` --from-literal=${quoteIfNeeded(key)}=…`).join("") || " --from-file=…";
  const type = resource === SECRETS ? "secret generic" : "configmap";
  return `kubectl create ${type} ${quoteIfNeeded(name)} -n ${namespace}${literals}`;
}

/** Whether a reference names a source of a pod's variables or volumes. */
export function isDataReference({ resource, field }: ObjectReference): boolean {
  const isData =
    resource === CONFIG_MAPS || resource === SECRETS || resource === PERSISTENT_VOLUME_CLAIMS;
  return isData && !field.includes(".imagePullSecrets[");
}
