/** Follows a range of the store, also across interruptions. Each change refreshes the page. */
import { useEffect } from "preact/hooks";
import type { KeyEvent, KeyRange } from "../../protocol/store.ts";
import { refreshPage } from "../use-call.ts";
import { type Data, useData } from "../use-data.ts";

export interface KeyChanges {
  /** Latest first. */
  readonly events: readonly KeyEvent[];
  readonly count: number;
  readonly revision: number;
  readonly hasGap: boolean | undefined;
}

const MAX_EVENTS = 200;

export function useKeyChanges(range: KeyRange): Data<KeyChanges> {
  const data = useData<"keys", KeyChanges>({
    kind: "keys",
    source: "store",
    key: JSON.stringify(range),
    request: (known) => ({ range, after: known?.revision }),
    take: (update, known) => ({
      events: [...update.events.toReversed(), ...(known?.events ?? [])].slice(0, MAX_EVENTS),
      count: (known?.count ?? 0) + update.events.length + update.omitted,
      revision: update.revision,
      hasGap: update.hasGap ?? known?.hasGap,
    }),
  });
  useEffect(refreshPage, [data.output?.revision]);
  return data;
}
