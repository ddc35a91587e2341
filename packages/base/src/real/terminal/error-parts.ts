/**
 * Splits an error message into what is wrong and what to do. The messages have the wording of
 * kubectl, etcdctl or Sagong, because scripts read them from pipes. Pure.
 */

export interface ErrorParts {
  readonly problem: string;
  readonly hints: readonly string[];
}

const PREFIX = /^(?:[Ee]rror|sagong(?: [-a-z]+)*): /;
const FROM_SERVER = /^Error from server \((\w*)\): /;

/** Advice at the end of a message, and its wording as a hint. */
const ENDINGS: readonly (readonly [RegExp, string])[] = [
  [/\s\(see (sagong [^()\n]*)\)$/, "see `$1`"],
  [/\s\([Dd]id you mean (one of )?([^()\n]*?)( instead)?\?\)$/, "did you mean $1`$2`?"],
  [/[:;] see ((?:\S*\/)?sagong [^,\n]*)$/, "see `$1`"],
  [/(?:\. S|: s)tart it with:? ((?:\S*\/)?sagong .*)$/, "start it with `$1`"],
  [/: use ((?:\S*\/)?sagong [^,\n]*)$/, "use `$1`"],
  [/\n(The (?:endpoints come from|control plane's keys) .*)$/, "$1"],
  [/ - (did you specify the right host or port\?)$/, "$1"],
];

/** Hints for messages that have none. `%` stands for the flags that choose the cluster. */
const REMEDIES: readonly (readonly [RegExp, string])[] = [
  [/^NotFound: ([-.a-z\d]+) ".*" not found$/, "to list them, run `sagong get $1%`"],
  [/^AlreadyExists: /, "to change an object, use `sagong apply` or `sagong edit`"],
  [/^Forbidden: .* cannot /, "to see your rights, run `kubectl auth can-i --list%`"],
  [/^Unauthorized: /, "the credentials of the kubeconfig are wrong or have expired"],
  [/^Conflict: .*has been modified/, "somebody else has changed the object: try again"],
  [/^timed out waiting for the condition on ([-.\w]+\/[-.\w]+)$/, "run `sagong why $1%`"],
  [/^timed out waiting for the condition$/, "run `sagong why%`"],
  [/^deployment "([-.\w]+)" exceeded its progress/, "run `sagong why deployment/$1%`"],
  [/^Cannot find a kubeconfig: .*config$/, "to start a cluster here, run `sagong start`"],
  [/^Unable to connect to the server: /, "check the address in the kubeconfig, and the network"],
];

/** `clusterFlags` is added to suggested commands, such as ` -n shop`. */
export function errorParts(message: string, clusterFlags = ""): ErrorParts {
  const reason = FROM_SERVER.exec(message)?.[1];
  let problem = message.replace(reason === undefined ? PREFIX : FROM_SERVER, "");
  const hints: string[] = [];
  // Anybody can write a server's message, for example with a webhook. It never becomes our advice.
  for (const [ending, hint] of reason === undefined ? ENDINGS : []) {
    const found = ending.exec(problem);
    if (!found) continue;
    hints.unshift(found[0].replace(ending, hint));
    problem = problem.slice(0, found.index);
  }
  const subject = reason === undefined ? problem : `${reason}: ${problem}`;
  for (const [pattern, hint] of REMEDIES) {
    const found = pattern.exec(subject);
    if (found) hints.push(found[0].replace(pattern, hint).replace("%", () => clusterFlags));
  }
  return { problem, hints };
}
