/** Restarts of the service, and reboots of the servers. */
import assert from "node:assert/strict";
import type { TestServer } from "../support/test-server.ts";
import { listContainers, sagongOrThrow, seconds, type Step, waitUntilHealthy } from "./journey.ts";
import { describeVisits, expectNoFailure, withVisitors } from "./visitors.ts";

export const serviceRestarts: Step = async (journey) => {
  const before = await listContainers(journey);
  const { visits } = await withVisitors(journey, async () => {
    for (const server of journey.servers) {
      await server.runOrThrow("systemctl restart sagong");
      await waitUntilHealthy(journey);
    }
  });
  assert.deepEqual(await listContainers(journey), before);
  return `all ${before.length} containers kept running; ${expectNoFailure(visits)}`;
};

export const upgradeUnderLoad: Step = async (journey) => {
  const { result, visits } = await withVisitors(journey, async () => {
    const { ms } = await sagongOrThrow(journey, ["deploy", "--yes", "--upgrade-servers"]);
    await waitUntilHealthy(journey);
    return ms;
  });
  return `the upgrade took ${seconds(result)}; ${expectNoFailure(visits)}`;
};

export const singleReboots: Step = disturb((server) => server.reboot());

export const commonReboot: Step = async (journey) => {
  const startMs = performance.now();
  const { visits } = await withVisitors(journey, async () => {
    await Promise.all(journey.servers.map((server) => server.reboot()));
    await waitUntilHealthy(journey);
  });
  return `healthy after ${seconds(performance.now() - startMs)}; ${describeVisits(visits)}`;
};

/** Disturbs one server after another. Visitors keep asking that server, too. */
function disturb(act: (server: TestServer) => Promise<unknown>): Step {
  return async (journey) => {
    const texts: string[] = [];
    for (const server of journey.servers) {
      const { visits } = await withVisitors(journey, async () => {
        await act(server);
        await waitUntilHealthy(journey);
      });
      const others = visits.filter((one) => one.failure && one.address !== server.publicAddress);
      texts.push(
        `${server.name}: ${describeVisits(visits)}, ${others.length} of them at the others`,
      );
    }
    return texts.join("; ");
  };
}
