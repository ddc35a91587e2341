// @ts-check
/** The loads of etcd's own `benchmark`, and gets through the JSON gateway. */
import { h2load } from "../../shared/h2load.mjs";
import { mainThreadMicros } from "../../shared/threads.mjs";
import { valueOf } from "../load/requests.mjs";
import { check, leaderOf, runWithStableLeader, withStore } from "../measure.mjs";
import { ensureKeys } from "./call-loads.mjs";
import { KEY } from "./h2load-loads.mjs";
import { largeKeys } from "./large-loads.mjs";
import { TLS_FILES } from "../../shared/clusters.mjs";
import { runProgram } from "./run-program.mjs";

/** @typedef {import("./load.mjs").Load} Load */
/** @typedef {import("./load.mjs").Context} Context */
/** @typedef {import("./load.mjs").Figure} Figure */
/** @typedef {import("../../shared/clusters.mjs").Cluster} Cluster */

/**
 * @typedef {object} Job
 * @property {(context: Context) => readonly string[]} words
 * @property {number} revisions that each request adds
 */

/** @type {Readonly<Record<"put" | "range", Job>>} */
const JOBS = {
  put: {
    words: ({ valueBytes }) => [
      "put",
      "--key-size=8",
      "--sequential-keys",
      "--key-space-size=100000",
      `--val-size=${valueBytes}`,
    ],
    revisions: 1,
  },
  range: { words: () => ["range", new TextDecoder().decode(KEY)], revisions: 0 },
};
const KINDS = /** @type {const} */ (["put", "range"]);
const COLD_REQUESTS = 3_000;
const MANY_CLIENTS = ["--clients=1000", "--conns=100"];
const GATEWAY_CONNECTIONS = 50;
export const MANY_KEYS = largeKeys(100_000);

/** @param {number} [goal] @returns {Figure} */
const rate = (goal) => ({
  key: "perSecond",
  title: "",
  unit: "/s",
  better: "more",
  ...(goal && { goal }),
});

/** @type {readonly Load[]} */
export const TOOL_LOADS = [
  {
    name: "tools cold",
    title: "benchmark, 1 client, new members",
    suite: "tools cold",
    members: [3],
    isCold: true,
    figures: KINDS.map((key) => ({ ...rate(1), key, title: `first 3,000 ${key}s` })),
    run: runCold,
  },
  // Many clients come first, because they warm the members up soonest.
  ...KINDS.map((kind) =>
    ofThree(`${kind}@1000`, `benchmark ${kind}, 1,000 clients`, {
      figures: [
        rate(),
        { key: "cpuMicros", title: "members' CPU", unit: "µs", better: "less", goal: 3 },
      ],
      run: (cluster, context) =>
        runBenchmark(cluster, context, {
          ...JOBS[kind],
          total: 15_000 * context.seconds,
          flags: MANY_CLIENTS,
        }),
    }),
  ),
  ...KINDS.map((kind) =>
    ofThree(`${kind}@1`, `benchmark ${kind}, 1 client`, {
      figures: [rate(kind === "put" ? 1.3 : 2)],
      run: (cluster, context) =>
        runBenchmark(cluster, context, {
          ...JOBS[kind],
          total: (kind === "put" ? 1_000 : 2_000) * context.seconds,
        }),
    }),
  ),
  ...KINDS.map((kind) =>
    ofThree(`${kind} tls`, `benchmark ${kind}, 100 TLS connections to the leader`, {
      figures: [
        rate(),
        { key: "mainThreadMicros", title: "its main thread", unit: "µs", better: "less" },
      ],
      run: (cluster, context) => runOverTls(cluster, context, JOBS[kind]),
    }),
  ),
  ofOne("stm", "benchmark stm, 20 clients under one lock", {
    figures: [rate(1.5)],
    run: runUnderLock,
  }),
  ofOne("gateway", "gets through the JSON gateway, 50 connections", {
    figures: [rate(2)],
    run: getThroughGateway,
  }),
  {
    ...ofOne("range keys-only", "benchmark range, 100,000 keys without values", {
      figures: [rate(2)],
      run: readKeysOnly,
    }),
    suite: "tools large",
  },
];

/** @param {string} name @param {string} title @param {Pick<Load, "figures" | "run">} work @returns {Load} */
function ofThree(name, title, work) {
  return { name: `tools ${name}`, title, suite: "tools", members: [3], ...work };
}

/** @param {string} name @param {string} title @param {Pick<Load, "figures" | "run">} work @returns {Load} */
function ofOne(name, title, work) {
  return { ...ofThree(name, title, work), members: [1] };
}

