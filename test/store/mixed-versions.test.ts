/**
 * A released version and this one in one cluster, while clients write: members are replaced
 * by the new version one after the other, and then by the old one again. Each member leads when it
 * is stopped, so that the leadership passes between the versions in both directions.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { decodeUtf8, encodeUtf8, prefixEnd } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import {
  createEtcdClient,
  type EtcdClient,
  MaintenanceService,
  MonitorService,
} from "@sagong/kv/client";
import { afterEach, describe, expect, it, onTestFinished } from "vitest";
import { storeCluster, type StoreProcess } from "../support/store-process.ts";
import { findRelease, LAST_RELEASE } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";
import { WriteLoad, type WriteResults } from "./support/write-load.ts";

const LIMIT_MS = 100_000;
const TEST_MS = 600_000;
/** Members compare their data each second, and stop all writes if it differs. */
const COMPARES = { "corrupt-check-time": "1s", "feature-gates": "InitialCorruptCheck=true" };
/** An unplanned election may fail a write. A pause of a busy machine must not start one. */
const PATIENT = { "election-timeout": 5_000 };
/** Enough writers at each member that some write while the leadership is handed over. */
const WRITERS = 12;

describe("a store with members of this version and of the last release", () => {
  const release = findRelease(LAST_RELEASE) ?? "";
  let root = "";
  let members: readonly StoreProcess[] = [];
  afterEach(async () => {
    await Promise.all(members.map((member) => member.end("SIGKILL")));
    rmSync(root, { recursive: true, force: true });
  });

  it.skipIf(release === "")(
    "neither loses nor rejects a write during an upgrade and a downgrade",
    async () => {
      root = mkdtempSync(join(tmpdir(), "sagong-versions-"));
      members = await storeCluster(root, { count: 3, flags: { ...COMPARES, ...PATIENT } });
      const current = members.map(({ program }) => program);
      for (const member of members) member.program = release;
      await Promise.all(members.map((member) => member.start()));
      for (const member of members) await waitUntilHealthy(member);

      const endpoints = members.map(({ endpoint }) => endpoint);
      const results: WriteResults[] = [];
      let output = "";
      for (const programs of [current, members.map(() => release)]) {
        for (const [i, member] of members.entries()) {
          // A client stays at the member to which it has moved, so each step has new clients.
          const prefix = `w/${results.length}/`;
          const load = new WriteLoad(endpoints, { writersPerClient: WRITERS, prefix });
          onTestFinished(async () => void (await load.stop()));
          await makeLeader(member, members);
          await member.end("SIGTERM");
          output += member.output;
          member.program = programs[i] ?? "";
          await member.start();
          await waitUntilHealthy(member);
          results.push(await load.stop());
          if (programs !== current) continue;
          // The report goes through the log, also to members that do not know it.
          const client = createEtcdClient(
            { endpoints: [`http://${member.endpoint}`] },
            { clock: realClock() },
          );
          onTestFinished(() => client.close());
          await client.call(MonitorService.methods.reportBackup, { revision: 1 });
        }
      }
      const acknowledged = results.flatMap((one) => one.acknowledged);
      const failures = results.flatMap((one) => one.failures);
      const longestGapMs = Math.max(...results.map((one) => one.longestGapMs));
      const figures = `${acknowledged.length} writes acknowledged, ${failures.length} failed`;
      console.log(`${figures}, ${Math.round(longestGapMs)} ms at most without one`);
      expect(failures, `Errors:\n${[...new Set(failures)].join("\n")}`).toEqual([]);
      for (const member of members) expect(await findMissingKeys(member, acknowledged)).toEqual([]);
      expect(output).toContain("compared");
      expect(output).not.toContain("differ");
    },
    TEST_MS,
  );
});

async function makeLeader(member: StoreProcess, members: readonly StoreProcess[]): Promise<void> {
  const clients = members.map(({ endpoint }) => clientOf(endpoint));
  const states = await Promise.all(clients.map((client) => client.status()));
  const at = states.findIndex(({ header, leader }) => header?.memberId === leader);
  const targetId = states[members.indexOf(member)]?.header?.memberId ?? 0n;
  expect(
    await clients[at]?.call(MaintenanceService.methods.moveLeader, { targetId }),
  ).toBeDefined();
  await Promise.all(clients.map((client) => client.close()));
}

/**
 * Resolves when the member answers a linearizable read, which is what `etcdctl endpoint health`
 * checks.
 */
async function waitUntilHealthy({ endpoint }: StoreProcess): Promise<void> {
  const client = clientOf(endpoint);
  const ask = () => client.range({ key: encodeUtf8("health") }, { timeoutMs: LIMIT_MS });
  await retryUntil(`${endpoint} is healthy`, LIMIT_MS, ask);
  await client.close();
}

/** Acknowledged keys that the member itself does not have. */
async function findMissingKeys(
  { endpoint }: StoreProcess,
  acknowledged: readonly string[],
): Promise<readonly string[]> {
  const client = clientOf(endpoint);
  const key = encodeUtf8("w/");
  const request = { key, rangeEnd: prefixEnd(key), keysOnly: true };
  const { kvs } = await client.range(request, { timeoutMs: LIMIT_MS });
  await client.close();
  const found = new Set(kvs.map((one) => decodeUtf8(one.key)));
  return acknowledged.filter((one) => !found.has(one));
}

function clientOf(endpoint: string): EtcdClient {
  return createEtcdClient({ endpoints: [`http://${endpoint}`] }, { clock: realClock() });
}
