/**
 * Allows flags before the command, like kubectl. This file is pure and has no imports, because
 * every start loads it.
 */

/** Flags that take a value and may precede the command. */
const GLOBAL = /^(?:-n|--namespace|--kubeconfig|--context|--request-timeout)$/;

/** Moves the command to the front: `sagong -n shop get pods` becomes `sagong get pods -n shop`. */
export function moveCommandToFront(words: readonly string[]): readonly string[] {
  let at = 0;
  while (GLOBAL.test(words[at]?.split("=", 1)[0] ?? "") || /^-n=?./.test(words[at] ?? "")) {
    at += GLOBAL.test(words[at] ?? "") ? 2 : 1;
  }
  const [command, ...rest] = words.slice(at);
  if (at === 0 || command === undefined) return words;
  const end = rest.includes("--") ? rest.indexOf("--") : rest.length;
  return [command, ...rest.slice(0, end), ...words.slice(0, at), ...rest.slice(end)];
}