/** @param {Cluster} cluster @param {Context} context */
async function runCold(cluster, context) {
  await Promise.all(cluster.members.map((member) => cluster.stopMember(member, "SIGKILL")));
  await cluster.remove();
  cluster.start();
  await cluster.ready();
  const put = await runBenchmark(cluster, context, { ...JOBS.put, total: COLD_REQUESTS });
  const range = await runBenchmark(cluster, context, { ...JOBS.range, total: COLD_REQUESTS });
  return { put: put.perSecond, range: range.perSecond };
}

/** @param {Cluster} cluster @param {Context} context @param {Job} job */
async function runOverTls(cluster, context, job) {
  const { tlsEndpoint = "", child } = await leaderOf(cluster);
  const total = 15_000 * context.seconds;
  const flags = [...MANY_CLIENTS, `--cacert=${TLS_FILES.cert}`];
  // etcd has no main thread that limits it.
  const readMicros = () =>
    cluster.kind === "etcd" ? Number.NaN : mainThreadMicros(child?.pid ?? 0);
  const before = readMicros();
  const figures = await runBenchmark(cluster, context, {
    ...job,
    total,
    flags,
    endpoints: [tlsEndpoint],
  });
  return { ...figures, mainThreadMicros: (readMicros() - before) / total };
}

/** @param {Cluster} cluster @param {Context} context */
function runUnderLock(cluster, context) {
  return runBenchmark(cluster, context, {
    words: () => ["stm", "--stm-locker=lock-client", "--keys=100", "--keys-per-txn=2"],
    flags: ["--clients=20", "--conns=20"],
    total: 400 * context.seconds,
    revisions: 3, // Lock, write and unlock.
  });
}

/** @param {Cluster} cluster @param {Context} context */
async function readKeysOnly(cluster, context) {
  await ensureKeys(cluster, context, MANY_KEYS);
  const words = () => ["range", MANY_KEYS.prefix, "--prefix", "--keys-only"];
  return await runBenchmark(cluster, context, { words, total: 6 * context.seconds, revisions: 0 });
}

/**
 * The tool counts errors, but does not look at answers. The revision shows the writes.
 * @param {Cluster} cluster
 * @param {Context} context
 * @param {Job & { total: number, flags?: readonly string[], endpoints?: readonly string[] }} job
 */
async function runBenchmark(
  cluster,
  context,
  { words, revisions, total: about, flags = [], endpoints = cluster.endpoints },
) {
  const total = Math.ceil(about);
  const { endpoint } = await putKey(cluster, context);
  const command = [
    context.programs.benchmark,
    `--endpoints=${endpoints.join()}`,
    ...flags,
    ...words(context),
    `--total=${total}`,
  ];
  const run = await runWithStableLeader(cluster, endpoint, async () =>
    runProgram(command, context.folder),
  );
  const { output } = run.result;
  const perSecond = Number(/Requests\/sec:\s+([\d.]+)/.exec(output)?.[1]);
  if (!(perSecond > 0) || output.includes("Error distribution"))
    throw new Error(`${cluster.kind} refused calls: ${output.slice(-500)}`);
  check(cluster, "revisions were added", { asked: total * revisions, done: run.revisions });
  return { perSecond, ...run.cpuFor(total) };
}

/** @param {Cluster} cluster @param {Context} context */
async function getThroughGateway(cluster, context) {
  const { endpoint } = await putKey(cluster, context);
  const path = "/v3/kv/range";
  const json = JSON.stringify({ key: KEY.toBase64() });
  const answer = await (await fetch(`${endpoint}${path}`, { method: "POST", body: json })).text();
  const { length } = Buffer.from(JSON.parse(answer).kvs[0].value, "base64");
  check(cluster, "bytes were in the value", { asked: context.valueBytes, done: length });
  const requests = Math.max(GATEWAY_CONNECTIONS, Math.ceil(8_000 * context.seconds));
  const { result, cpuFor } = await runWithStableLeader(cluster, endpoint, () =>
    h2load({
      endpoint,
      path,
      message: json,
      inFlight: GATEWAY_CONNECTIONS,
      requests,
      folder: context.folder,
    }),
  );
  check(cluster, "bytes of answers came", {
    asked: requests * answer.length,
    done: result.dataBytes,
  });
  return { ...result, ...cpuFor(requests) };
}

/** Writes the key that the ranges read, and returns the leader. @param {Cluster} cluster @param {Context} context */
async function putKey(cluster, { valueBytes }) {
  const leader = await leaderOf(cluster);
  await withStore([leader.endpoint], (client) =>
    client.put({ key: KEY, value: valueOf(valueBytes) }),
  );
  return leader;
}
