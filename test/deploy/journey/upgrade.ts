/** The last release sets up the servers. This version upgrades them. They are then opened, for `--secure`. */
import assert from "node:assert/strict";
import { findArchiveNode } from "../../support/archive-node.ts";
import { findRelease, LAST_RELEASE } from "../../support/tools.ts";
import { setAddressFilter } from "../support/cloud-network.ts";
import { confirmedRows } from "./final-checks.ts";
import { firstRelease } from "./first-release.ts";
import {
  changeOneLine,
  liveVersions,
  sagongOrThrow,
  seconds,
  type Step,
  waitUntilHealthy,
} from "./journey.ts";
import { describeTimes, releaseLines } from "./releases-under-load.ts";
import { upgradeUnderLoad } from "./restarts.ts";
import { captureClearTexts, closedServers, scanTcp } from "./strangers.ts";
import { describeVisits, withVisitors } from "./visitors.ts";

export const upgrade: Step = async (journey) => {
  const { router, servers } = journey.site;
  const released = findRelease(LAST_RELEASE) ?? assert.fail("the last release is not built");
  const old = { ...journey, program: [findArchiveNode(), released] };
  await firstRelease(old);
  const oldTimes = describeTimes(await releaseLines(old, 3));
  journey.version = old.version;
  const upgraded = await upgradeUnderLoad(journey);
  await setAddressFilter(router, "off"); // Pods' packets between open servers do not pass it.
  for (const server of journey.servers)
    await server.runOrThrow("sagong upgrade --service --no-firewall --no-encrypt");
  await waitUntilHealthy(journey);
  // The scan and the capture must be able to fail.
  const open = await scanTcp(journey, servers.a);
  assert.ok(open.includes(6443), `the scan misses port 6443: ${open.join()}`);
  assert.ok((await captureClearTexts(journey)).includes("orders"));
  const { result, visits } = await withVisitors(journey, async () => {
    const version = changeOneLine(journey);
    const { ms } = await sagongOrThrow(journey, ["deploy", "--yes", "--secure"]);
    await setAddressFilter(router, "on");
    await waitUntilHealthy(journey);
    assert.deepEqual(await liveVersions(journey), [version]);
    return seconds(ms);
  });
  const before = `before, ${oldTimes}, and ${open.length} ports were open; the change took ${result}`;
  return [
    upgraded,
    before,
    describeVisits(visits),
    await closedServers(journey),
    await confirmedRows(journey),
  ].join("; ");
};
