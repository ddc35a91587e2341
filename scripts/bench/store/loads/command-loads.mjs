// @ts-check
/**
 * `sagong kv` on Sagong beside etcdctl on etcd, and `sagong apply` and `get` beside kubectl on one
 * API server. Each figure is the time of a whole process.
 */
import { hash } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { startSagong } from "../../api/start-targets.mjs";
import { median } from "../../shared/statistics.mjs";
import { check, headerOf, withStore } from "../measure.mjs";
import { ensureKeys } from "./call-loads.mjs";
import { runProgram } from "./run-program.mjs";
import { MANY_KEYS } from "./tool-loads.mjs";

/** @typedef {import("./load.mjs").Load} Load */
/** @typedef {import("./load.mjs").Context} Context */
/** @typedef {import("./load.mjs").Figure} Figure */
/** @typedef {import("../../shared/clusters.mjs").Cluster} Cluster */
/** @typedef {(...words: string[]) => ReturnType<typeof runProgram>} Run */
/** @typedef {(run: Run, cluster: Cluster, context: Context) => number | Promise<number>} Work checks the answer, and returns the milliseconds */
/** @typedef {typeof MANY_KEYS} Keys */

const FEW_KEYS = { prefix: "bench/few/", count: 1_000, bytes: 20 };
const MANY_OBJECTS = 100;
/** A round repeats a short command for this time, and takes the median. */
const REPEAT_MS = 250;
const HASH_BYTES = 32;

/** @param {number} [goal] @returns {Figure} */
const time = (goal) => ({
  key: "ms",
  title: "",
  unit: "ms",
  better: "less",
  ...(goal && { goal }),
});
/** @type {Figure} */
const OF_NODE = {
  key: "ofNode",
  title: "multiple of node -e 0",
  unit: "×",
  better: "less",
  limit: 1.5,
};

/** @type {readonly Load[]} */
export const COMMAND_LOADS = [
  kvLoad("put", "kv put", { figures: [time(), OF_NODE] }, (run, cluster) => {
    const { ms, output } = run("put", "greeting", "hello");
    checkOutput(cluster, output, "OK\n");
    return ms;
  }),
  kvLoad("get", "kv get", { figures: [time(), OF_NODE] }, async (run, cluster) => {
    const [key, value] = [Buffer.from("greeting"), Buffer.from("hello")];
    await withStore(cluster.endpoints, (client) => client.put({ key, value }));
    const { ms, output } = run("get", "greeting");
    checkOutput(cluster, output, "greeting\nhello\n");
    return ms;
  }),
  ...[FEW_KEYS, MANY_KEYS].flatMap(loadsOfKeys),
  ...[1, MANY_OBJECTS].flatMap(loadsOfObjects),
];

/** @param {Keys} keys */
function loadsOfKeys(keys) {
  const isLarge = keys === MANY_KEYS;
  /** @type {(name: string, title: string, goal: number, work: Work) => Load} */
  const load = (name, title, goal, work) =>
    kvLoad(
      `${name} ${keys.count}`,
      `${title}, ${keys.count.toLocaleString("en")} keys`,
      {
        figures: [time(isLarge ? goal : undefined)],
        suite: isLarge ? "tools large" : "tools small",
        keys,
      },
      work,
    );
  return [
    load("json", "kv get -w json", 1, (run, cluster) => {
      const { ms, output } = run("get", keys.prefix, "--prefix", "-w", "json");
      check(cluster, "keys came", { asked: keys.count, done: JSON.parse(output).kvs.length });
      return ms;
    }),
    load("keys-only", "kv get --keys-only", 2, (run, cluster) => {
      const { ms, output } = run("get", keys.prefix, "--prefix", "--keys-only");
      check(cluster, "bytes came", { asked: keys.count * (keys.bytes + 2), done: output.length });
      return ms;
    }),
    load("hashkv", "kv endpoint hashkv", 1, async (run, cluster) => {
      const { ms, output } = run("endpoint", "hashkv", "-w", "json");
      const { hash: value, header } = JSON.parse(output)[0].HashKV;
      const { revision } = await withStore(cluster.endpoints, headerOf);
      check(cluster, "revisions were hashed", {
        asked: revision,
        done: value ? header.revision : 0,
      });
      return ms;
    }),
    load("snapshot", "kv snapshot save", 1, (run, cluster, { folder, valueBytes }) => {
      const { ms } = run("snapshot", "save", `${folder}/snapshot.db`);
      const file = readFileSync(`${folder}/snapshot.db`);
      checkOutput(
        cluster,
        hash("sha256", file.subarray(0, -HASH_BYTES)),
        file.subarray(-HASH_BYTES).toHex(),
      );
      if (file.length < keys.count * valueBytes)
        throw new Error(`${cluster.kind}: the snapshot has only ${file.length} bytes`);
      return ms;
    }),
  ];
}

