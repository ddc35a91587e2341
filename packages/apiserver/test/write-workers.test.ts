/** An API server with a real worker thread. The invariants are in `server/workers/write-workers.ts`. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Worker } from "node:worker_threads";
import { seededRandom, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { readAuditPolicy } from "../src/index.js";
import { Closers } from "../src/server/parts/closers.js";
import { startApiServer } from "../src/server/start-api-server.js";
import type { MessageToWorker } from "../src/server/workers/worker-messages.js";
import { type Answer, at, type SentRequest, textAt, Transport } from "./fixture.js";
import { configMap, pod } from "./objects.js";
import { openOneMemberStore } from "./storage/one-member-store.js";

const DEFAULT = "/api/v1/namespaces/default";
const MAPS = `${DEFAULT}/configmaps`;
const ADMISSION = "/apis/admissionregistration.k8s.io/v1";
const opened = new Closers();
let transport: Transport;
let worker: Worker;
let skippedMs = 0;

beforeAll(async () => {
  const dir = mkdtempSync(join(tmpdir(), "sagong-workers-"));
  opened.add(() => rmSync(dir, { recursive: true }));
  const store = await openOneMemberStore();
  opened.add(() => store.close());
  const rules = [{ level: "Metadata", namespaces: ["kube-node-lease"] }];
  const policy = join(dir, "policy");
  writeFileSync(policy, JSON.stringify({ apiVersion: "audit.k8s.io/v1", kind: "Policy", rules }));
  const real = realClock();
  const clock = { ...real, monotonicMs: () => real.monotonicMs() + skippedMs };
  const server = await startApiServer(
    {
      storeEndpoints: store.urls,
      pkiDir: join(dir, "pki"),
      kubeconfig: undefined,
      bindAddress: "127.0.0.1",
      securePort: 0,
      version: "0.0.0",
      audit: {
        policy: readAuditPolicy(policy),
        file: { path: join(dir, "audit") },
        webhook: undefined,
      },
      writeWorkers: 1,
      historyMs: 0, // Stored notes would take versions at any time.
    },
    { clock, random: seededRandom(1), logger: silentLogger },
  );
  opened.add(() => server.close());
  await server.bootstrapped;
  const subject = { commonName: "ann", organization: "system:masters" };
  const admin = await server.pki.clientCertificate("ann", subject);
  const stranger = await server.pki.clientCertificate("jane", {
    commonName: "jane",
    organization: "guests",
  });
  const pairs = { admin, stranger, nobody: undefined };
  transport = new Transport(Number(new URL(server.url).port), server.pki.ca, pairs);
  opened.add(() => transport.close());
  await waitForNewWorker();
});
afterAll(() => opened.close());

/** Sends a request, and finds out whether a worker has answered it. */
async function send(request: SentRequest): Promise<Answer & { readonly inWorker: boolean }> {
  const count = async (): Promise<unknown> => {
    const { text } = await transport.send({ path: "/metrics" });
    return /^sagong_apiserver_worker_writes_total \d+/m.exec(text)?.[0];
  };
  const before = await count();
  const answer = await transport.send(request);
  return { ...answer, inWorker: (await count()) !== before };
}

const post = (path: string, body: unknown) => send({ method: "POST", path, body });
const tryMap = (path = MAPS) => post(`${path}?dryRun=All`, configMap("tried"));

async function waitForNewWorker(): Promise<void> {
  process.once("worker", (started) => (worker = started));
  await vi.waitFor(async () => expect((await tryMap()).inWorker).toBe(true));
}

it.each([1, 2] as const)("a worker creates, updates and patches over HTTP/%i", async (http) => {
  const body = { metadata: { name: `v${http}` }, data: { word: "사공" }, odd: 1 };
  const path = `${MAPS}/v${http}`;
  const created = await send({ method: "POST", path: MAPS, body, http });
  expect(created).toMatchObject({ status: 201, inWorker: true });
  expect(created.headers["warning"]).toContain("unknown field");
  expect(at(created.json(), "data.word")).toBe("사공");
  expect((await send({ path })).json()).toEqual(created.json());
  const put = { method: "PUT", path, http, body: { ...created.json(), data: { word: "b" } } };
  expect(await send(put)).toMatchObject({ status: 200, inWorker: true });
  expect(await send(put)).toMatchObject({ status: 409, inWorker: true });
  const headers = { "content-type": "application/merge-patch+json" };
  const patched = await send({ method: "PATCH", path, http, headers, body: { data: { c: "d" } } });
  expect(patched.inWorker).toBe(true);
  expect(at(patched.json(), "data")).toEqual({ word: "b", c: "d" });
  expect((await send({ path: "/sagong/changes?user=ann" })).text).toContain(`"name":"v${http}"`);
});

it.each(["{", '{"data":1}', '{"metadata":{"name":"Bad_"}}'])(
  "a worker refuses %s like the main thread, which keeps audited writes",
  async (body) => {
    const audited = await post("/api/v1/namespaces/kube-node-lease/configmaps", body);
    expect(audited.inWorker).toBe(false);
    const { status, text } = audited;
    expect(await post(MAPS, body)).toMatchObject({ status, text, inWorker: true });
  },
);

