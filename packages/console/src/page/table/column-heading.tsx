import { ArrowDown, ArrowUp } from "lucide-preact";
import type { JSX } from "preact";
import type { TableSort } from "../../protocol/table.ts";
import { Icon } from "../ui/icon.tsx";

export interface Sorting {
  readonly sort: TableSort | undefined;
  readonly onSort: (sort: TableSort | undefined) => void;
}

/** A column heading. Clicks cycle through ascending, descending and unsorted. */
export function ColumnHeading({
  name,
  sort,
  onSort,
}: Sorting & { readonly name: string }): JSX.Element {
  const own = sort?.column === name ? sort : undefined;
  const order = own && (own.isDescending ? "descending" : "ascending");
  const next = own?.isDescending ? undefined : { column: name, isDescending: own !== undefined };
  return (
    <th scope="col" aria-sort={order ?? "none"}>
      <button type="button" onClick={() => onSort(next)}>
        {name}
        {own && <Icon of={own.isDescending ? ArrowDown : ArrowUp} size={12} />}
      </button>
    </th>
  );
}
