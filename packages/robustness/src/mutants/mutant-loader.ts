/**
 * Loads a mutant into a process: a hook for Node's module loader rewrites one source file when it
 * is loaded.
 *
 * If a mutant were not loaded, it would appear to survive. So the changed file sets
 * `globalThis[Symbol.for(MUTANT_MARK)]` when it runs, and the code that registers the hook checks
 * this.
 */
import { type LoadFnOutput, registerHooks } from "node:module";
import { fileURLToPath } from "node:url";
import { mutantNamed } from "./all-mutants.ts";
import { type Mutant, mutate } from "./mutant.ts";

export const MUTANT_MARK = "sagong.mutant";

export function useMutant(name: string): void {
  const mutant = mutantNamed(name);
  registerHooks({ load: (url, context, next) => mutateModule(url, next(url, context), mutant) });
}

function mutateModule(url: string, loaded: LoadFnOutput, mutant: Mutant): LoadFnOutput {
  if (!url.startsWith("file:")) return loaded;
  const path = fileURLToPath(url).replaceAll("\\", "/");
  if (!path.endsWith(`/${mutant.file}`)) return loaded;
  const { source } = loaded;
  if (source === undefined || source === null) throw new Error(`Cannot mutate ${url}: no source`);
  const code = typeof source === "string" ? source : new TextDecoder().decode(source);
  const mark = `\nglobalThis[Symbol.for(${JSON.stringify(MUTANT_MARK)})] = ${JSON.stringify(mutant.name)};\n`;
  return { ...loaded, source: mutate(code, mutant) + mark };
}
