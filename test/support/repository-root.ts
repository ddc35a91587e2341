import { resolve } from "node:path";

/** Returns the clone's folder. */
export function repositoryRoot(): string {
  return resolve(import.meta.dirname, "../..");
}