/**
 * @param {string} name
 * @param {string} title
 * @param {Pick<Load, "figures"> & { suite?: Load["suite"], keys?: Keys }} options
 * @param {Work} work
 * @returns {Load}
 */
function kvLoad(name, title, { figures, suite = "tools", keys }, work) {
  return {
    name: `tools kv ${name}`,
    title,
    suite,
    members: [1],
    isCold: true,
    figures,
    run: async (cluster, context) => {
      if (keys) await ensureKeys(cluster, context, keys);
      const program =
        cluster.kind === "etcd" ? [context.programs.etcdctl] : [...cluster.sagong, "kv"];
      /** @type {Run} */
      const run = (...words) =>
        runProgram(
          [...program, `--endpoints=${cluster.endpoints.join()}`, ...words],
          context.folder,
        );
      const ms = await medianOf(() => work(run, cluster, context));
      if (cluster.kind === "etcd" || !figures.includes(OF_NODE)) return { ms };
      return {
        ms,
        ofNode:
          ms / (await medianOf(() => runProgram([process.execPath, "-e", "0"], context.folder).ms)),
      };
    },
  };
}

/** The turn of etcd is that of kubectl. @param {number} count @returns {Load[]} */
function loadsOfObjects(count) {
  const selector = `size=${count}`;
  let generation = 0;
  /** @type {Work} */
  const apply = (run, cluster, { folder }) => {
    const data = `data: {generation: "${generation++}"}`;
    const objects = Array.from(
      { length: count },
      (_, i) =>
        `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: of-${count}-${i}, labels: {size: "${count}"}}\n${data}\n`,
    );
    writeFileSync(`${folder}/objects.yaml`, objects.join("---\n"));
    const { ms, output } = run("apply", "-f", `${folder}/objects.yaml`);
    check(cluster, "objects were applied", {
      asked: count,
      done: output.match(/ (?:created|configured)$/gm)?.length ?? 0,
    });
    return ms;
  };
  /** @type {Work} */
  const get = (run, cluster, context) => {
    if (generation === 0) void apply(run, cluster, context);
    const { ms, output } = run("get", "configmaps", "-l", selector, "-o", "yaml");
    check(cluster, "objects came", {
      asked: count,
      done: output.match(/^ +name: of-/gm)?.length ?? 0,
    });
    return ms;
  };
  return Object.entries({ apply, get }).map(([verb, work]) => ({
    name: `tools kubectl ${verb} ${count}`,
    title: `sagong ${verb} beside kubectl, ${count === 1 ? "1 object" : `${count} objects`}`,
    suite: "tools kubectl",
    members: [1],
    isCold: true,
    figures: [time()],
    run: async (cluster, context) => {
      const kubeconfig = await (apiServer ??= startApiServer(context));
      const program = cluster.kind === "etcd" ? [context.programs.kubectl] : cluster.sagong;
      /** @type {Run} */
      const run = (...words) =>
        runProgram([...program, ...words, `--kubeconfig=${kubeconfig}`], context.folder);
      return { ms: await medianOf(() => work(run, cluster, context)) };
    },
  }));
}

/** The path of its kubeconfig. @type {Promise<string> | undefined} */
let apiServer;

/** @param {Context} context */
async function startApiServer({ folder, untilSuiteEnds }) {
  mkdirSync(`${folder}/api`);
  const { stop } = await startSagong({ node: process.execPath }, `${folder}/api`);
  untilSuiteEnds.defer(stop);
  return `${folder}/api/data/kubeconfig`;
}

/** @param {() => number | Promise<number>} measure */
async function medianOf(measure) {
  const times = [];
  for (const endMs = performance.now() + REPEAT_MS; performance.now() < endMs;)
    times.push(await measure());
  return median(times);
}

/** @param {Cluster} cluster @param {string} output @param {string} expected */
function checkOutput({ kind }, output, expected) {
  if (output !== expected)
    throw new Error(`${kind}: got ${JSON.stringify(output)}, expected ${JSON.stringify(expected)}`);
}
