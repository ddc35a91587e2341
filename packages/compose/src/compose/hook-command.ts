/** Reads a command that runs in a container beside the main one: `post_start`, `pre_stop`, `exec`. Pure. */
import type { Fields } from "../source/fields.js";
import { shellWords } from "./shell-words.js";

/** Runs the words after the first in the folder that the first names. `env` accepts `NAME=value` first. */
const IN_FOLDER = 'cd "$0" && exec env "$@"';

/** Kubernetes only knows the command. A shell in the container sets its folder and variables. */
export function hookCommand(hook: Fields): readonly string[] {
  const line = hook.tree("command");
  const command =
    typeof line === "string" ? shellWords(line, hook.at("command")) : hook.texts("command");
  const folder = hook.text("working_dir");
  const variables = variablesOf(hook);
  hook.loseRest({ user: "is that of the container", privileged: "is that of the container" });
  if (command.length === 0) return command;
  if (folder !== undefined) return ["sh", "-c", IN_FOLDER, folder, ...variables, ...command];
  return variables.length > 0 ? ["env", ...variables, ...command] : command;
}

function variablesOf(hook: Fields): readonly string[] {
  if (Array.isArray(hook.tree("environment"))) return hook.texts("environment");
  return Object.entries(hook.pairs("environment")).map(([name, value]) => `${name}=${value ?? ""}`);
}
