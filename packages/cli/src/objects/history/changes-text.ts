/** The changes of an object as rows of a table. Pure. */
import { fieldChangeText } from "@sagong/api/patch";
import { formatTable, PLAIN, type Row, type Style } from "@sagong/base/terminal";
import { authorText, type ToldChange } from "@sagong/client/objects";

export interface ChangesView {
  readonly hasStatus: boolean;
  readonly style?: Style;
}

/** Maximum number of listed fields per change. The others are only counted. */
const MAX_FIELDS = 8;

/** The table; empty without changes. */
export function changesText(changes: readonly ToldChange[], view: ChangesView): string {
  if (changes.length === 0) return "";
  const head = ["REVISION", "TIME", "BY", "CHANGE"].map((view.style ?? PLAIN).dim);
  return formatTable([head, ...changes.flatMap((change) => changeRows(change, view))]);
}

/** A row for each changed field. `more` are cells between the author and the change. */
export function changeRows(change: ToldChange, view: ChangesView, more: Row = []): readonly Row[] {
  const { dim } = view.style ?? PLAIN;
  const when = dim(change.time ?? "<unknown>");
  const cells = [dim(`${change.revision}`), when, authorText(change), ...more];
  return changeLines(change, view).map((line, at) => [
    ...(at === 0 ? cells : cells.map(() => "")),
    line,
  ]);
}

function changeLines(
  { what, fields, status }: ToldChange,
  { hasStatus, style = PLAIN }: ChangesView,
): readonly string[] {
  if (what !== "changed") return [what === "created" ? style.good(what) : style.bad(what)];
  const all = [...fields, ...(hasStatus ? status : [])];
  if (all.length === 0) return [style.dim("only timestamps")];
  const lines = all
    .slice(0, MAX_FIELDS)
    .map((change, at) => (at < fields.length ? String : style.dim)(fieldChangeText(change)));
  return all.length > MAX_FIELDS ? [...lines, `and ${all.length - MAX_FIELDS} more`] : lines;
}
