/** Reads `develop.watch` of a service: what happens when files of the project change. Pure. */
import { type Fields, unexpectedValueError } from "../source/fields.ts";
import { WATCH_ACTIONS, type WatchRule } from "../workload.ts";
import { hookCommand } from "./hook-command.ts";

export function watchRulesOf(service: Fields): readonly WatchRule[] {
  const develop = service.fields("develop");
  const rules = develop.mapList("watch").map(watchRule);
  develop.reportUnreadFields();
  return rules;
}

function watchRule(rule: Fields): WatchRule {
  const wanted = rule.text("action");
  const action = WATCH_ACTIONS.find((one) => one === wanted);
  if (!action)
    throw unexpectedValueError(rule.at("action"), wanted, `one of ${WATCH_ACTIONS.join(", ")}`);
  const path = rule.text("path") ?? "";
  if (path === "")
    throw unexpectedValueError(rule.at("path"), path, "a file or folder of the project");
  const target = rule.text("target");
  const isSync = action.startsWith("sync");
  if (isSync && !target?.startsWith("/")) {
    throw unexpectedValueError(rule.at("target"), target, "an absolute path in the container");
  }
  const exec = rule.fields("exec");
  const command = hookCommand(exec);
  if (action === "sync+exec" && command.length === 0) {
    throw unexpectedValueError(exec.at("command"), exec.tree("command"), "a command");
  }
  const read: WatchRule = {
    action,
    path,
    ...(isSync ? { target } : {}),
    ignore: rule.texts("ignore"),
    include: rule.texts("include"),
    initialSync: rule.flag("initial_sync") ?? rule.flag("x-initialSync") ?? false,
    ...(action === "sync+exec" ? { exec: command } : {}),
  };
  rule.reportUnreadFields();
  return read;
}
