/** Reads a command that runs in a container beside the main one: `post_start`, `pre_stop`, `exec`. Pure. */
import type { Fields } from "../source/fields.ts";
import { shellWords } from "./shell-words.ts";

/**
 * Shell script that enters the folder in its first argument and runs the other arguments as a
 * command. The command may begin with `NAME=value`.
 */
const IN_FOLDER = 'cd "$0" && exec env "$@"';

/**
 * Returns the command of a hook. Kubernetes' hooks have no working folder or variables, so a shell
 * in the container sets them.
 */
export function hookCommand(hook: Fields): readonly string[] {
  const line = hook.tree("command");
  const command =
    typeof line === "string"
      ? shellWords(line, hook.at("command"), hook.remarks)
      : hook.texts("command");
  const folder = hook.text("working_dir");
  const variables = variablesOf(hook);
  hook.reportUnreadFields({
    user: "is ignored: that of the container applies",
    privileged: "is ignored: that of the container applies",
  });
  if (command.length === 0) return command;
  if (folder !== undefined) return ["sh", "-c", IN_FOLDER, folder, ...variables, ...command];
  return variables.length > 0 ? ["env", ...variables, ...command] : command;
}

function variablesOf(hook: Fields): readonly string[] {
  if (Array.isArray(hook.tree("environment"))) return hook.texts("environment");
  return Object.entries(hook.pairs("environment")).map(([name, value]) => `${name}=${value ?? ""}`);
}
