import { X509Certificate } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  BACKUP,
  withBackupConditions,
  type BackupState,
  deliveriesOf,
  NOTIFY_SECRET,
} from "@sagong/addons/annotations";
import {
  CRON_JOBS,
  EVENTS,
  INGRESSES,
  JOBS,
  LEASES,
  NAMESPACES,
  NODES,
  PERSISTENT_VOLUME_CLAIMS,
  PODS,
  SECRETS,
  STATEFUL_SETS,
} from "@sagong/api";
import { RELEASE, RELEASED_BY } from "@sagong/api/extensions";
import { microTimeText, timeText } from "@sagong/api/meta";
import { ApiServer } from "@sagong/apiserver";
import { seededRandom, silentLogger as logger, VirtualClock } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { ApiCalls } from "@sagong/client/objects";
import { openPki } from "@sagong/client/pki";
import { expect, it, onTestFinished, vi } from "vitest";
import { openMemoryCluster } from "../fork/memory-cluster.ts";
import { Notifier } from "./notifier.ts";

const namespace = "shop";
const WEBHOOK = { namespace, name: NOTIFY_SECRET };
const LEASE = { namespace: "kube-system", name: "kube-controller-manager" };
const STATUS = { type: "merge", subresource: "status" } as const;
const HOUR_MS = 3_600_000;

async function openApiServer() {
  const clock = realClock();
  const cluster = await openMemoryCluster({ clock });
  const dir = mkdtempSync(join(tmpdir(), "sagong-notify-"));
  const pki = await openPki(dir, { clock });
  const pair = await pki.clientCertificate("a", {
    commonName: "a",
    organization: "system:masters",
  });
  rmSync(dir, { recursive: true });
  const { client, registry, schema } = cluster;
  const around = { client, registry, schema, clock, logger, random: seededRandom(1) };
  const api = await ApiServer.listen(
    { host: "127.0.0.1", port: 0, tls: { ...pki.apiServer, ca: pki.ca }, version: "test" },
    { ...around, isStoreReady: async () => true, nodeClient: { ...pair, ca: pki.ca } },
  );
  onTestFinished(() => api.close().then(() => cluster.close()));
  const access = { caData: pki.ca, certData: pair.cert, keyData: pair.key, token: undefined };
  const server = `https://127.0.0.1:${api.port}`;
  const config = { ...access, server, objectServer: undefined, namespace, skipTlsVerify: false };
  return { client, pair, config };
}

/** Two controller managers, of which `a` leads, and one node. */
async function openShop() {
  const { client, pair, config } = await openApiServer();
  const clock = new VirtualClock(Date.now());
  const world: { usedPercent?: number | undefined; error?: string | undefined } = {};
  const sent: string[] = [];
  const post = async (_: string, body: string) => {
    sent.push(body);
    return world.error;
  };
  const json = Reflect.get(ApiCalls.prototype, "json");
  const stats = vi.spyOn(ApiCalls.prototype, "json");
  stats.mockImplementation(async function (this: ApiCalls, request) {
    if (!request.path.includes("/proxy/")) return json.call(this, request);
    if (world.usedPercent === undefined) throw new Error("no answer");
    return {
      node: { fs: { capacityBytes: 100, availableBytes: 100 - world.usedPercent } },
      pods: [],
    };
  });
  const notifiers = ["a", "b"].map(
    (name) => new Notifier(name, { config, currentCertificate: undefined, clock, logger, post }),
  );
  onTestFinished(() => {
    vi.restoreAllMocks();
    for (const one of notifiers) one.close();
  });
  for (const name of [namespace, "kube-system"])
    await client.create(NAMESPACES, { metadata: { name } });
  await client.create(SECRETS, { metadata: WEBHOOK, stringData: { webhook: "http://a.test" } });
  await client.create(NODES, { metadata: { name: "n" } });
  await client.create(LEASES, { metadata: LEASE });
  const elect = (holderIdentity: string) => {
    const spec = { holderIdentity, acquireTime: microTimeText(clock.wallMs()) };
    return client.patch(LEASES, LEASE, { spec }, { type: "merge" });
  };
  await elect("a");
  /** Resolves with the new messages, one per line. */
  const checkAfter = async (ms = 30_000) => {
    clock.advance(ms);
    for (const one of notifiers.toReversed()) await one.check([namespace]);
    return sent.splice(0).join("\n");
  };
  return { client, pair, clock, world, elect, checkAfter };
}

it("sends a lost server once for each loss, and no reboot", async () => {
  const { client, clock, elect, checkAfter } = await openShop();
  const setReady = (status: string) => {
    const conditions = [{ type: "Ready", status, lastTransitionTime: timeText(clock.wallMs()) }];
    return client.patch(NODES, { name: "n" }, { status: { conditions } }, STATUS);
  };
  for (const next of ["b", "a"]) {
    await setReady("Unknown");
    expect(await checkAfter(40_000)).toBe("");
    expect(await checkAfter(20_000)).toMatch(/^.*"server-lost".*node\/n is not ready.*$/);
    await elect(next);
    await setReady("False");
    expect([await checkAfter(), await checkAfter()]).toEqual(["", ""]);
    await setReady("True");
    expect(await checkAfter()).toBe("");
  }
});

