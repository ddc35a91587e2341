/** The rows of a timeline on a server without history, from the traces in its objects. Pure. */
import type { KubeObject } from "@sagong/api";
import { recordOrEmpty } from "@sagong/base";
import type { LatestChange } from "@sagong/insight/status";
import type { ChangeMark, HealthPeriod, TimelineRow } from "../protocol/timeline.ts";
import type { TimeView } from "./time-view.ts";

export interface WatchedObject {
  readonly type: string;
  readonly object: KubeObject;
}

/** The watched objects come first, then the other changed ones. `changes`: latest first. */
export function tracedRows(
  watched: readonly WatchedObject[],
  changes: readonly LatestChange[],
  range: TimeView,
): readonly TimelineRow[] {
  const rows = new Map<string, TimelineRow>();
  for (const { type, object } of watched) {
    const { namespace, name = "" } = object.metadata;
    const periods = currentPeriod(object, range);
    const row = { type, kind: object.kind ?? "", namespace, name, periods, marks: [] };
    rows.set(idOf(row), row);
  }
  for (const change of changes) {
    const { subject, kind } = change;
    const mark = tracedMark(change);
    const row = rows.get(idOf(subject)) ?? { ...subject, kind, periods: [], marks: [] };
    if (mark.atMs >= range.fromMs) rows.set(idOf(row), { ...row, marks: [mark, ...row.marks] });
  }
  return [...rows.values()];
}

export function tracedMark(change: LatestChange): ChangeMark {
  const { revision, time = "", user: author = "somebody", what, text } = change;
  const id = `change-${time}-${author}-${text}`;
  const fields = text === what ? [] : [text];
  return { kind: "change", id, revision, atMs: Date.parse(time), author, what, fields };
}

/** Only deployments and nodes say since when they are in their state. */
function currentPeriod(object: KubeObject, { fromMs, toMs }: TimeView): readonly HealthPeriod[] {
  const { conditions } = recordOrEmpty(recordOrEmpty(object)["status"]);
  const wanted = object.kind === "Node" ? "Ready" : "Available";
  const all = Array.isArray(conditions) ? conditions.map(recordOrEmpty) : [];
  const { status, lastTransitionTime } = all.find(({ type }) => type === wanted) ?? {};
  const sinceMs = Math.max(fromMs, Date.parse(String(lastTransitionTime)));
  if (Number.isNaN(sinceMs) || sinceMs >= toMs) return [];
  const isUp = status === "True";
  const text = `${isUp ? "" : "not "}${wanted.toLowerCase()}`;
  return [{ fromMs: sinceMs, toMs, health: isUp ? "healthy" : "failing", text }];
}

function idOf({ type, namespace = "", name }: LatestChange["subject"]): string {
  return `${type}/${namespace}/${name}`;
}
