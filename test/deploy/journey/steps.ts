/** The steps of `npm run verify -- deploy`, in their order. */
import { inspect } from "node:util";
import { errorText } from "@sagong/base";
import type { DebianVersion } from "../support/bare-debian.ts";
import { YEAR_STEPS } from "../year/real-histories.ts";
import { besideProduction, dayTwo } from "./day-two.ts";
import {
  brokenImage,
  cutConnection,
  failingMigration,
  fullDisks,
  oneFullDisk,
  wrongPort,
} from "./failed-releases.ts";
import { confirmedRows, hiddenSecrets, notifications, uninstall } from "./final-checks.ts";
import { firstRelease } from "./first-release.ts";
import type { Journey, Step } from "./journey.ts";
import { lostMajority, restoreOnNewServers, shrinkAndGrow } from "./leaving-servers.ts";
import { destroyedDatabase, replacedServer, switchedOffServer } from "./lost-servers.ts";
import { ownFirewall } from "./own-firewall.ts";
import { oneLineRelease, releasesUnderLoad } from "./releases-under-load.ts";
import { commonReboot, serviceRestarts, singleReboots, upgradeUnderLoad } from "./restarts.ts";
import { closedServers } from "./strangers.ts";
import { upgrade } from "./upgrade.ts";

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
    // The servers and their journals are removed at the end.
    for (const server of journey.servers) {
      const read = server.run("journalctl --unit=sagong --no-pager --lines=30");
      console.log(`${server.name}: ${await read.then(({ stdout }) => stdout, errorText)}`);
    }
    return { name, hasPassed: false, text: errorText(error) };
  }
}
