/** The steps of `npm run verify -- deploy`, in their order. */
import { inspect } from "node:util";
import { errorText } from "@sagong/base";
import type { DebianVersion } from "../support/bare-debian.js";
import { YEAR_STEPS } from "../year/real-histories.js";
import { besideProduction, dayTwo } from "./day-two.js";
import {
  brokenImage,
  cutConnection,
  failingMigration,
  fullDisks,
  oneFullDisk,
  wrongPort,
} from "./failed-releases.js";
import { confirmedRows, hiddenSecrets, notifications, uninstall } from "./final-checks.js";
import { firstRelease } from "./first-release.js";
import type { Journey, Step } from "./journey.js";
import { lostMajority, restoreOnNewServers, shrinkAndGrow } from "./leaving-servers.js";
import { destroyedDatabase, replacedServer, switchedOffServer } from "./lost-servers.js";
import { ownFirewall } from "./own-firewall.js";
import { oneLineRelease, releasesUnderLoad } from "./releases-under-load.js";
import { commonReboot, serviceRestarts, singleReboots, upgradeUnderLoad } from "./restarts.js";
import { closedServers } from "./strangers.js";
import { upgrade } from "./upgrade.js";

const STEPS: Readonly<Record<string, Step>> = {
  "first-release": firstRelease,
  closed: closedServers,
  "releases-under-load": releasesUnderLoad,
  "one-line": oneLineRelease,
  "day-two": dayTwo,
  "beside-production": besideProduction,
  "broken-image": brokenImage,
  "wrong-port": wrongPort,
  "failing-migration": failingMigration,
  "cut-connection": cutConnection,
  "one-full-disk": oneFullDisk,
  "full-disks": fullDisks,
  "service-restarts": serviceRestarts,
  "upgrade-under-load": upgradeUnderLoad,
  "single-reboots": singleReboots,
  "common-reboot": commonReboot,
  "switched-off-server": switchedOffServer,
  "destroyed-database": destroyedDatabase,
  "replaced-server": replacedServer,
  "shrink-and-grow": shrinkAndGrow,
  "lost-majority": lostMajority,
  "still-closed": closedServers,
  "confirmed-rows": confirmedRows,
  notifications,
  "hidden-secrets": hiddenSecrets,
  "own-firewall": ownFirewall,
  "restore-on-new-servers": restoreOnNewServers,
  uninstall,
};

/** Each journey has new servers, with Debian 12 unless it names a version. */
export const JOURNEYS: readonly {
  readonly versions: Readonly<Record<string, DebianVersion>>;
  readonly steps: Readonly<Record<string, Step>>;
}[] = [
  { versions: { b: 11, c: 13 }, steps: STEPS },
  // The last release cannot run pods on Debian 11.
  { versions: { c: 13 }, steps: { upgrade } },
  { versions: {}, steps: YEAR_STEPS },
];

/** Prints and returns the step's figures or its failure. */
export async function runStep(
  journey: Journey,
  name: string,
  step: Step,
): Promise<{ readonly name: string; readonly hasPassed: boolean; readonly text: string }> {
  try {
    const text = await step(journey);
    console.log(`${name}: passed: ${text}`);
    return { name, hasPassed: true, text };
  } catch (error) {
    console.log(`${name}: FAILED: ${inspect(error)}`);
    return { name, hasPassed: false, text: errorText(error) };
  }
}
