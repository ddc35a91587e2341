/** Decides which changed objects the undo of an incident must leave as they are. Pure. */
import type { KubeObject, Resource } from "@sagong/api";
import { RELEASE, releasePartOf } from "@sagong/api/extensions";
import { formatObjectName } from "../discovery.ts";
import { ObjectError } from "../object-error.ts";
import { endedNote, hasEnded } from "./deleted-contents.ts";

interface ObjectVersions {
  readonly resource: Resource;
  /** Undefined if the object does not exist. */
  readonly now: KubeObject | undefined;
  /** Undefined if the object would not exist after the undo. */
  readonly wanted: KubeObject | undefined;
}

/** Helm refuses to upgrade a release whose latest record has such a status. */
const HELM_AT_WORK = /^(?:pending-|uninstalling$)/;

/** Sentences for the user if the object stays as it is, possibly none. Undefined if it is undone. */
export function findReasonsToLeave(versions: ObjectVersions): readonly string[] | undefined {
  const { resource, now, wanted } = versions;
  // The controller of an object creates, deletes and replaces it.
  if (now?.metadata.uid !== wanted?.metadata.uid && isControlled(now ?? wanted)) return [];
  if (now) return findReasonsOfRelease(resource, now, wanted);
  const former = wanted && { resource, object: wanted };
  return former && hasEnded(former) ? [endedNote(former)] : undefined;
}

/** Throws `ObjectError` if the undo would take back only the end of a Helm command. */
export function checkHelmRecord({ resource, now, wanted }: ObjectVersions): void {
  if (!wanted || releasePartOf(resource.kind, wanted) !== "helm-record") return;
  const { name = "", labels: { status = "" } = {} } = wanted.metadata;
  if (!HELM_AT_WORK.test(status) || status === now?.metadata.labels?.["status"]) return;
  throw new ObjectError(
    `nothing was changed: Helm was at work at that time, and ${formatObjectName(resource, name)} would be ${status} again: choose an earlier time, or use "helm rollback"`,
  );
}

function isControlled(object: KubeObject | undefined): boolean {
  return object?.metadata.ownerReferences?.some(({ controller }) => controller) ?? false;
}

/**
 * The records of releases stay, so that no number is used twice. A numbered copy stays, because
 * pods and later releases may use it. The next release removes what is left over.
 */
function findReasonsOfRelease(
  { kind }: Resource,
  now: KubeObject,
  wanted: KubeObject | undefined,
): readonly string[] | undefined {
  const part = releasePartOf(kind, now);
  if (part === "record") {
    const number = now.metadata.labels?.[RELEASE];
    return [
      `release ${number} stays on record, and its migrations are not taken back: to record the way back, use "sagong rollback" instead`,
    ];
  }
  return part === "migration" || (part === "copy" && !wanted) ? [] : undefined;
}
