/** Finds the verb in the arguments of `sagong dev` or `sagong deploy`. */
import { hasApp } from "@sagong/apps/project";
import type { Option } from "commander";

/**
 * Returns undefined if the first word is not a verb, or is an argument with its name. Flags may
 * precede the verb, as in Compose. Such flags are rewritten to their long names, because `-f` means
 * something else after `logs`.
 */
export function splitVerb(
  args: readonly string[],
  { verbs, options }: { readonly verbs: readonly string[]; readonly options: readonly Option[] },
  isArgument: (word: string) => boolean = hasApp,
): { readonly verb: string; readonly args: readonly string[] } | undefined {
  const flags: string[] = [];
  const rest = [...args];
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    if (!word.startsWith("-"))
      return verbs.includes(word) && !isArgument(word)
        ? { verb: word, args: [...flags, ...rest] }
        : undefined;
    const [, name, value] = /^(--[^=]+|-[^-])=?(.+)?$/s.exec(word) ?? [];
    const option = options.find(
      ({ short, long }) => name !== undefined && [short, long].includes(name),
    );
    if (!option) return undefined;
    flags.push(option.required ? `${option.long}=${value ?? rest.shift() ?? ""}` : word);
  }
  return undefined;
}
