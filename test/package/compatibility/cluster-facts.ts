/** Starts a version's cluster as a user would, and notes its ports, routes, MCP tools and exit codes. Needs Linux. */
import assert from "node:assert/strict";
import { LocalCluster } from "../../support/local-cluster.ts";
import { retryUntil } from "../../support/until.ts";
import { exitFacts } from "./exit-facts.ts";
import type { Fact } from "./facts.ts";
import { mcpFacts } from "./mcp-facts.ts";
import { ALL_ROUTES, BASIC_ROUTES, grpcFacts, readListeningPorts, Prober } from "./port-facts.ts";
import type { Version } from "./versions.ts";

const OFFSET = 1_000;
const WAIT_MS = 30_000;
const STORE_PORT = 2379;
/** Open only without an offset. */
const BROWSER_PORT = 10_008;
const API_PORT = 6443;
const ALL_APIS = "--runtime-config=api/all=true";

export async function clusterFacts(version: Version): Promise<readonly Fact[]> {
  let defaults: readonly number[] = [];
  const { program } = version;
  const plain = await withCluster(program, 0, [], async (cluster, ports) => {
    const prober = new Prober(cluster.dataDir);
    const facts = [
      ...(await exitFacts(version, cluster)),
      ...(await mcpFacts(version, cluster)),
      ...(await prober.resourceFacts(`https://127.0.0.1:${API_PORT}`)),
    ];
    defaults = ports();
    for (const port of defaults) facts.push(...(await prober.routeFacts(port, ALL_ROUTES)));
    return [...facts, ...(await grpcFacts(STORE_PORT))];
  });
  const moved = await withCluster(program, OFFSET, [ALL_APIS], async ({ dataDir }, ports) => {
    const prober = new Prober(dataDir);
    // DNS and ingresses open their ports after the cluster is ready.
    const late = defaults
      .filter((port) => port > API_PORT && port !== BROWSER_PORT)
      .map((port) => port + OFFSET);
    await retryUntil("all ports are open", WAIT_MS, async () =>
      assert.deepEqual(
        late.filter((port) => !ports().includes(port)),
        [],
      ),
    );
    const routes = await Promise.all(ports().map((port) => prober.routeFacts(port, BASIC_ROUTES)));
    const resources = await prober.resourceFacts(`https://127.0.0.1:${API_PORT + OFFSET}`);
    const alphaAndBeta = resources
      .filter(([subject]) => /\/v\d+(?:alpha|beta)/.test(subject))
      .map(([subject, value]): Fact => [`${ALL_APIS} ${subject}`, value]);
    return [...routes.flat(), ...alphaAndBeta];
  });
  return [...plain, ...moved];
}

async function withCluster(
  program: string,
  offset: number,
  flags: readonly string[],
  use: (cluster: LocalCluster, ports: () => readonly number[]) => Promise<readonly Fact[]>,
): Promise<readonly Fact[]> {
  const before = new Set(readListeningPorts());
  const ports = (): readonly number[] => readListeningPorts().filter((port) => !before.has(port));
  const cluster = new LocalCluster(offset, ["--container-runtime=process", ...flags], {
    command: [process.execPath, program],
    cwd: process.cwd(),
    env: {},
    isGroup: false,
  });
  try {
    await cluster.start();
    return await use(cluster, ports);
  } finally {
    await cluster.stop();
  }
}
