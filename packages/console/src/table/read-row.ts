/** Reads the rows of Kubernetes tables. Every API server provides tables for every kind. Pure. */
import { stateOfRow } from "@sagong/insight/state";
import type { Cell } from "../protocol/table.ts";
import type { ViewedRow } from "./table-view.ts";
import { shortenDigests } from "./shorten-digests.ts";

/** The fields of a meta/v1 TableRow that a table needs. */
interface PrintedRow {
  readonly cells: readonly unknown[];
  readonly object?:
    | { readonly metadata: PrintedMetadata; readonly status?: PrintedStatus }
    | undefined;
}

interface PrintedStatus {
  readonly conditions?: readonly { readonly type: string; readonly status: string }[] | undefined;
}

interface PrintedMetadata {
  readonly namespace?: string | undefined;
  readonly name?: string | undefined;
  readonly uid?: string | undefined;
  readonly creationTimestamp?: string | undefined;
  readonly labels?: Readonly<Record<string, string>> | undefined;
  readonly ownerReferences?: readonly { readonly uid: string }[] | undefined;
}

/** Node conditions that are appended to the status `Ready`. */
const PRESSURES: readonly string[] = ["DiskPressure", "MemoryPressure", "PIDPressure"];
/** Columns whose cells contain only an age. */
const AGES: readonly string[] = ["Age", "Last Seen", "First Seen", "Last Schedule"];

const DURATION =
  "(?:(?<years>\\d+)y)?(?:(?<days>\\d+)d)?(?:(?<hours>\\d+)h)?(?:(?<minutes>\\d+)m)?(?:(?<seconds>\\d+)s)?";
const WHOLE = new RegExp(`^(?<text>)(?=\\d)${DURATION}$`);
const AFTER_TEXT = new RegExp(`^(?<text>.+) \\((?=\\d)${DURATION} ago\\)$`);

/**
 * `nowMs` is the time of the response. It is needed because the server reports ages, which soon
 * become outdated.
 */
export function readRow(
  { cells, object }: PrintedRow,
  columns: readonly string[],
  nowMs: number,
): ViewedRow {
  const metadata: PrintedMetadata = object?.metadata ?? {};
  const { name = "", namespace, uid = "", labels = {}, creationTimestamp } = metadata;
  const pressures = (object?.status?.conditions ?? [])
    .filter(({ type, status }) => status === "True" && PRESSURES.includes(type))
    .map(({ type }) => type);
  const owners = (metadata.ownerReferences ?? []).map((owner) => owner.uid);
  const read = columns.map((column, index): Cell => {
    if (column === "Age" && creationTimestamp !== undefined) {
      return { text: "", atMs: Date.parse(creationTimestamp) };
    }
    const cell = readCell(cells[index], AGES.includes(column) ? WHOLE : AFTER_TEXT, nowMs);
    if (column === "Images" && typeof cell === "string") return shortenDigests(cell);
    return column === "Status" && typeof cell === "string" ? [cell, ...pressures].join(",") : cell;
  });
  return { namespace, name, uid, owners, labels, cells: read, health: stateOfRow(columns, read) };
}

function readCell(value: unknown, age: RegExp, nowMs: number): Cell {
  if (typeof value === "number") return value;
  const text = typeof value === "string" ? value : value === null ? "" : JSON.stringify(value);
  const found = age.exec(text ?? "")?.groups;
  if (!found) return text ?? "";
  const { years = 0, days = 0, hours = 0, minutes = 0, seconds = 0 } = found;
  const inHours = (Number(years) * 365 + Number(days)) * 24 + Number(hours);
  const inSeconds = (inHours * 60 + Number(minutes)) * 60 + Number(seconds);
  return { text: found["text"] ?? "", atMs: nowMs - inSeconds * 1_000 };
}
