// @ts-check
/**
 * `npm run verify -- compare-kube-apiserver`: runs a real kube-apiserver and Sagong's API server on
 * one store. Each server writes objects of many kinds, and both servers must return the same
 * objects. The script starts its own processes on free loopback ports.
 */
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { request } from "node:https";
import { tmpdir } from "node:os";
import { findKubeApiServer } from "./compare/find-kube-apiserver.mjs";
import { readCommandLine, exitWithUsageError } from "../lib/command-line.mjs";
import { prepare } from "../lib/prepare.mjs";

const HELP = `npm run verify -- compare-kube-apiserver [--binary FILE]

  --binary FILE   a kube-apiserver of release 1.20 or later (default: that of \`npm run tools\`)`;

const { flags } = readCommandLine(HELP, {
  binary: { type: "string" },
});
const binary = flags.binary ?? findKubeApiServer();
if (binary === undefined) {
  exitWithUsageError(
    "there is no kube-apiserver: `npm run tools` installs one, --binary names another",
  );
}
prepare();
// Imported after the installation, which links the packages.
const { BenchmarkServer } = await import("../bench/api/api-server.mjs");
const { freePorts } = await import("../bench/shared/clusters.mjs");
const { KubeApiServer } = await import("./compare/kube-apiserver.mjs");
const { storedObjects } = await import("./compare/stored-objects.mjs");

const folder = mkdtempSync(`${tmpdir()}/sagong-compare-`);
/**
 * @typedef {object} Server
 * @property {string} url
 * @property {import("node:https").RequestOptions} options
 * @property {Readonly<Record<string, string>>} [headers]
 */

/**
 * @param {Server} server @param {string} path @param {object} [body]
 * @returns {Promise<{ status: number, answer: { metadata?: { name?: string, resourceVersion?: string, labels?: object }, message?: string } }>}
 */
async function send({ url, options, headers: own }, path, body) {
  const headers = { ...own, "content-type": "application/json" };
  const asked = request(`${url}${path}`, { ...options, headers, method: body ? "POST" : "GET" });
  asked.end(body && JSON.stringify(body));
  const [answer] = await once(asked, "response");
  const parts = [];
  for await (const part of answer) parts.push(part);
  return { status: answer.statusCode, answer: JSON.parse(Buffer.concat(parts).toString() || "{}") };
}

/**
 * Reads an object through both servers, and again if a controller has changed it in between.
 * @param {Server} theirs @param {Server} ours @param {string} path
 */
async function readOneVersion(theirs, ours, path) {
  for (;;) {
    const right = await send(theirs, path);
    const own = await send(ours, path);
    const [first, second] = [right, own].map(({ answer }) => answer.metadata?.resourceVersion);
    if (!first || !second || first === second) return { right, own };
  }
}

/**
 * Fields of `theirs` that are missing or different in `ours`. Additional fields of `ours` come from
 * a later release and do not count.
 * @param {unknown} theirs @param {unknown} ours @param {string} [path] @returns {readonly string[]}
 */
function differences(theirs, ours, path = "") {
  if (/\.(managedFields|selfLink)$/.test(path)) return [];
  const isList = Array.isArray(theirs) && Array.isArray(ours) && theirs.length === ours.length;
  const isTree = [theirs, ours].every((one) => one?.constructor === Object);
  if (theirs === ours) return [];
  if (!isList && !isTree)
    return [`${path}: ${JSON.stringify(theirs)}, ours ${JSON.stringify(ours)}`];
  return Object.entries(Object(theirs)).flatMap(([key, value]) =>
    differences(value, Object(ours)[key], `${path}.${key}`),
  );
}

const around = new BenchmarkServer(
  { folder, profile: undefined, checkout: undefined },
  await freePorts(6),
);
const server = around.addServer(`${folder}/ours`, [
  // A storage format that kube-apiserver can read.
  "--storage-media-type=application/vnd.kubernetes.protobuf",
]);
const reference = new KubeApiServer(`${folder}/theirs`);
let found = 0;
/** Label keys of the objects that Sagong has created, in their order. @type {string[]} */
const ownLabels = [];
try {
  around.store.start();
  await around.store.ready();
  await server.startApi();
  await reference.start({ binary, endpoints: around.store.endpoints });
  /** @type {Server} */
  const ours = { url: server.url, options: { ...server.tls, agent: false } };
  /** @type {Server} */
  const theirs = {
    url: reference.url,
    options: { ...reference.options, agent: false },
    headers: reference.headers,
  };
  for (const [writer, one] of Object.entries({ ours, theirs })) {
    const namespace = `by-${writer}`;
    await send(one, "/api/v1/namespaces", { metadata: { name: namespace } });
    const objects = storedObjects(namespace);
    let alike = 0;
    for (const [i, { path, object }] of objects.entries()) {
      const { status, answer } = await send(one, path, object);
      const stored = `${path}/${answer.metadata?.name}`;
      if (status !== 201) {
        console.log(`${path}: ${writer} answered ${status}: ${answer.message}`);
        found++;
        continue;
      }
      const { right, own } = await readOneVersion(theirs, ours, stored);
      if (/^no kind .* is registered for version/.test(right.answer.message ?? "")) {
        console.log(`${stored}: stored in a version that came with a later release than theirs`);
        continue;
      }
      const labels = Object.keys(right.answer.metadata?.labels ?? {}).join();
      ownLabels[i] ??= labels;
      const differing = [
        ...differences(right.answer, own.answer),
        ...differences(labels, ownLabels[i], ".metadata.labels of a new object"),
      ];
      for (const difference of differing) console.log(`${stored}${difference}`);
      found += differing.length;
      if (differing.length === 0) alike++;
    }
    console.log(`written by ${writer}: ${alike} of ${objects.length} objects are shown alike`);
  }
} finally {
  await reference.stop();
  await around.stop();
  rmSync(folder, { recursive: true, force: true });
}
process.exit(found === 0 ? 0 : 1);
