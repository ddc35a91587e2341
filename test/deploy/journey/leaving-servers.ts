/** Servers that leave on purpose, most servers lost, and all servers lost. */
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { retryUntil } from "../../support/until.ts";
import type { TestServer } from "../support/test-server.ts";
import { confirmedRows } from "./final-checks.ts";
import {
  askApi,
  findDatabaseServer,
  type Journey,
  sagong,
  sagongOrThrow,
  seconds,
  type Step,
  waitUntilHealthy,
} from "./journey.ts";
import { describeVisits, withVisitors } from "./visitors.ts";

const ANSWER_MS = 120_000;

/** The database's server leaves, too. The first attempt loses its connection while the volume is detached. */
export const shrinkAndGrow: Step = async (journey) => {
  const { kept, others } = await keepOneWithoutDatabase(journey);
  const words = ["deploy", "--yes", ...others.flatMap(({ name }) => ["--remove", name])];
  const shrunk = await withVisitors(journey, async () => {
    let cut: Promise<void> | undefined;
    const first = await sagong(journey, words, (line) => {
      if (line.includes("Copying data")) cut ??= kept.cutSsh();
    });
    await cut;
    assert.notEqual(first.code, 0, first.output);
    const { ms } = await sagongOrThrow(journey, words);
    await waitUntilHealthy(journey);
    return ms;
  });
  for (const server of others)
    assert.equal(await server.runOrThrow("ls /etc/systemd/system | grep -c sagong || true"), "0");
  const grown = await withVisitors(journey, () => addAgain(journey, others));
  return [
    `down to ${kept.name} in ${seconds(shrunk.result)} after an interruption, ${describeVisits(shrunk.visits)}`,
    `back to three in ${seconds(grown.result)}, ${describeVisits(grown.visits)}`,
    await confirmedRows(journey),
  ].join("; ");
};

/** A fresh checkout names only a server that is then lost. The step types what the commands print. */
export const lostMajority: Step = async (journey) => {
  const { kept, others } = await keepOneWithoutDatabase(journey);
  forgetServers(journey);
  await sagongOrThrow(journey, ["deploy", "logs", "db", "--via", `root@${others[0]?.name}`]);
  const orders = await saveOrders(journey, kept);
  for (const server of others) await server.destroy();
  const startMs = performance.now();
  const outage = await sagong(journey, ["deploy", "ps"]);
  const removal = await sagongOrThrow(journey, printedCommand(outage.output, "deploy --remove"));
  await sagongOrThrow(journey, printedCommand(removal.output, "backup restore"));
  const { rows } = await retryUntil(`${kept.name} answers`, ANSWER_MS, () =>
    askApi(journey, kept, "GET /api/orders"),
  );
  assert.deepEqual(rows, orders);
  const time = seconds(performance.now() - startMs);
  const flags = await kept.runOrThrow(
    "cat /proc/$(systemctl show -p MainPID --value sagong)/cmdline",
  );
  assert.ok(flags.includes("--host-processes=never"), flags);
  assert.doesNotMatch(await kept.runOrThrow("systemctl cat sagong"), /force-new-cluster/);
  for (const server of others) await server.switchOn();
  const grownMs = await addAgain(journey, others);
  return `${kept.name} alone serves all ${orders.length} orders ${time} after the loss; back to three in ${seconds(grownMs)}`;
};

export const restoreOnNewServers: Step = async (journey) => {
  const { servers, acmeFlags } = journey;
  const orders = await saveOrders(journey, journey.site.servers.a);
  for (const server of servers) await server.destroy();
  for (const server of servers) await server.switchOn();
  forgetServers(journey);
  const named = servers.map(({ name }) => `root@${name}`);
  const { output, ms } = await sagongOrThrow(journey, ["deploy", "--yes", ...acmeFlags, ...named]);
  assert.match(output, /Before the app starts, data gets the dump of backup/);
  await waitUntilHealthy(journey);
  for (const server of servers)
    assert.deepEqual((await askApi(journey, server, "GET /api/orders")).rows, orders);
  return `new servers serve all ${orders.length} orders after one command of ${seconds(ms)}`;
};

/** Visitors then ask only the server that stays. */
async function keepOneWithoutDatabase(
  journey: Journey,
): Promise<{ readonly kept: TestServer; readonly others: readonly TestServer[] }> {
  const database = await findDatabaseServer(journey);
  const kept = journey.servers.findLast((one) => one !== database) ?? assert.fail("one server");
  const others = journey.servers.filter((one) => one !== kept);
  journey.servers = [kept];
  return { kept, others };
}

/** Resolves with the duration of the command. */
async function addAgain(journey: Journey, others: readonly TestServer[]): Promise<number> {
  const named = others.map(({ name }) => `root@${name}`);
  const { ms } = await sagongOrThrow(journey, ["deploy", "--yes", ...named]);
  const { a, b, c } = journey.site.servers;
  journey.servers = [a, b, c];
  await waitUntilHealthy(journey);
  return ms;
}

async function saveOrders(journey: Journey, server: TestServer): Promise<readonly string[]> {
  await askApi(journey, server, "POST /api/orders");
  await sagongOrThrow(journey, ["backup", "now"]);
  return (await askApi(journey, server, "GET /api/orders")).rows;
}

function forgetServers({ site }: Journey): void {
  rmSync(`${site.project}/.sagong-deploy`, { recursive: true });
}

/** The journey has no terminal for questions, so the command also gets `--yes`. */
function printedCommand(output: string, start: string): readonly string[] {
  const line = new RegExp(`: sagong (${start} .*)`).exec(output)?.[1] ?? assert.fail(output);
  return [...line.split(" "), "--yes"];
}
