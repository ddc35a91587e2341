// @ts-check
/** The loads of `npm run bench -- api`. Each load is a function that returns one row. */
import { median, quantile } from "../shared/statistics.mjs";
import { DeliveryTimes, timestampedData } from "./delivery-times.mjs";

const PODS = "/api/v1/namespaces/default/pods";
const CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";

/**
 * @typedef {object} Row
 * @property {string} name
 * @property {string} figure
 * @property {string} target
 * @property {number} [perSecond]
 * @property {number} [apiMicros] CPU time of the API server for one request or event
 * @property {number} [storeMicros] the same for all members of the store
 */

/** @typedef {{ server: import("./api-server.mjs").BenchmarkServer, client: import("./api-client.mjs").ApiClient }} Bench */

/** A pod like those that a deployment creates. @param {string} name @param {object} [spec] */
export const pod = (name, spec = {}) =>
  JSON.stringify({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, labels: { app: "web", "pod-template-hash": "5d4f8c7b9" } },
    spec: {
      ...spec,
      containers: [
        {
          name: "main",
          image: "registry.example/web:1.2.3",
          command: ["web", "--port=8080"],
          env: [{ name: "MODE", value: "production" }],
          ports: [{ containerPort: 8080 }],
          resources: { requests: { cpu: "100m", memory: "64Mi" } },
        },
      ],
    },
  });

/**
 * Calls `act` `count` times, with `inFlight` calls at once, and measures them.
 * @param {Bench} bench
 * @param {{ count: number, inFlight: number, act: (i: number) => Promise<unknown> }} work
 */
async function measureCalls({ server }, { count, inFlight, act }) {
  /** @type {number[]} */
  const times = [];
  let next = 0;
  const before = server.cpuMicros;
  const began = performance.now();
  const worker = async () => {
    while (next < count) {
      const i = next++;
      const at = performance.now();
      await act(i);
      times.push(performance.now() - at);
    }
  };
  await Promise.all(Array.from({ length: inFlight }, worker));
  const seconds = (performance.now() - began) / 1_000;
  const after = server.cpuMicros;
  return {
    perSecond: count / seconds,
    p50Ms: median(times),
    p99Ms: quantile(times, 0.99),
    apiMicros: (after.api - before.api) / count,
    storeMicros: (after.store - before.store) / count,
  };
}

const rate = (/** @type {{ perSecond: number, p50Ms: number, p99Ms: number }} */ result) =>
  `${result.perSecond.toFixed(0)}/s, p50 ${result.p50Ms.toFixed(1)} ms, p99 ${result.p99Ms.toFixed(1)} ms`;

/** @param {Bench} bench @param {{ namespace: string, count: number }} load @returns {Promise<Row>} */
export async function measureCreates(bench, { namespace, count }) {
  const path = `/api/v1/namespaces/${namespace}/pods`;
  const act = (/** @type {number} */ i) =>
    bench.client.send(path, { method: "POST", body: pod(`web-${i}`) });
  const result = await measureCalls(bench, { count, inFlight: 64, act });
  return { name: "create pods", figure: rate(result), target: "1,500/s", ...result };
}

/**
 * @param {Bench} bench
 * @param {{ pods: number, count: number, namespace?: string }} range
 * @returns {Promise<Row>}
 */
export async function measureGets(bench, { pods, count, namespace = "default" }) {
  const path = `/api/v1/namespaces/${namespace}/pods`;
  const act = (/** @type {number} */ i) => bench.client.send(`${path}/web-${(i * 7919) % pods}`);
  const result = await measureCalls(bench, { count, inFlight: 64, act });
  return { name: "get pods", figure: rate(result), target: "5,000/s", ...result };
}

/** @param {Bench} bench @param {{ pods: number, count: number }} range @returns {Promise<Row[]>} */
export async function measureLists(bench, { pods, count }) {
  const forms = {
    JSON: {},
    protobuf: { accept: "application/vnd.kubernetes.protobuf,application/json" },
    "JSON, gzip": { "accept-encoding": "gzip" },
    Table: { accept: "application/json;as=Table;v=v1;g=meta.k8s.io" },
  };
  const rows = [];
  for (const [form, headers] of Object.entries(forms)) {
    let bytes = 0;
    const act = async () => {
      bytes = await bench.client.send(PODS, { headers });
    };
    const result = await measureCalls(bench, { count, inFlight: 1, act });
    const figure = `${result.p50Ms.toFixed(0)} ms, ${(bytes / 1e6).toFixed(1)} MB`;
    rows.push({ name: `list ${pods} pods, ${form}`, figure, target: "150 ms", ...result });
  }
  return rows;
}

/** This number stays below the API server's own limit. */
const MAX_WRITES_IN_FLIGHT = 100;

