/** The steps of `npm run verify -- deploy`, in their order. */
import { inspect } from "node:util";
import {
  brokenImage,
  cutConnection,
  failingMigration,
  fullDisks,
  oneFullDisk,
  wrongPort,
} from "./failed-releases.js";
import { firstRelease } from "./first-release.js";
import type { Journey, Step } from "./journey.js";
import { destroyedDatabase, switchedOffServer } from "./lost-servers.js";
import { oneLineRelease, releasesUnderLoad } from "./releases-under-load.js";

export const STEPS: Readonly<Record<string, Step>> = {
  "first-release": firstRelease,
  "releases-under-load": releasesUnderLoad,
  "one-line": oneLineRelease,
  "broken-image": brokenImage,
  "wrong-port": wrongPort,
  "failing-migration": failingMigration,
  "cut-connection": cutConnection,
  "one-full-disk": oneFullDisk,
  "full-disks": fullDisks,
  "switched-off-server": switchedOffServer,
  "destroyed-database": destroyedDatabase,
};

/** Prints the step's figures or its failure. Resolves with whether it has passed. */
export async function runStep(journey: Journey, name: string, step: Step): Promise<boolean> {
  try {
    console.log(`${name}: passed: ${await step(journey)}`);
    return true;
  } catch (error) {
    console.log(`${name}: FAILED: ${inspect(error)}`);
    return false;
  }
}
