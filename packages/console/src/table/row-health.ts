/**
 * Derives an object's health from the words that kubectl prints for it. The rules are the same for
 * every kind. Pure.
 */
import type { Cell, Health } from "../protocol/table.js";

/** Columns with a state, the most informative first. */
const STATE_COLUMNS: readonly string[] = ["Status", "Phase", "State", "Ready", "Available", "Type"];

const WELL =
  /^(?:running|active|bound|available|ready|complete|completed|succeeded|true|healthy|normal|approved,issued)$/i;
const BAD =
  /err|fail|backoff|crash|oom|evict|notready|lost|unknown|invalid|exitcode|signal|cannot|exceeded|outof|affinity|warning|denied|false/i;
const BUSY =
  /pending|creating|initializing|^init:|terminating|progressing|waiting|released|disabled|suspended|pressure/i;

/** Undefined if no column contains a state. */
export function rowHealth(columns: readonly string[], cells: readonly Cell[]): Health | undefined {
  const [desired, ready] = ["Desired", "Ready"].map((name) => cells[columns.indexOf(name)]);
  if (typeof desired === "number" && typeof ready === "number")
    return ready < desired ? "busy" : "ok";
  if (isRollingOut(columns, cells)) return "busy";
  const states = STATE_COLUMNS.flatMap((name) => {
    const cell = cells[columns.indexOf(name)];
    return cell === undefined ? [] : (stateOf(typeof cell === "object" ? cell.text : cell) ?? []);
  });
  // A completed pod has no ready container, so its status decides. A running pod may still be unready.
  const [first, ...others] = states;
  return first === "ok" && isRunning(columns, cells) ? (others[0] ?? first) : first;
}

function stateOf(value: string | number): Health | undefined {
  const text = String(value);
  const [, ready, wanted] = /^(\d+)\/(\d+)$/.exec(text) ?? [];
  if (ready !== undefined) return Number(ready) < Number(wanted) ? "busy" : "ok";
  if (WELL.test(text)) return "ok";
  if (BUSY.test(text)) return BAD.test(text) ? "bad" : "busy";
  return BAD.test(text) ? "bad" : undefined;
}

function isRunning(columns: readonly string[], cells: readonly Cell[]): boolean {
  return cells[columns.indexOf("Status")] === "Running";
}

/** Even if all its pods are ready, a deployment may still have pods from its previous template. */
function isRollingOut(columns: readonly string[], cells: readonly Cell[]): boolean {
  const [ready, updated] = ["Ready", "Up-to-date"].map((name) => cells[columns.indexOf(name)]);
  const [, wanted] = /^\d+\/(\d+)$/.exec(typeof ready === "string" ? ready : "") ?? [];
  return wanted !== undefined && typeof updated === "number" && updated < Number(wanted);
}
