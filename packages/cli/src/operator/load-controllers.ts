/** Loads the controllers that a user's module exports or runs. */
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { hasCode } from "@sagong/base";
import type { Controller } from "@sagong/operator";
import { recordRuns } from "@sagong/operator/parts";

/** Rejects with an error that names the file. */
export async function loadControllers(path: string): Promise<readonly Controller[]> {
  const { controllers, loaded } = await recordRuns(() => load(path));
  const found = new Set([...Object.values(loaded).filter(isController), ...controllers]);
  if (found.size > 0) return [...found];
  throw new Error(`${path} has no controller: expected "export const sites = controller(…)"`);
}

async function load(path: string): Promise<object> {
  try {
    return (await import(pathToFileURL(resolve(path)).href)) as object; // A module is an object.
  } catch (error) {
    if (!hasCode(error, "ERR_UNKNOWN_FILE_EXTENSION")) throw error;
    const expected = "expected Node.js 22.18 or later, or the compiled JavaScript";
    throw new Error(`Node.js ${process.version} cannot load ${path}: ${expected}`, {
      cause: error,
    });
  }
}

/** Checks the form, because the module may have its own copy of this package. */
function isController(value: unknown): value is Controller {
  return (
    typeof value === "object" &&
    value !== null &&
    "kind" in value &&
    "run" in value &&
    "options" in value
  );
}
