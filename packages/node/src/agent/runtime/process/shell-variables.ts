/**
 * Passes environment variables through the shells between the agent and a container's program.
 * Shells drop variables whose names are not identifiers, such as `discovery.type`. The scripts' own
 * lower-case variables would also overwrite a container variable such as `dir`. Affected variables
 * are therefore passed inside a helper variable, and `env` sets them just before the program
 * starts. Values never stay in a command line, where other users of the machine could read them.
 */
const PASSED = /^(?![a-z]+$)[A-Za-z_]\w*$/;
const CARRIER = "SAGONG_VARIABLE_";
/** Must be an absolute path, because $PATH is the container's own. */
const ENV = "/usr/bin/env";

type Variables = Readonly<Record<string, string>>;

/** Returns the environment for a shell that runs a command of `withRestoredVariables`. */
export function toShellVariables(variables: Variables): Variables {
  const names = namesDroppedByShell(variables);
  if (names.length === 0) return variables;
  const kept = Object.entries(variables).filter(([name]) => !names.includes(name));
  const carried = names.map((name, i) => [`${CARRIER}${i}`, `${name}=${variables[name]}`]);
  return Object.fromEntries([...kept, ...carried]);
}

/** Returns a command that runs `command` with all of `variables`. */
export function withRestoredVariables(
  variables: Variables,
  command: readonly string[],
): readonly string[] {
  const carriers = namesDroppedByShell(variables).map((_name, i) => `${CARRIER}${i}`);
  if (carriers.length === 0) return command;
  const unset = carriers.map((name) => `-u ${name}`).join(" ");
  const set = carriers.map((name) => `"$${name}"`).join(" ");
  return ["/bin/sh", "-c", `exec ${ENV} ${unset} -- ${set} "$@"`, "sagong-env", ...command];
}

function namesDroppedByShell(variables: Variables): readonly string[] {
  return Object.keys(variables).filter((name) => !PASSED.test(name));
}
