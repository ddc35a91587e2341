/**
 * Runs the races and the requests with warnings on two of our API servers, and compares the results
 * with recorded answers of a real kube-apiserver. `npm run verify -- compare-races` runs more seeds.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { startApiServer } from "@sagong/apiserver";
import { seededRandom, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { afterAll, beforeAll, expect, test } from "vitest";
import { openOneMemberStore } from "../../../../packages/apiserver/test/storage/one-member-store.ts";
import { RunningServer } from "../validation/ask-server.mjs";
import { SERVICE_RANGES } from "./limit-races.mjs";
import { findForeignErrors, prepareRaces, readAnswers, runRaces } from "./run-races.mjs";
import { askForWarnings } from "./warning-cases.mjs";

const SEED = Number(process.env.TEST_SEED ?? 1);

/** @type {RunningServer[]} */
const servers = [];
/** @type {(() => unknown)[]} */
const closers = [];

// The store and the servers run in this process, because three more starts would double the cost.
beforeAll(async () => {
  const pkiDir = mkdtempSync(`${tmpdir()}/sagong-races-`);
  closers.push(() => rmSync(pkiDir, { recursive: true }));
  const store = await openOneMemberStore();
  closers.push(() => store.close());
  const options = {
    storeEndpoints: store.urls,
    pkiDir,
    bindAddress: "127.0.0.1",
    securePort: 0,
    version: "0.0.0",
    serviceRanges: SERVICE_RANGES,
    admission: { disabled: ["ServiceAccount"] },
    historyMs: 0,
  };
  for (const seed of [1, 2]) {
    const around = { clock: realClock(), random: seededRandom(seed), logger: silentLogger };
    const server = await startApiServer(options, around);
    closers.push(() => server.close());
    await server.bootstrapped;
    const admin = await server.pki.clientCertificate("admin", {
      commonName: "admin",
      organization: "system:masters",
    });
    const client = new RunningServer({ url: server.url, options: { ca: server.pki.ca, ...admin } });
    closers.push(() => client.close());
    servers.push(client);
  }
  await prepareRaces(servers);
}, 180_000);
afterAll(async () => {
  for (const close of closers.toReversed()) await close();
});

test("simultaneous writers lose no write, exceed no limit, and get only errors that kube-apiserver gives", async () => {
  const { faults, errors } = await runRaces(servers, SEED);
  expect(faults).toEqual([]);
  expect(findForeignErrors(errors, readAnswers().errors)).toEqual([]);
}, 300_000);

test("unusual requests get the warnings of kube-apiserver", async () => {
  expect(await askForWarnings(servers[0])).toEqual(readAnswers().warnings);
});
