/** Finds what one object would be without some of its changes. Pure. */
import type { KubeObject } from "@sagong/api";
import { changedFields, fieldChangeText } from "@sagong/api/patch";
import { escapeLine } from "@sagong/base";
import type { RecentChange } from "../object-history-types.ts";
import { restoreFields } from "./restore-fields.ts";
import { revertFields } from "./revert-fields.ts";

export interface ChangesOfObject {
  /** Undefined if the object does not exist. */
  readonly now: KubeObject | undefined;
  /** The changes to undo, latest first. */
  readonly undone: readonly RecentChange[];
  /** The changes of other users, latest first. */
  readonly others: readonly RecentChange[];
}

export interface RevertedObject {
  /** Undefined if the object would not exist. Conflicts are decided in favour of the undo. */
  readonly wanted: KubeObject | undefined;
  readonly conflicts: readonly string[];
  readonly notes: readonly string[];
}

export function revertChanges(changes: ChangesOfObject): RevertedObject {
  const forced = revertEach(changes, true);
  const [kept, { wanted }] = [revertEach(changes, false).wanted, forced];
  // The two results differ exactly in the fields that others have changed again.
  const fields = kept && wanted ? changedFields(kept, restoreFields(kept, wanted)) : [];
  const clashes = new Set(fields.flatMap(({ field }) => laterChangesOf(field, changes.others)));
  return { ...forced, conflicts: [...forced.conflicts, ...clashes] };
}

function revertEach({ now, undone, others }: ChangesOfObject, overwrites: boolean): RevertedObject {
  let wanted = now;
  const conflicts = new Set<string>();
  const notes = new Set<string>();
  for (const { before, object: after, revision } of undone) {
    const later = others.filter((other) => other.revision > revision);
    if (!after) {
      if (wanted && before && !isSameInAllButIdentity(wanted, before))
        conflicts.add(`${authorOf(later, "created")} created it again`);
      wanted = before;
    } else if (!wanted || wanted.metadata.uid !== after.metadata.uid) {
      if (before) notes.add(`${authorOf(later, "deleted")} deleted it later, which is not undone`);
    } else if (before) {
      // The result has the fields of three versions of the same object.
      wanted = revertFields(wanted, { before, after, overwrites }) as KubeObject;
    } else {
      if (later.length > 0) conflicts.add(`${authorOf(later)} changed it after its creation`);
      wanted = undefined;
    }
  }
  return { wanted, conflicts: [...conflicts], notes: [...notes] };
}

/** Another namespace of the same name may belong to other users, so it is never the same. */
function isSameInAllButIdentity(a: KubeObject, b: KubeObject): boolean {
  return a.kind !== "Namespace" && changedFields(a, restoreFields(a, b)).length === 0;
}

/** Quotes the latest change of a field. The list of changes lacks those of controllers. */
function laterChangesOf(field: string, others: readonly RecentChange[]): readonly string[] {
  for (const change of others) {
    const texts = change.fields
      .filter((one) => overlaps(one.field, field))
      .map((one) => `${authorOf([change])} changed this later: ${fieldChangeText(one)}`);
    if (texts.length > 0) return texts;
  }
  return [`a controller changed this later: ${escapeLine(field)}`];
}

/** The user of the latest change of this sort. */
function authorOf(changes: readonly RecentChange[], of?: RecentChange["what"]): string {
  const found = changes.find(({ what }) => of === undefined || what === of);
  return found ? (found.user ?? "an unknown user") : "a controller";
}

function overlaps(a: string, b: string): boolean {
  const [short, long] = a.length < b.length ? [a, b] : [b, a];
  return long.startsWith(short) && /^(?:$|[.[])/.test(long.slice(short.length));
}