it("a worker gets neither unauthorized writes nor those of a transaction", async () => {
  const request = { method: "POST", path: MAPS, body: configMap("never") };
  expect(await send({ ...request, as: "stranger" })).toMatchObject({
    status: 403,
    inWorker: false,
  });
  expect((await post("/sagong/transaction", { requests: [request, request] })).status).toBe(409);
  expect((await send({ path: `${MAPS}/never` })).status).toBe(404);
});

it("a quota applies (W1)", async () => {
  const place = "/api/v1/namespaces/kube-public";
  const hard = { configmaps: "0" };
  const body = { metadata: { name: "none" }, spec: { hard }, status: { hard, used: hard } };
  await post(`${place}/resourcequotas`, body);
  await send({ method: "PUT", path: `${place}/resourcequotas/none/status`, body });
  await expect.poll(() => tryMap(`${place}/configmaps`)).toMatchObject({ status: 403 });
  expect((await tryMap()).inWorker).toBe(true);
});

const metadata = { name: "a.example.com" };
const rules = [
  { apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["configmaps"] },
];

async function expectMainThreadWhileStored(path: string, content: object): Promise<void> {
  expect((await post(path, { metadata, ...content })).status).toBe(201);
  await expect.poll(async () => (await tryMap()).text).toContain(metadata.name);
  expect((await post(`${DEFAULT}/secrets?dryRun=All`, { metadata })).inWorker).toBe(true);
  await send({ method: "DELETE", path: `${path}/${metadata.name}` });
  await expect.poll(tryMap).toMatchObject({ status: 201, inWorker: true });
}

it.each(["mutating", "validating"])("a %s webhook applies (W1)", async (type) => {
  const clientConfig = { service: { namespace: "default", name: "missing" } };
  const webhooks = [
    { ...metadata, rules, clientConfig, sideEffects: "None", admissionReviewVersions: ["v1"] },
  ];
  await expectMainThreadWhileStored(`${ADMISSION}/${type}webhookconfigurations`, { webhooks });
});

const expression = `Object{data: {"by": "${metadata.name}"}}`;
const mutations = [{ patchType: "ApplyConfiguration", applyConfiguration: { expression } }];

it.each([
  ["mutating", { mutations, reinvocationPolicy: "Never" }, {}],
  ["validating", { validations: [{ expression: "false" }] }, { validationActions: ["Deny"] }],
])("a %s policy applies (W1)", async (type, policy, binding) => {
  const spec = { ...policy, matchConstraints: { resourceRules: rules } };
  expect((await post(`${ADMISSION}/${type}admissionpolicies`, { metadata, spec })).status).toBe(
    201,
  );
  await expectMainThreadWhileStored(`${ADMISSION}/${type}admissionpolicybindings`, {
    spec: { ...binding, policyName: metadata.name },
  });
});

it("a worker waits for the limit range that was written before its job (W2)", async () => {
  await post(`${DEFAULT}/serviceaccounts`, { metadata: { name: "default" } });
  await post(`${DEFAULT}/pods`, pod("first"));
  const range = (name: string, amounts: object) => {
    const spec = { limits: [{ type: "Container", default: amounts }] };
    return post(`${DEFAULT}/limitranges`, { metadata: { name }, spec });
  };
  const version = Number(
    textAt((await range("a", { cpu: "1" })).json(), "metadata.resourceVersion"),
  );
  // Naming a version of the future has the same effect as a slow watch.
  const posted = vi
    .spyOn(worker, "postMessage")
    .mockImplementationOnce((message: MessageToWorker) => {
      const written = [...message.written].map(([folder]) => [folder, version + 1] as const);
      worker.postMessage({ ...message, written: new Map(written) }, []);
    });
  const created = post(`${DEFAULT}/pods`, pod("second"));
  await vi.waitFor(() => expect(posted).toHaveBeenCalled());
  await range("b", { memory: "1Gi" });
  const limits = at((await created).json(), "spec.containers.0.resources.limits");
  expect(limits).toEqual({ cpu: "1", memory: "1Gi" });
});

it("a worker gives contended patches back, and each is stored once (W4)", async () => {
  await post(MAPS, { metadata: { name: "busy", finalizers: ["a.example/first"] } });
  const path = `${MAPS}/busy`;
  const headers = { "content-type": "application/json-patch+json" };
  const statuses = await Promise.all(
    Array.from({ length: 50 }, async (_, i) => {
      const body = [{ op: "add", path: "/metadata/finalizers/-", value: `a.example/n${i}` }];
      return (await transport.send({ method: "PATCH", path, http: 2, headers, body })).status;
    }),
  );
  expect(new Set(statuses)).toEqual(new Set([200]));
  expect(at((await send({ path })).json(), "metadata.finalizers")).toHaveLength(51);
});

it("a dead worker fails its job, and is replaced after a minute (W3)", async () => {
  vi.spyOn(worker, "postMessage").mockImplementationOnce(() => void worker.terminate());
  expect((await post(MAPS, configMap("lost"))).status).toBe(500);
  expect(await post(MAPS, configMap("lost"))).toMatchObject({ status: 201, inWorker: false });
  skippedMs += 60_000;
  await waitForNewWorker();
});
