/** The rows of a table, as the server sends them. */
import { type ReadonlySignal, useSignal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";
import type { TableQuery, TableRow, TableUpdate } from "../protocol/table.ts";
import { applyRowChanges } from "../table/visible-rows.ts";
import { past } from "./past.ts";
import { type SubscriptionHandle, openSubscription } from "./stream.ts";

export interface TableContent extends Omit<TableUpdate, "rows"> {
  readonly rows: readonly TableRow[];
}

export interface LiveTable {
  /** Undefined until the first answer. */
  readonly content: ReadonlySignal<TableContent | undefined>;
  /** Reason why the table cannot be shown. */
  readonly failure: ReadonlySignal<string | undefined>;
}

export function useTable(query: TableQuery): LiveTable {
  const content = useSignal<TableContent | undefined>(undefined);
  const failure = useSignal<string | undefined>(undefined);
  const part = useRef<SubscriptionHandle | undefined>(undefined);
  const at = past.value?.revision;
  const { type, namespace, search, sort, isTroubleOnly, first, count } = query;
  useEffect(() => {
    content.value = undefined;
    failure.value = undefined;
    part.current = openSubscription(
      (id) => ({ kind: "table", id, at, query }),
      (update) => {
        if (update.kind === "failed") failure.value = update.message;
        if (update.kind !== "table") return;
        const rows = applyRowChanges(content.value?.rows ?? [], update.update.rows);
        content.value = { ...update.update, rows };
      },
    );
    return () => part.current?.close();
  }, [type, namespace]);
  useEffect(() => {
    part.current?.change((id) => ({ kind: "table", id, at, query }));
  }, [search, sort?.column, sort?.isDescending, isTroubleOnly, first, count]);
  return { content, failure };
}
