/**
 * Finds server-side apply conflicts and reports them with Kubernetes' message. A conflict is a
 * change to a field that another manager owns.
 */
import { addToGroup, compareText } from "@sagong/base";
import { ApiError } from "../api-status.ts";
import { MAX_LISTED_ERRORS } from "../limits.ts";
import { type FieldSet, intersection, pathsOf, union } from "./field-set.ts";
import type { FieldManager, ManagedEntry } from "./managers.ts";
import { type ChangesByVersion, NO_CHANGES } from "./object-api-version.ts";
import { pathText } from "./path-element.ts";

export interface FieldConflict {
  readonly manager: FieldManager;
  readonly path: readonly string[];
}

/**
 * The changed fields that other managers own. A removed field only counts if the configuration
 * unsets it with a null.
 */
export function findConflicts(
  others: readonly ManagedEntry[],
  changesIn: ChangesByVersion,
  unset: FieldSet,
): readonly FieldConflict[] {
  const byVersion = new Map<string, FieldSet>();
  return others.flatMap((entry) => {
    const { written, removed } = changesIn(entry.apiVersion) ?? NO_CHANGES;
    const changed = byVersion.getOrInsertComputed(entry.apiVersion, () =>
      union(written, intersection(unset, removed)),
    );
    const both = intersection(entry.fields, changed);
    return [...pathsOf(both)].map((path) => ({ manager: entry, path }));
  });
}

/** Throws `ApiError` Conflict if there are conflicts, unless the client forces the change. */
export function refuseConflicts(conflicts: readonly FieldConflict[], force: boolean): void {
  if (conflicts.length > 0 && !force) throw applyConflictError(conflicts);
}

function applyConflictError(conflicts: readonly FieldConflict[]): ApiError {
  const listed = conflicts.slice(0, MAX_LISTED_ERRORS);
  const rest = conflicts.length - listed.length;
  const causes = listed.map(({ manager, path }) => ({
    reason: "FieldManagerConflict",
    message: `conflict with ${managerText(manager)}`,
    field: pathText(path),
  }));
  const [first, ...others] = causes;
  const text =
    first && others.length === 0
      ? `1 conflict: ${first.message}: ${first.field}`
      : `${conflicts.length} conflicts: ${conflictsByManagerText(listed)}${rest > 0 ? `\nand ${rest} more` : ""}`;
  return new ApiError("Conflict", `Apply failed with ${text}`, { causes });
}

function conflictsByManagerText(conflicts: readonly FieldConflict[]): string {
  const fields = new Map<string, string[]>();
  for (const { manager, path } of conflicts) {
    const name = managerText(manager);
    addToGroup(fields, name, `- ${pathText(path)}`);
  }
  return [...fields]
    .toSorted(([a], [b]) => compareText(a, b))
    .flatMap(([name, paths]) => [`conflicts with ${name}:`, ...paths])
    .join("\n");
}

function managerText({ manager, operation, apiVersion, subresource }: FieldManager): string {
  const part = subresource ? ` with subresource ${JSON.stringify(subresource)}` : "";
  const version = operation === "Update" ? ` using ${apiVersion}` : "";
  return `${JSON.stringify(manager)}${part}${version}`;
}
