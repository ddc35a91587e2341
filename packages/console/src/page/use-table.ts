/** The rows of a table, as the server sends them. */
import { useRef } from "preact/hooks";
import type { TableQuery, TableRow, TableUpdate } from "../protocol/table.ts";
import { applyRowChanges } from "../table/visible-rows.ts";
import { type Data, useData } from "./use-data.ts";

export interface TableContent extends Omit<TableUpdate, "rows"> {
  readonly rows: readonly TableRow[];
}

export function useTable(query: TableQuery): Data<TableContent> {
  const received = useRef<readonly TableRow[]>([]);
  const key = JSON.stringify([query.type, query.namespace]);
  const data = useData<"table", TableContent>({
    kind: "table",
    key,
    request: () => query,
    message: query,
    take: (update, known) => {
      received.current = applyRowChanges(received.current, update.rows);
      // After an interruption, the old rows stay until all new ones are there.
      const isEarly = update.isLoading && (known?.isLoading === false || update.total === 0);
      return isEarly ? undefined : { ...update, rows: received.current };
    },
  });
  return data.key === key ? data : {};
}
