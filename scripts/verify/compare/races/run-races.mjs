// @ts-check
/** Runs all races with one seed, and judges the kinds of errors by those of kube-apiserver. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { BenchmarkServer } from "../../../bench/api/api-server.mjs";
import { freePorts } from "../../../bench/shared/clusters.mjs";
import { KubeApiServer } from "../kube-apiserver.mjs";
import { RunningServer } from "../validation/ask-server.mjs";
import { LIMIT_RACES, SERVICE_RANGES } from "./limit-races.mjs";
import { COUNTERS, OBJECT_RACES } from "./object-races.mjs";
import { Race } from "./race.mjs";

export const ANSWERS = new URL("answers.json", import.meta.url);
export const RACES = { ...OBJECT_RACES, ...LIMIT_RACES };
const FLAGS = [
  `--service-cluster-ip-range=${SERVICE_RANGES.ips}`,
  `--service-node-port-range=${SERVICE_RANGES.nodePorts}`,
  "--disable-admission-plugins=ServiceAccount",
];

/** @returns {{ errors: readonly string[], warnings: Readonly<Record<string, readonly string[]>> }} */
export function readAnswers() {
  return JSON.parse(readFileSync(ANSWERS, "utf8"));
}

/**
 * Starts two API servers on a new store. One server alone could order the writes in its memory.
 * @param {string} [binary] a kube-apiserver. Default: Sagong's API server.
 */
export async function startServers(binary) {
  const folder = mkdtempSync(`${tmpdir()}/sagong-races-`);
  const around = new BenchmarkServer(
    { folder, profile: undefined, checkout: undefined },
    await freePorts(2),
  );
  /** @type {KubeApiServer[]} */
  const originals = [];
  /** @type {RunningServer[]} */
  const servers = [];
  const stop = async () => {
    for (const server of servers) server.close();
    await Promise.all(originals.map((one) => one.stop("SIGKILL")));
    await around.stop();
    rmSync(folder, { recursive: true, force: true });
  };
  try {
    around.store.start();
    await around.store.ready();
    for (const own of [`${folder}/first`, `${folder}/second`]) {
      if (binary === undefined) {
        const server = around.addServer(own, FLAGS);
        await server.startApi();
        servers.push(new RunningServer({ url: server.url, options: server.tls }));
      } else {
        const server = new KubeApiServer(own);
        originals.push(server);
        await server.start({ binary, endpoints: around.store.endpoints, flags: FLAGS });
        servers.push(new RunningServer(server));
      }
    }
    await prepareRaces(servers);
    return { servers, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

/** @param {readonly RunningServer[]} servers */
export async function prepareRaces(servers) {
  const definitions = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
  await new Race(servers, "", 0).must("create", definitions, COUNTERS);
}

/**
 * Returns the broken promises, and the kind of each error. Both begin with the race's name.
 * @param {readonly RunningServer[]} servers @param {number} seed
 */
export async function runRaces(servers, seed, names = Object.keys(RACES)) {
  /** @type {{ faults: string[], errors: string[], requests: number }} */
  const result = { faults: [], errors: [], requests: 0 };
  for (const [name, run] of Object.entries(RACES).filter(([one]) => names.includes(one))) {
    const race = new Race(servers, `${name}-${seed}`, seed);
    await race.must("create", "/api/v1/namespaces", { metadata: { name: race.namespace } });
    await run(race);
    result.faults.push(...race.faults.map((fault) => `${name}, seed ${seed}: ${fault}`));
    result.errors.push(...race.errors.map((error) => `${name} ${error}`));
    result.requests += race.requests;
  }
  return result;
}

/** @param {readonly string[]} own @param {readonly string[]} theirs */
export function findForeignErrors(own, theirs) {
  return [...new Set(own)].filter((error) => !theirs.includes(error));
}
