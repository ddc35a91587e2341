// @ts-check
/**
 * Requests per second through a service and through an ingress, compared with a direct connection,
 * haproxy and nginx.
 */
import { execFile, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, get } from "node:http";
import { promisify } from "node:util";
// Imported by path, because the package does not export ingresses.
import { INGRESSES } from "../../../packages/api/src/resources.ts";
import { parseOutput, parseTimes } from "../shared/h2load.mjs";
import { median } from "../shared/statistics.mjs";
import { cpuMicrosWithChildren, MODES, waitUntil } from "./network-bench.mjs";

const HOSTS = ["127.1.1.1", "127.1.1.2"];
const PORT = 8080;
const INGRESS_PORT = 10_080;
const HAPROXY_PORT = 10_081;
const SAME_FIELDS_PORT = 10_084;
const NGINX_PORT = 10_083;
/**
 * Number of measurements per ingress proxy. The machine's speed varies, so many short measurements
 * compare better than a few long ones.
 */
const TURNS = 25;
/** Fraction of the requests that a proxy gets in one turn. */
const TURN_SHARE = 0.2;
const CONNECTIONS = 32;
const WARM_UP = 5_000;

/**
 * `cpuMicros` is the proxy's CPU time per request; undefined for a direct connection. `ofHaproxy`
 * is the request rate divided by the rate through haproxy alone in the same turn.
 * @typedef {{ name: string, perSecond: number, p50Ms: number, p99Ms: number, cpuMicros?: number, ofHaproxy?: number }} SpeedRow
 */

/**
 * @param {import("./network-bench.mjs").NetworkBench} bench
 * @param {{ folder: string, requests: number }} options
 * @returns {Promise<readonly SpeedRow[]>}
 */
export async function measureSpeed(bench, { folder, requests }) {
  const servers = HOSTS.map((host) =>
    createServer((_, response) => response.end("hello")).listen(PORT, host),
  );
  await Promise.all(servers.map((server) => once(server, "listening")));
  const ip = await bench.createService("speed", HOSTS);
  /** @type {SpeedRow[]} */
  const rows = [];
  /** @param {string} name @param {string} url @param {import("node:child_process").ChildProcess} [proxy] */
  const measure = async (name, url, proxy) => {
    await waitUntil(`${name} answers`, () => isUrlAnswering(url));
    await runLoad(url, { folder, requests: WARM_UP });
    const before = proxy ? cpuMicrosWithChildren(proxy.pid) : 0;
    const result = await runLoad(url, { folder, requests });
    const used = proxy ? cpuMicrosWithChildren(proxy.pid) - before : 0;
    rows.push({ name, ...result, ...(proxy ? { cpuMicros: used / requests } : {}) });
  };

  await measure("direct", `http://${HOSTS[0]}:${PORT}/`);
  for (const mode of MODES) {
    const proxy = bench.startProxy(mode);
    await measure(`cluster IP, ${mode}`, `http://${ip}/`, proxy);
    await bench.stopComponent(proxy);
  }
  await bench.client.create(INGRESSES, {
    metadata: { name: "speed", namespace: "default" },
    spec: { defaultBackend: { service: { name: "speed", port: { number: 80 } } } },
  });
  rows.push(...(await compareProxies(bench, { folder, requests })));
  for (const server of servers) {
    server.close();
    server.closeAllConnections();
  }
  return rows;
}

/**
 * Sends requests through the ingress and through other proxies by turns, because the machine may
 * have other work at any time. Returns the median of each.
 * @param {import("./network-bench.mjs").NetworkBench} bench
 * @param {{ folder: string, requests: number }} options
 */
