/** The one state of an object, for every page and command. Pure. */
import type { KubeObject } from "@sagong/api";
import { BUILT_IN_KINDS } from "@sagong/api/kinds";
import { isRecord } from "@sagong/base";
import { withAnswer } from "../state/answer-state.ts";
import { type ObjectState, stateOfRow } from "../state/row-state.ts";
import type { Answer } from "../why/answer.ts";

/** Conditions that limit a node although it is ready. Its row does not show them. */
const PRESSURES: ReadonlySet<unknown> = new Set(["DiskPressure", "MemoryPressure", "PIDPressure"]);

/**
 * The state that the object's row in a table shows. `answer` corrects it: `why` also finds faults
 * of objects that look healthy, and knows if an unready object is stuck. The object needs its
 * `apiVersion` and `kind`. Undefined for kinds without a state, such as config maps.
 */
export function stateOf(object: KubeObject, answer?: Answer): ObjectState | undefined {
  return withAnswer(pressuresOf(object).length > 0 ? "failing" : shownState(object), answer);
}

/** The names of the conditions that say that a node lacks a resource. */
export function pressuresOf(object: KubeObject): readonly string[] {
  return conditionsOf(object)
    .filter(({ type, status }) => status === "True" && PRESSURES.has(type))
    .map(({ type }) => String(type));
}

function shownState(object: KubeObject): ObjectState | undefined {
  const { apiVersion = "", kind } = object;
  const group = apiVersion.includes("/") ? apiVersion.split("/")[0] : "";
  const known = BUILT_IN_KINDS.find((one) => one.kind === kind && one.group === group);
  if (!known) {
    const ready = conditionsOf(object).find(({ type }) => type === "Ready");
    return stateOfRow(["Ready"], [ready?.["status"]]);
  }
  const columns = "columns" in known ? (known.columns ?? []) : [];
  return stateOfRow(
    columns.map(({ name }) => name),
    columns.map((column) => column.cell(object, 0)),
  );
}

function conditionsOf(object: unknown): readonly Readonly<Record<string, unknown>>[] {
  const status = isRecord(object) ? object["status"] : undefined;
  const conditions = isRecord(status) ? status["conditions"] : undefined;
  return Array.isArray(conditions) ? conditions.filter(isRecord) : [];
}
