/** Reports to a real member, and reads what the member then shows. */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Clock, encodeUtf8, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { expect, it, onTestFinished, vi } from "vitest";
import { createEtcdClient, type EtcdClient, MonitorService } from "../../client/index.ts";
import { loadStoreConfig } from "../../config/load-store-config.ts";
import { type RunningStore, startStore } from "../../member/daemon.ts";
import { reportProgress } from "./report-progress.ts";

const clock = realClock();
const { inspect, reportBackup } = MonitorService.methods;
const HASTY: Clock = {
  wallMs: () => clock.wallMs(),
  monotonicMs: () => clock.monotonicMs(),
  schedule: (ms, run) => clock.schedule(ms / 500, run),
};

async function start(dir: string): Promise<{ store: RunningStore; client: EtcdClient }> {
  const urls = ["listen-client-urls", "advertise-client-urls", "listen-peer-urls"];
  const flags = urls.map((name) => `--${name}=http://127.0.0.1:0`);
  const loaded = loadStoreConfig([`--data-dir=${dir}`, ...flags], {});
  if (loaded.kind !== "config") throw new Error(JSON.stringify(loaded));
  const store = await startStore(loaded.config, { clock, logger: silentLogger, randomSeed: 1 });
  const client = createEtcdClient({ endpoints: store.clientUrls }, { clock });
  onTestFinished(() => client.close().then(() => store.close()));
  return { store, client };
}

async function readBackupSeconds({ clientUrls }: RunningStore): Promise<number> {
  const text = await (await fetch(`${clientUrls[0]}/metrics`)).text();
  return Number(/^sagong_store_backup_timestamp_seconds (.+)/m.exec(text)?.[1] ?? 0);
}

it("keeps an idle store's backup fresh, lets one that lags age, and survives a restart", async () => {
  const dir = await mkdtemp(join(tmpdir(), "sagong-progress-"));
  onTestFinished(() => rm(dir, { recursive: true, force: true }));
  const { store, client } = await start(dir);
  expect((await client.call(inspect, {})).backup).toBeUndefined();

  const stopping = new AbortController();
  const told: string[] = [];
  const storedRevision = vi.fn<() => number>(() => 1);
  const options = { client, clock: HASTY, signal: stopping.signal };
  const ended = reportProgress({ ...options, tell: (text) => told.push(text) }, storedRevision);
  await expect.poll(() => readBackupSeconds(store)).toBeGreaterThan(0);
  const first = await readBackupSeconds(store);
  await expect.poll(() => readBackupSeconds(store)).toBeGreaterThan(first);

  const { header } = await client.put({ key: encodeUtf8("a") });
  expect(header?.revision).toBe(2);
  storedRevision.mockClear();
  await expect.poll(() => storedRevision.mock.calls.length).toBeGreaterThan(20);
  expect((await client.call(inspect, {})).backup?.revision).toBe(1);
  storedRevision.mockReturnValue(2);
  await expect.poll(async () => (await client.call(inspect, {})).backup?.revision).toBe(2);
  stopping.abort();
  await ended;
  expect(told).toEqual([]);

  await client.call(reportBackup, { revision: 2, ageMs: 3_600_000 });
  await client.call(reportBackup, { revision: 1 });
  await expect(client.call(reportBackup, { revision: 3 })).rejects.toThrow(
    "revision is 3, expected 0 to 2",
  );
  await store.close();
  const again = await start(dir);
  await again.client.range({ key: encodeUtf8("a") });
  expect((await again.client.call(inspect, {})).backup?.ageMs).toBeGreaterThanOrEqual(3_600_000);
  await again.client.call(reportBackup, { revision: 0 });
  expect(await readBackupSeconds(again.store)).toBe(0);
});
