/**
 * Public types for the undo of all changes since a time. They avoid Node.js' types, which a program
 * may not have installed.
 */
import type { KubeObject, Resource } from "@sagong/api";
import type { FieldChange } from "@sagong/api/patch";

export interface UndoSinceOptions {
  /** An age such as `10m`, a time, or the revision before the first change. */
  readonly since: string;
  /** Undoes only the changes of this user. Default: those of all people and programs. */
  readonly by?: string | undefined;
  /** Default: the whole cluster. */
  readonly namespace?: string | undefined;
  /** Objects to leave as they are, as `TYPE/NAME`, or as `NAMESPACE/TYPE/NAME` for one namespace. */
  readonly except?: readonly string[] | undefined;
  /** Whether to overwrite what others have changed since. */
  readonly force?: boolean | undefined;
  /** Whether to also do what can destroy data, such as removing a new claim. */
  readonly deleteData?: boolean | undefined;
}

export interface UndoSubject {
  /** For example `deployment.apps/web`. */
  readonly about: string;
  readonly namespace?: string | undefined;
}

/** One write of an undo. `object` and `current` contain the values of secrets. */
export interface UndoStep extends UndoSubject {
  readonly action: "revert" | "create" | "delete";
  readonly resource: Resource;
  /** The object to write, or to delete. */
  readonly object: KubeObject;
  /** The object on which the plan is based. Undefined for `create`. */
  readonly current?: KubeObject | undefined;
  readonly changes: readonly FieldChange[];
  readonly notes: readonly string[];
  /** The data that this step destroys. */
  readonly loss?: string | undefined;
}

export interface UndoRemark extends UndoSubject {
  readonly text: string;
}

export interface UndoSincePlan {
  /** Number of the changes to undo. */
  readonly count: number;
  /** Users who made these changes. */
  readonly users: readonly string[];
  /** The writes, in their order. With conflicts, they are those of a forced undo. */
  readonly steps: readonly UndoStep[];
  /** Later changes of others that the undo would overwrite. */
  readonly conflicts: readonly UndoRemark[];
  /** Whether conflicts forbid the undo. */
  readonly isRefused: boolean;
  /** Objects that stay as they are, because their undo could destroy data. */
  readonly spared: readonly UndoRemark[];
  /** Whether objects stay changed that `except` does not name: spared ones, or deleted ones that cannot come back. */
  readonly isPartial: boolean;
  /** Sentences about everything else that is not undone. */
  readonly notes: readonly string[];
}
