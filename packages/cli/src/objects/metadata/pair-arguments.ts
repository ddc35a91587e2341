/**
 * Parses the change arguments of `label` and `annotate`, which come after the objects. `KEY=VALUE`
 * sets a key, and `KEY-` removes it. Pure.
 */
import { CommandError } from "@sagong/client/session";

export interface PairChanges {
  readonly set: Readonly<Record<string, string>>;
  readonly removed: readonly string[];
}

export interface PairArguments {
  /** Arguments that select objects. */
  readonly objects: readonly string[];
  readonly changes: PairChanges;
}

/** Splits the arguments. `noun` names the pairs in errors, for example "label". Throws `CommandError`. */
export function parsePairs(words: readonly string[], noun: string): PairArguments {
  const first = words.findIndex(isPair);
  const objects = first < 0 ? words : words.slice(0, first);
  const pairs = first < 0 ? [] : words.slice(first);
  const stray = pairs.find((word) => !isPair(word));
  if (stray !== undefined)
    throw new CommandError(`all resources must be specified before ${noun} changes: ${stray}`);
  const set: Record<string, string> = {};
  const removed: string[] = [];
  for (const pair of pairs) {
    const at = pair.indexOf("=");
    if (at < 0) removed.push(pair.slice(0, -1));
    else set[pair.slice(0, at)] = pair.slice(at + 1);
  }
  if (removed.some((key) => key in set))
    throw new CommandError(`can not both modify and remove a ${noun} in the same command`);
  return { objects, changes: { set, removed } };
}

function isPair(word: string): boolean {
  return /^[^=]+(=|-$)/.test(word);
}