it("sends a filling disk again only after it has had room", async () => {
  const { world, checkAfter } = await openShop();
  const reported = [];
  for (const percent of [79, 80, 78, 81, undefined, 99, 70, 85]) {
    world.usedPercent = percent;
    if (await checkAfter()) reported.push(percent);
  }
  expect(reported).toEqual([80, 85]);
});

it("sends once while the store refuses writes, even if the leader changes afterwards", async () => {
  const { world, elect, checkAfter } = await openShop();
  const update = vi.spyOn(ApiCalls.prototype, "update").mockRejectedValue(new Error("no space"));
  world.usedPercent = 99;
  expect(await checkAfter()).toContain("99 % full");
  expect(await checkAfter()).toBe("");
  update.mockRestore();
  await elect("b");
  expect([await checkAfter(10_000), await checkAfter()]).toEqual(["", ""]);
});

it("retries with delays up to a limit, and records the failure", async () => {
  const { client, world, checkAfter } = await openShop();
  Object.assign(world, { usedPercent: 90, error: "status 500" });
  await checkAfter();
  expect(await checkAfter(9_000)).toBe("");
  for (let hour = 0; hour < 33; hour++) await checkAfter(HOUR_MS);
  expect(deliveriesOf(await client.get(SECRETS, WEBHOOK))).toMatchObject({
    "disk-filling/n": { attempts: 32, error: "status 500" },
  });
});

it("sends the failed releases of its own namespace, without secrets", async () => {
  const { client, checkAfter } = await openShop();
  const failure = { reason: "web crashes", details: ["cannot call http://a.test"] };
  const release = { number: 1, project: "shop", state: "failed", author: "ann", startedAt: "" };
  const record = {
    type: RELEASE,
    stringData: { summary: JSON.stringify({ ...release, failure }) },
  };
  await client.create(SECRETS, { ...record, metadata: { namespace: "kube-system", name: "r" } });
  expect(await checkAfter()).toBe("");
  await client.create(SECRETS, { ...record, metadata: { namespace, name: "r" } });
  expect(await checkAfter()).toMatch(/"release-failed".*web crashes.*cannot call \*\*\*/);
  expect(await checkAfter()).toBe("");
});

/** Adds the service `web`. The result lets its container crash after a run of 20 s. */
async function addService(
  { client, clock }: Awaited<ReturnType<typeof openShop>>,
  labels: Readonly<Record<string, string>> = { [RELEASED_BY]: namespace },
) {
  const template = {
    metadata: { labels: { app: "web" } },
    spec: { nodeName: "n", containers: [{ name: "web", image: "web" }] },
  };
  const { metadata } = await client.create(STATEFUL_SETS, {
    metadata: { namespace, name: "web", labels },
    spec: { selector: { matchLabels: { app: "web" } }, template },
  });
  const owner = { apiVersion: "apps/v1", kind: "StatefulSet", name: "web", uid: metadata.uid };
  const key = { namespace, name: "web-0" };
  const ownerReferences = [{ ...owner, controller: true }];
  await client.create(PODS, { metadata: { ...key, ownerReferences }, spec: template.spec });
  let restartCount = 0;
  return () => {
    const [startedAt, finishedAt] = [timeText(clock.wallMs() - 20_000), timeText(clock.wallMs())];
    const container = {
      ...template.spec.containers[0],
      ready: true,
      restartCount: ++restartCount,
      state: { running: { startedAt: finishedAt } },
      lastState: { terminated: { exitCode: 3, startedAt, finishedAt } },
    };
    const status = { phase: "Running", containerStatuses: [container] };
    return client.patch(PODS, key, { status }, STATUS);
  };
}

it("sends the first crash of a released service, and another only after a quiet hour", async () => {
  const shop = await openShop();
  const crash = await addService(shop);
  await crash();
  expect(await shop.checkAfter()).toMatch(/^.*"service-crashed".*"web".*has crashed.*code 3.*$/);
  expect(await shop.checkAfter(HOUR_MS / 2)).toBe("");
  await crash();
  expect([await shop.checkAfter(), await shop.checkAfter(HOUR_MS)]).toEqual(["", ""]);
  await crash();
  expect(await shop.checkAfter()).toContain("keeps crashing");
});

it("sends only the second crash of a workload that no release has made", async () => {
  const shop = await openShop();
  const crash = await addService(shop, {});
  await crash();
  expect(await shop.checkAfter()).toBe("");
  await crash();
  expect(await shop.checkAfter()).toContain("keeps crashing");
});

