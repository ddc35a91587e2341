import type { Style, StyleName } from "@sagong/base/terminal";
import { type ObjectState, stateOfRow } from "../state/row-state.ts";

const STYLES: Readonly<Record<ObjectState, StyleName>> = {
  healthy: "good",
  progressing: "warn",
  failing: "bad",
  completed: "dim",
  suspended: "dim",
};

export function styleState(text: string, state: ObjectState | undefined, style: Style): string {
  return state === undefined ? text : style[STYLES[state]](text);
}

/** Styles a word such as `Running` or `CrashLoopBackOff`. */
export function styleStatusWord(word: string, style: Style): string {
  return styleState(word, stateOfRow(["Status"], [word]), style);
}
