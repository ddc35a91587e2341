/** The changes of an object as rows of a table. Pure. */
import { fieldChangeText } from "@sagong/api/patch";
import { authorText, type ToldChange } from "@sagong/client/objects";
import { formatTable } from "../output/align-tabs.js";

export interface ChangesView {
  readonly hasStatus: boolean;
}

/** Maximum number of listed fields per change. The others are only counted. */
const MAX_FIELDS = 8;

/** The table; empty without changes. */
export function changesText(changes: readonly ToldChange[], view: ChangesView): string {
  if (changes.length === 0) return "";
  const rows = changes.flatMap((change) => {
    const [first = "", ...more] = changeLines(change, view);
    const when = change.time ?? "<unknown>";
    return [
      [`${change.revision}`, when, authorText(change), first],
      ...more.map((line) => ["", "", "", line]),
    ];
  });
  return formatTable([["REVISION", "TIME", "BY", "CHANGE"], ...rows]);
}

function changeLines(
  { what, fields, status }: ToldChange,
  { hasStatus }: ChangesView,
): readonly string[] {
  if (what !== "changed") return [what];
  const all = [...fields, ...(hasStatus ? status : [])];
  if (all.length === 0) return ["only timestamps"];
  const lines = all.slice(0, MAX_FIELDS).map((change) => fieldChangeText(change));
  return all.length > MAX_FIELDS ? [...lines, `and ${all.length - MAX_FIELDS} more`] : lines;
}
