/** The loss of a server without the database, and then of the database's server. */
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { retryUntil } from "../../support/until.ts";
import {
  askApi,
  findDatabaseServer,
  inspect,
  type Journey,
  liveVersions,
  sagongOrThrow,
  seconds,
  type Step,
  waitUntilHealthy,
} from "./journey.ts";
import { expectNoFailure, withVisitors } from "./visitors.ts";

/** The cluster has given up the server, moved its pods and told the team within this time. */
const OBSERVED_MS = 110_000;
/** No request may fail in this last part of the observation. */
const CALM_MS = 70_000;
const RETURN_MS = 120_000;
const BACKUP_MS = 180_000;
const BACKUP_POLL_MS = 5_000;

export const switchedOffServer: Step = async (journey) => {
  const all = journey.servers;
  const database = await findDatabaseServer(journey);
  const lost = all.find((server) => server !== database) ?? assert.fail("no other server");
  journey.servers = all.filter((server) => server !== lost);
  const { result: offMs, visits } = await withVisitors(journey, async () => {
    const atMs = Date.now();
    await lost.switchOff();
    await new Promise((resolve) => setTimeout(resolve, OBSERVED_MS));
    return atMs;
  });
  const startMs = performance.now();
  await lost.switchOn();
  journey.servers = all;
  await retryUntil(`${lost.name} answers again`, RETURN_MS, () => liveVersions(journey));
  const back = seconds(performance.now() - startMs);
  const failed = visits.filter(({ failure }) => failure);
  const lastMs = Math.max(offMs, ...failed.map(({ atMs }) => atMs)) - offMs;
  const last = failed.length > 0 ? `, the last one ${seconds(lastMs)} after the loss` : "";
  const text = `${failed.length} of ${visits.length} requests to the others failed${last}`;
  const slowest = Math.max(...visits.filter(({ failure }) => !failure).map(({ ms }) => ms));
  assert.ok(lastMs < OBSERVED_MS - CALM_MS, text);
  return `${text}; the slowest answer took ${seconds(slowest)}; ${lost.name} answers ${back} after it is switched on`;
};

export const destroyedDatabase: Step = async (journey) => {
  const database = await findDatabaseServer(journey);
  await askApi(journey, database, "POST /api/orders");
  const { rows: orders } = await askApi(journey, database, "GET /api/orders");
  await awaitScheduledBackup(journey);
  await askApi(journey, database, "POST /api/orders"); // This order is in no backup.
  await database.destroy();
  journey.servers = journey.servers.filter((server) => server !== database);
  const startMs = performance.now();
  await sagongOrThrow(journey, ["backup", "restore", "--yes"]);
  for (const server of journey.servers) {
    const { rows } = await retryUntil(`${server.name} answers`, RETURN_MS, () =>
      askApi(journey, server, "GET /api/orders"),
    );
    assert.deepEqual(rows, orders);
  }
  const time = seconds(performance.now() - startMs);
  for (const server of journey.servers) await askApi(journey, server, "POST /api/orders");
  return `all ${orders.length} orders of the scheduled backup are served ${time} after the loss`;
};

/** Replaces the destroyed server. If that step was left out, it destroys one without the database. */
export const replacedServer: Step = async (journey) => {
  const { a, b, c } = journey.site.servers;
  const database = await findDatabaseServer(journey);
  const lost = [a, b, c].find((one) => !journey.servers.includes(one)) ?? (a === database ? b : a);
  await lost.destroy();
  journey.servers = [a, b, c].filter((server) => server !== lost);
  await retryUntil(
    "the cluster notices the loss",
    RETURN_MS,
    async () => assert.match((await inspect(journey, ["get", "nodes"])).output, /NotReady/),
    BACKUP_POLL_MS,
  );
  await lost.switchOn();
  const { result, visits } = await withVisitors(journey, async () => {
    const { ms } = await sagongOrThrow(journey, [
      "deploy",
      "--yes",
      "--replace",
      lost.name,
      `root@${lost.name}`,
    ]);
    journey.servers = [a, b, c];
    await waitUntilHealthy(journey);
    return ms;
  });
  return `${lost.name} was set up again in ${seconds(result)}; ${expectNoFailure(visits)}`;
};

/** Schedules one backup for a minute that begins after the release. */
async function awaitScheduledBackup(journey: Journey): Promise<void> {
  const dueMs = (Math.floor((Date.now() + 20_000) / 60_000) + 1) * 60_000;
  const file = `${journey.site.project}/compose.yaml`;
  const schedule = `x-backup:\n  schedule: ${new Date(dueMs).getUTCMinutes()} * * * *`;
  writeFileSync(file, readFileSync(file, "utf8").replace("x-backup:", schedule));
  await sagongOrThrow(journey, ["deploy", "--yes"]);
  const isSaved = async (): Promise<void> => {
    assert.ok(Date.now() > dueMs);
    const { output } = await sagongOrThrow(journey, ["backup", "list"]);
    const times = output.match(/\d{4}-\S+Z/g) ?? [];
    assert.ok(
      times.some((time) => Date.parse(time) >= dueMs),
      output,
    );
  };
  await retryUntil("the schedule starts a backup", BACKUP_MS, isSaved, BACKUP_POLL_MS);
}