async function compareProxies(bench, { folder, requests }) {
  const args = [`--http-port=${INGRESS_PORT}`, `--https-port=${INGRESS_PORT + 2}`];
  const ingress = bench.startComponent("ingress", args);
  const proxies = [{ name: "ingress", port: INGRESS_PORT, process: ingress }];
  for (const { name, program, port, settings, args: argsOf } of OTHERS) {
    if (!isInstalled(program)) continue;
    const file = `${folder}/${port}.conf`;
    writeFileSync(file, settings(folder));
    const other = spawn(program, argsOf(file), { stdio: ["ignore", "ignore", "inherit"] });
    proxies.push({ name, port, process: other });
  }
  const urlOf = (/** @type {number} */ port) => `http://127.0.0.1:${port}/`;
  for (const { name, port } of proxies) {
    await waitUntil(`${name} answers`, () => isUrlAnswering(urlOf(port)));
    await runLoad(urlOf(port), { folder, requests: WARM_UP });
  }
  /** @type {SpeedRow[]} */
  const turns = [];
  const ofTurn = Math.ceil(requests * TURN_SHARE);
  for (let turn = 0; turn < TURNS; turn++) {
    for (const {
      name,
      port,
      process: { pid },
    } of proxies) {
      const before = cpuMicrosWithChildren(pid);
      const result = await runLoad(urlOf(port), { folder, requests: ofTurn });
      turns.push({ name, ...result, cpuMicros: (cpuMicrosWithChildren(pid) - before) / ofTurn });
    }
  }
  for (const { process: proxy } of proxies) await bench.stopComponent(proxy);
  const alone = turns.filter((one) => one.name === "haproxy");
  return proxies.map(({ name }) => {
    const own = turns.filter((one) => one.name === name);
    const middle = (/** @type {(row: SpeedRow) => number} */ value) => median(own.map(value));
    return {
      name,
      perSecond: middle(({ perSecond }) => perSecond),
      p50Ms: middle(({ p50Ms }) => p50Ms),
      p99Ms: middle(({ p99Ms }) => p99Ms),
      // The CPU clock is too coarse to measure a single turn.
      cpuMicros: own.reduce((sum, { cpuMicros = 0 }) => sum + cpuMicros, 0) / own.length,
      ofHaproxy: median(
        own.map(({ perSecond }, i) => perSecond / (alone[i]?.perSecond ?? Number.NaN)),
      ),
    };
  });
}

/** @param {string} program */
function isInstalled(program) {
  return spawnSync("sh", ["-c", `command -v ${program}`]).status === 0;
}

/** @param {string} url @returns {Promise<boolean>} */
export function isUrlAnswering(url) {
  return new Promise((resolve) => {
    const request = get(url, { agent: false }, (response) => {
      response.resume();
      resolve(response.statusCode === 200);
    });
    request.on("error", () => resolve(false));
  });
}

/** @param {string} url @param {{ folder: string, requests: number }} options */
export async function runLoad(url, { folder, requests }) {
  const times = `${folder}/times`;
  // h2load appends to the file.
  rmSync(times, { force: true });
  const { stdout } = await promisify(execFile)("h2load", [
    "--h1",
    `-n${requests}`,
    `-c${CONNECTIONS}`,
    "-t1",
    `--log-file=${times}`,
    url,
  ]);
  return {
    perSecond: parseOutput(stdout, requests).perSecond,
    ...parseTimes(readFileSync(times, "utf8")),
  };
}

/** The five header fields about the client that the ingress adds. The servers need time to read them. */
const SAME_FIELDS = `option forwardfor
  http-request set-header x-real-ip %[src]
  http-request set-header x-forwarded-host %[req.hdr(host)]
  http-request set-header x-forwarded-proto http
  http-request set-header x-forwarded-port %[dst_port]`;

/** @param {string} name @param {number} port @param {string} rules for the header fields of requests */
function haproxy(name, port, rules) {
  return {
    name,
    program: "haproxy",
    port,
    args: (/** @type {string} */ file) => ["-db", "-f", file],
    settings: () => `global
  nbthread 1
defaults
  mode http
  http-reuse always
  timeout connect 5s
  timeout client 30s
  timeout server 30s
frontend front
  bind 127.0.0.1:${port}
  ${rules}
  default_backend pods
backend pods
${HOSTS.map((host, i) => `  server s${i} ${host}:${PORT}`).join("\n")}
`,
  };
}

/**
 * Proxies for comparison, with one thread each. Like the ingress, they keep their connections to the
 * servers open.
 */
const OTHERS = [
  haproxy("haproxy", HAPROXY_PORT, "option forwardfor"),
  haproxy("haproxy, same fields", SAME_FIELDS_PORT, SAME_FIELDS),
  {
    name: "nginx",
    program: "nginx",
    port: NGINX_PORT,
    args: (/** @type {string} */ file) => ["-c", file, "-e", "stderr"],
    settings: (/** @type {string} */ folder) => `daemon off;
master_process off;
pid ${folder}/nginx.pid;
events {}
http {
  access_log off;
  keepalive_requests 1000000;
  ${["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((one) => `${one}_temp_path ${folder}/nginx-${one};`).join("\n  ")}
  upstream pods {
    ${HOSTS.map((host) => `server ${host}:${PORT};`).join("\n    ")}
    keepalive ${CONNECTIONS};
    keepalive_requests 1000000;
  }
  server {
    listen 127.0.0.1:${NGINX_PORT};
    location / {
      proxy_pass http://pods;
      proxy_http_version 1.1;
      proxy_set_header Connection "";
      proxy_set_header X-Forwarded-For $remote_addr;
    }
  }
}
`,
  },
];