it("sends no crash for a container that has ended with its server", async () => {
  const shop = await openShop();
  const crash = await addService(shop);
  await crash();
  await shop.client.create(EVENTS, {
    metadata: { namespace: "default", name: "start" },
    involvedObject: { kind: "Node", name: "n", uid: "n" },
    reason: "Starting",
    lastTimestamp: timeText(shop.clock.wallMs()),
  });
  expect(await shop.checkAfter()).toBe("");
});

it("sends no crash during a release, but after a killed one", async () => {
  const shop = await openShop();
  const crash = await addService(shop);
  const release = { number: 1, project: "shop", state: "pending", author: "ann", startedAt: "" };
  const stringData = { summary: JSON.stringify(release) };
  await shop.client.create(SECRETS, {
    metadata: { namespace, name: "r" },
    type: RELEASE,
    stringData,
  });
  await crash();
  expect([await shop.checkAfter(), await shop.checkAfter(HOUR_MS / 2)]).toEqual(["", ""]);
  await crash();
  expect(await shop.checkAfter()).toContain("keeps crashing");
});

it("sends a failed backup, and later an overdue one", async () => {
  const { client, clock, checkAfter } = await openShop();
  const metadata = { namespace, name: "data" };
  await client.create(PERSISTENT_VOLUME_CLAIMS, {
    metadata,
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
  });
  await client.create(PODS, {
    metadata: { ...metadata, annotations: { [BACKUP]: "settings" } },
    spec: {
      containers: [{ name: "db", image: "db", volumeMounts: [{ name: "v", mountPath: "/v" }] }],
      volumes: [{ name: "v", persistentVolumeClaim: { claimName: "data" } }],
    },
  });
  const report = (reason: BackupState["reason"]) => {
    const conditions = withBackupConditions({
      reason,
      detail: "no bucket",
      dueAtMs: clock.wallMs(),
    });
    return client.patch(PERSISTENT_VOLUME_CLAIMS, metadata, { status: { conditions } }, STATUS);
  };
  await report("BackupFailed");
  expect(await checkAfter()).toMatch(/"backup-overdue".*no bucket/);
  await report("Saved");
  expect(await checkAfter()).toBe("");
  expect(await checkAfter(2 * HOUR_MS)).toContain("has a backup that was due");
});

it("sends a scheduled job that hangs, and one that fails after a success", async () => {
  const { client, clock, checkAfter } = await openShop();
  const metadata = { namespace, name: "report" };
  const template = { spec: { restartPolicy: "Never", containers: [{ name: "c", image: "i" }] } };
  const cron = await client.create(CRON_JOBS, {
    metadata,
    spec: {
      schedule: "* * * * *",
      concurrencyPolicy: "Forbid",
      jobTemplate: { spec: { template } },
    },
  });
  const report = (status: object) => client.patch(CRON_JOBS, metadata, { status }, STATUS);
  const before = timeText(clock.wallMs() - 60_000);
  await report({ active: [metadata], lastScheduleTime: before });
  expect(await checkAfter()).toBe("");
  expect(await checkAfter(HOUR_MS)).toMatch(/"job-failed".*creates no new job/);
  await report({ active: null, lastSuccessfulTime: before });
  expect(await checkAfter()).toBe("");
  const owner = { apiVersion: "batch/v1", kind: "CronJob", name: "report", uid: cron.metadata.uid };
  const ownerReferences = [{ ...owner, controller: true }];
  await client.create(JOBS, { metadata: { ...metadata, ownerReferences }, spec: { template } });
  const failure = { status: "True", reason: "DeadlineExceeded" };
  const conditions = ["FailureTarget", "Failed"].map((type) => ({ ...failure, type }));
  await client.patch(JOBS, metadata, { status: { conditions, startTime: before } }, STATUS);
  expect(await checkAfter()).toMatch(/"job-failed".*has failed.*x-deadline/);
  expect(await checkAfter()).toBe("");
});

it("sends an expiring certificate if an ingress uses it", async () => {
  const { client, clock, pair, checkAfter } = await openShop();
  const stringData = { "tls.crt": pair.cert, "tls.key": pair.key };
  for (const name of ["used", "unused"])
    await client.create(SECRETS, { metadata: { namespace, name }, stringData });
  const spec = { tls: [{ secretName: "used" }], rules: [{ host: "shop.test" }] };
  await client.create(INGRESSES, { metadata: { namespace, name: "web" }, spec });
  const leftMs = Date.parse(new X509Certificate(pair.cert).validTo) - clock.wallMs();
  expect(await checkAfter(leftMs - 15 * 24 * HOUR_MS)).toBe("");
  expect(await checkAfter(48 * HOUR_MS)).toMatch(
    /^.*"certificate-expiring".*secret\/used .* expires in 13d.*$/,
  );
});
