// @ts-check
/**
 * The cost of authorization, admission and the audit log for everyday requests. The same pods are
 * created and read at two API servers on one store: one has all three features, the other has none.
 * The servers take short turns, and each turn is compared with the neighbouring turn of the other
 * server. This reduces the influence of other work on the machine.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { median } from "../shared/statistics.mjs";
import { ApiClient } from "./api-client.mjs";
import { measureCreates, measureGets } from "./api-loads.mjs";

const POLICY = {
  kind: "Policy",
  apiVersion: "audit.k8s.io/v1",
  omitStages: ["RequestReceived"],
  rules: [{ level: "Metadata" }],
};
/**
 * Plug-ins that only check objects. Plug-ins that complete objects stay enabled at both servers, so
 * that the pods are equal.
 */
const CHECKS = [
  "NamespaceLifecycle",
  "LimitRanger",
  "NodeRestriction",
  "PodSecurity",
  "RuntimeClass",
  "MutatingAdmissionPolicy",
  "MutatingAdmissionWebhook",
  "ValidatingAdmissionPolicy",
  "ValidatingAdmissionWebhook",
  "ResourceQuota",
];
const CONNECTIONS = 4;
/** The number of pods that are created first, while V8 compiles the code. */
const WARM_UP_PODS = 5_000;

/** @typedef {import("./api-loads.mjs").Row} Row */
/** @typedef {import("./api-loads.mjs").Bench} Bench */

/**
 * @param {Bench & { folder: string }} bench
 * @param {{ count: number, rounds: number }} load
 * @returns {Promise<Row[]>}
 */
export async function measureWatchedRequests({ server, folder }, { count, rounds }) {
  /** @type {Record<string, Row[]>} */
  const rows = {};
  const benches = await startTwoServers(server, folder);
  /** @type {(load: string, act: (bench: Bench, namespace: string, isWarmUp: boolean) => Promise<Row>) => Promise<void>} */
  const takeTurns = async (load, act) => {
    for (let round = 0; round <= rounds; round++) {
      // The two servers take turns at going first.
      for (const [name, bench] of round % 2 === 0 ? benches : benches.toReversed()) {
        const row = await act(bench, `${name}-${round}`, round === 0);
        if (round > 0) (rows[`${load}, ${name}`] ??= []).push(row);
      }
    }
  };
  await takeTurns("create pods", async (bench, namespace, isWarmUp) => {
    const body = JSON.stringify({ metadata: { name: namespace } });
    await bench.client.send("/api/v1/namespaces", { method: "POST", body });
    return measureCreates(bench, { namespace, count: isWarmUp ? WARM_UP_PODS : count });
  });
  // The gets run after all creates. Otherwise garbage of the creates would be collected during the
  // gets, at random for one server or the other.
  await takeTurns("get pods", (bench, namespace, isWarmUp) => {
    const pods = isWarmUp ? WARM_UP_PODS : count;
    return measureGets(bench, { namespace, pods, count: pods * 4 });
  });
  for (const [, bench] of benches) {
    bench.client.close();
    await bench.server.stopApi();
  }
  return ["create pods", "get pods"].flatMap((load) => {
    const [none = [], all = []] = [rows[`${load}, none`], rows[`${load}, all`]];
    const rates = all.map(({ perSecond = 0 }, i) => perSecond / (none[i]?.perSecond ?? 0));
    const slower = (1 - median(rates)) * 100;
    const cpu = (sumOf(all) / sumOf(none) - 1) * 100;
    const cost = {
      name: `${load}, cost of all`,
      figure: `${slower.toFixed(1)} % fewer a second, ${cpu.toFixed(0)} % more CPU`,
      target: "10 %",
    };
    return [medianRow(`${load}, none`, none), medianRow(`${load}, all`, all), cost];
  });
}

/**
 * @param {import("./api-server.mjs").BenchmarkServer} server the server whose store both use
 * @param {string} folder
 * @returns {Promise<[string, Bench][]>}
 */
async function startTwoServers(server, folder) {
  const [plain, watched] = [`${folder}/plain`, `${folder}/watched`];
  for (const one of [plain, watched]) mkdirSync(one, { recursive: true });
  writeFileSync(`${watched}/policy.yaml`, JSON.stringify(POLICY));
  const servers = {
    none: server.addServer(plain, [
      "--authorization-mode=AlwaysAllow",
      `--disable-admission-plugins=${CHECKS.join()}`,
    ]),
    all: server.addServer(watched, [
      `--audit-policy-file=${watched}/policy.yaml`,
      `--audit-log-path=${watched}/audit.log`,
    ]),
  };
  /** @type {[string, Bench][]} */
  const benches = [];
  for (const [name, one] of Object.entries(servers)) {
    await one.startApi();
    benches.push([name, { server: one, client: await ApiClient.connect(one, CONNECTIONS) }]);
  }
  return benches;
}

/** Sum of the API server's CPU time. @param {Row[]} rows */
function sumOf(rows) {
  return rows.reduce((sum, { apiMicros = 0 }) => sum + apiMicros, 0);
}

/** @param {string} name @param {Row[]} rows */
function medianRow(name, rows) {
  const perSecond = median(rows.map((row) => row.perSecond ?? 0));
  return {
    name,
    figure: `${perSecond.toFixed(0)}/s`,
    target: "",
    perSecond,
    apiMicros: sumOf(rows) / rows.length,
    storeMicros: median(rows.map(({ storeMicros = 0 }) => storeMicros)),
  };
}
