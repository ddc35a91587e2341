/** The changes of many objects as rows of a table. Pure. */
import { formatTable, type Style } from "@sagong/base/terminal";
import { formatObjectName, type RecentChange } from "@sagong/client/objects";
import { changeRows } from "./changes-text.ts";

interface RecentChangesView {
  readonly hasNamespace: boolean;
  readonly style: Style;
}

/** The table; empty without changes. */
export function recentChangesText(
  changes: readonly RecentChange[],
  { hasNamespace, style }: RecentChangesView,
): string {
  if (changes.length === 0) return "";
  const rows = changes.flatMap((change) => {
    const object = style.strong(formatObjectName(change.resource, change.name));
    const more = hasNamespace ? [change.namespace ?? "", object] : [object];
    return changeRows(change, { hasStatus: false, style }, more);
  });
  const place = hasNamespace ? ["NAMESPACE", "OBJECT"] : ["OBJECT"];
  const head = ["REVISION", "TIME", "BY", ...place, "CHANGE"];
  return formatTable([head.map(style.dim), ...rows]);
}
