/** Finds the verb in the arguments of `sagong dev`. */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { extname, join } from "node:path";
import type { Option } from "commander";

/** Files by which a folder describes an app, except plain manifests. */
const PROJECT_FILE =
  /^(?:(?:docker-)?compose\.ya?ml|kustomization\.ya?ml|Kustomization|Chart\.yaml)$/;
const MANIFESTS = [".yaml", ".yml", ".json"];

/**
 * Undefined if the first word is no verb, or is a path with something to run. Flags may precede the
 * verb, as in Compose. They get their long names, because `-f` means something else after `logs`.
 */
export function splitVerb(
  args: readonly string[],
  { verbs, options }: { readonly verbs: readonly string[]; readonly options: readonly Option[] },
): { readonly verb: string; readonly args: readonly string[] } | undefined {
  const flags: string[] = [];
  const rest = [...args];
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    if (!word.startsWith("-"))
      return verbs.includes(word) && !hasApp(word)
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

function hasApp(path: string): boolean {
  if (!statSync(path, { throwIfNoEntry: false })?.isDirectory()) return isManifest(path);
  return readdirSync(path).some(
    (name) =>
      PROJECT_FILE.test(name) ||
      (MANIFESTS.includes(extname(name)) && isManifest(join(path, name))),
  );
}

function isManifest(path: string): boolean {
  const isFile = statSync(path, { throwIfNoEntry: false })?.isFile() ?? false;
  return isFile && /\bapiVersion"?\s*:/.test(readFileSync(path, "utf8"));
}
