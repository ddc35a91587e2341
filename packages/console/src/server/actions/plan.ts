/** The plan of an action: its writes, and the state on which they rest. */
import {
  isApiError,
  isSecret,
  type KubeObject,
  type ObjectKey,
  qualifiedResource,
  type Resource,
} from "@sagong/api";
import type { FieldChange } from "@sagong/api/patch";
import {
  formatObjectName,
  ObjectError,
  type ObjectSession,
  restoreFields,
} from "@sagong/client/objects";
import type { Outcome } from "@sagong/insight/fork";
import type { Preview, Step } from "../../protocol/actions.ts";
import type { ClusterAccess } from "../cluster-access.ts";

/** Name in the managed fields of objects, and in their history. */
export const FIELD_MANAGER = "sagong-console";

export interface Planning extends Pick<ClusterAccess, "locate"> {
  /** Turns each write into a dry run. */
  readonly session: ObjectSession;
  /** The time of the preview. It stays the same when the plan is made again. */
  readonly atMs: number;
}

export interface Plan extends Pick<Preview, "summary" | "refusal" | "conflicts" | "spared"> {
  readonly steps: readonly PlannedStep[];
  readonly notes?: readonly string[];
  readonly predict?: (() => Promise<Outcome>) | undefined;
  /** Makes all writes with preconditions of its own. Default: each step writes by itself. */
  readonly write?: (session: () => ObjectSession) => Promise<Partial<Plan> | void>;
}

export interface PlannedStep extends Omit<Step, "fields"> {
  readonly changes: readonly FieldChange[];
  /** Facts that the preview does not show, and that must stay the same. */
  readonly basis?: unknown;
  /** The only existing object that `write` can change, and only in this version. */
  readonly target?: Target;
  readonly write?: (session: ObjectSession) => Promise<Pick<Step, "waiting"> | void>;
}

export interface Target {
  readonly resource: Resource;
  readonly key: ObjectKey;
  /** Undefined for a new object. */
  readonly current?: KubeObject | undefined;
}

/** The step that creates or changes an object. */
export function stepOf(
  target: Target,
  changes: readonly FieldChange[],
  write?: (session: ObjectSession) => Promise<unknown>,
): PlannedStep {
  const { resource, key, current } = target;
  const action = current ? (changes.length > 0 ? "change" : "keep") : "create";
  // `changes` has only placeholders for the values of a secret.
  const values = isSecret(current) ? Object(current["data"]) : {};
  const hidden = changes.map(({ field }) => values[field.replace(/^data\./, "")]);
  return {
    action,
    about: formatObjectName(resource, key.name),
    namespace: key.namespace,
    place: current ? undefined : { type: qualifiedResource(resource), ...key },
    changes,
    basis: [current?.metadata.uid, hidden],
    target,
    write: async (session) => void (await write?.(session)),
  };
}

/** Asks for consent before an edit overwrites what others have done since it began. */
export function conflictsOf(
  about: string,
  deeds: readonly string[],
  force = false,
): Pick<Plan, "conflicts" | "refusal"> {
  const conflicts = deeds.map((deed) => ({ about, text: `somebody else has ${deed}` }));
  const isRefused = deeds.length > 0 && !force;
  return {
    conflicts,
    refusal: isRefused ? "Somebody else has changed it since you began to edit." : undefined,
  };
}

/** The basis of a deletion: every field is lost, so every field matters, except for the status. */
export function contentOf(object: KubeObject): unknown {
  return restoreFields({ metadata: { uid: object.metadata.uid ?? "" } }, object);
}

/** Turns the refusal of a step into its fault, so that the other steps can happen. */
export function orFault(
  subject: Pick<Step, "about" | "namespace"> & Partial<PlannedStep>,
  work: () => Promise<PlannedStep>,
): Promise<PlannedStep> {
  const step = { action: "keep", changes: [], ...subject, waiting: undefined } as const;
  return work().catch((error: unknown) => ({ ...step, fault: refusalOf(error) }));
}

/** The message of a refusal. Throws any other error. */
export function refusalOf(error: unknown): string {
  if (isApiError(error) || error instanceof ObjectError) return error.message;
  throw error;
}