/**
 * Writes config maps that contain the time at which they were written. The watchers read only that
 * time.
 * @param {Bench} bench
 * @param {{ watchers: number, perSecond: number, seconds: number }} load
 * @returns {Promise<Row>}
 */
export async function measureWatches({ server, client }, { watchers, perSecond, seconds }) {
  // Slightly more writes than requested may start at the end.
  const times = new DeliveryTimes((perSecond * seconds + MAX_WRITES_IN_FLIGHT) * watchers);
  const { metadata } = JSON.parse(await client.read(`${CONFIG_MAPS}?limit=1`));
  const path = `${CONFIG_MAPS}?watch=true&resourceVersion=${metadata.resourceVersion}`;
  const onEnd = () => {};
  const stops = Array.from({ length: watchers }, () =>
    client.begin(path, {}, { onData: times.createWatchReader(), onEnd }),
  );
  await new Promise((resolve) => setTimeout(resolve, 1_000));
  times.clear();
  const before = server.cpuMicros;
  const began = performance.now();
  /** @type {Promise<unknown>[]} */
  const writes = [];
  let written = 0;
  let inFlight = 0;
  for (let ms = 0; ms < seconds * 1_000; ms = performance.now() - began) {
    // If the server does not keep up, writes go as fast as it answers.
    while (written < (ms / 1_000) * perSecond && inFlight < MAX_WRITES_IN_FLIGHT) {
      const data = timestampedData("x".repeat(200));
      const metadata = { name: `event-${written++}-${began.toFixed(0)}` };
      const body = JSON.stringify({ apiVersion: "v1", kind: "ConfigMap", metadata, data });
      inFlight++;
      writes.push(client.send(CONFIG_MAPS, { method: "POST", body }).finally(() => inFlight--));
    }
    await new Promise((resolve) => setTimeout(resolve, 2));
  }
  await Promise.all(writes);
  const end = performance.now() + 30_000;
  while (times.count < written * watchers && performance.now() < end)
    await new Promise((resolve) => setTimeout(resolve, 10));
  const after = server.cpuMicros;
  for (const stop of stops) stop();
  const seen = times.count;
  const took = (performance.now() - began) / 1_000;
  const [p50, p99] = [times.quantile(0.5).toFixed(0), times.quantile(0.99).toFixed(0)];
  return {
    name: `${watchers} watchers, ${(written / seconds).toFixed(0)} writes/s`,
    figure: `p50 ${p50} ms, p99 ${p99} ms, ${(seen / took).toFixed(0)} events/s`,
    target: "p99 50 ms",
    apiMicros: (after.api - before.api) / Math.max(1, seen),
    storeMicros: (after.store - before.store) / written,
  };
}

/**
 * Writes objects directly to the store, as other tools may do.
 * @param {Bench} bench
 * @param {number} count
 */
export async function seedStore({ server }, count) {
  const { createEtcdClient, PutRequest } = await import("@sagong/kv/client");
  const { realClock } = await import("@sagong/base/real");
  const store = createEtcdClient({ endpoints: server.store.endpoints }, { clock: realClock() });
  const key = (/** @type {number} */ i) => Buffer.from(`/registry/configmaps/many/small-${i}`);
  const value = (/** @type {number} */ i) => {
    const metadata = { name: `small-${i}`, namespace: "many", uid: `uid-${i}` };
    return Buffer.from(JSON.stringify({ metadata, data: { i: `${i}` } }));
  };
  const BATCH = 100;
  for (let at = 0; at < count; at += BATCH * 16) {
    const batches = [];
    for (let from = at; from < Math.min(count, at + BATCH * 16); from += BATCH) {
      const size = Math.min(BATCH, count - from);
      const success = Array.from({ length: size }, (_, i) => {
        const put = PutRequest.create({ key: key(from + i), value: value(from + i) });
        return { request: { kind: /** @type {const} */ ("requestPut"), value: put } };
      });
      batches.push(store.txn({ success }));
    }
    await Promise.all(batches);
  }
  await store.close();
}

/** @param {Bench} bench @param {{ objects: number, count: number }} load @returns {Promise<Row>} */
export async function measureSmallObjects(bench, { objects, count }) {
  const path = "/api/v1/namespaces/many/configmaps/small-";
  // The first read of so many objects is slow. That cost belongs to the server's start, so it is
  // not measured as a get.
  await bench.client.send(
    "/api/v1/configmaps?limit=1&resourceVersionMatch=NotOlderThan&resourceVersion=1",
  );
  const act = (/** @type {number} */ i) => bench.client.send(`${path}${(i * 7919) % objects}`);
  const result = await measureCalls(bench, { count, inFlight: 16, act });
  return {
    name: `get of ${objects} small objects`,
    figure: rate(result),
    target: "p99 10 ms",
    ...result,
  };
}
