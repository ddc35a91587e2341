/** Waits until the components of a cluster answer, as seen by a client. */
import { Resolver } from "node:dns/promises";
import { once } from "node:events";
import { get as httpGet } from "node:http";
import { NODES, SERVICES } from "@sagong/api";
import { isReady } from "@sagong/api/types";
import type { RunningApiServer } from "@sagong/apiserver";
import { type Clock, delay, errorText, untilAborted, urlHost } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import { awaitListener } from "../await-listener.ts";
import { localKubeconfig } from "../layout/component-commands.ts";
import { addressOnMachine, type ClusterLayout, type MemberLayout } from "../layout/layout.ts";
import { ClusterError } from "../layout/options.ts";
import { connectAsAdmin } from "../layout/write-kubeconfigs.ts";
import type { WaitDependencies } from "../step-dependencies.ts";
import { startTimeout } from "./start-timeout.ts";

const POLL_MS = 50;
const REQUEST_LIMIT_MS = 2_000;
const MAJORITY_POLL_MS = 500;
const LEADER_LIMIT_MS = 2_000;

/** Resolves when the first store member answers, with or without a leader. */
export async function waitForStoreResponse(
  { members: [first] }: ClusterLayout,
  dependencies: WaitDependencies,
): Promise<void> {
  await pollUntil("the store", dependencies, async () => {
    if (first) await isHealthy(first);
    return true;
  });
}

/**
 * Resolves when every store member is healthy, which requires a leader. In a multi-machine control
 * plane, there is no timeout once the member answers, because it may be waiting for the other
 * machines. `watchQuorum()` tells the user which machines are missing.
 */
export async function waitForStoreReady(
  { members, machine }: ClusterLayout,
  dependencies: WaitDependencies,
): Promise<void> {
  const { clock, signal } = dependencies;
  const areHealthy = async (): Promise<boolean> => {
    // Check the members one at a time. Until the first is healthy, there is no need to ask the
    // others.
    for (const member of members) if (!(await isHealthy(member))) return false;
    return true;
  };
  let isUp = false;
  await pollUntil("the store", dependencies, async () => {
    isUp = await areHealthy();
    return isUp || machine !== undefined;
  });
  while (!isUp) {
    await delay(clock, MAJORITY_POLL_MS, signal);
    isUp = await areHealthy().catch(() => false); // The supervisor reports a member that ends.
  }
}

/**
 * Resolves when the API server has created the objects that every cluster has. The components'
 * first writes would fail before that.
 */
export async function waitForBootstrap(
  api: Pick<RunningApiServer, "bootstrapped">,
  dependencies: WaitDependencies,
): Promise<void> {
  await pollUntil("the API server", dependencies, async (signal) => {
    await untilAborted(api.bootstrapped, signal);
    return true;
  });
}

export async function waitForNodesReady(
  layout: ClusterLayout,
  dependencies: WaitDependencies & { readonly client: ObjectClient },
): Promise<void> {
  const waiting = new Set(layout.nodes.map(({ name }) => name));
  await pollUntil("the nodes", dependencies, async (signal) => {
    if (waiting.size === 0) return true;
    const watch = { sendInitialEvents: true, allowWatchBookmarks: true, signal };
    for await (const { type, object } of dependencies.client.watch(NODES, watch)) {
      if (type === "BOOKMARK" || !isReady(object)) continue;
      waiting.delete(object.metadata.name);
      if (waiting.size === 0) return true;
    }
    return false;
  });
}

/**
 * Waits until the agents listen. After a crash, a node's status says Ready before its new agent
 * runs.
 */
export async function waitForAgentsListening(
  layout: ClusterLayout,
  dependencies: WaitDependencies,
): Promise<void> {
  for (const { name, port } of layout.nodes) {
    const address = `${urlHost(addressOnMachine(layout))}:${port}`;
    await pollUntil(`the agent of ${name}`, dependencies, () =>
      awaitListener(address, { ...dependencies, timeoutMs: 0 }),
    );
  }
}

/** Resolves when DNS answers for the cluster's domain. */
export async function waitForDnsReady(
  layout: ClusterLayout,
  dependencies: WaitDependencies,
): Promise<void> {
  const [address, dnsPort] = [addressOnMachine(layout), layout.dnsPort];
  const resolver = new Resolver({ timeout: REQUEST_LIMIT_MS, tries: 1 });
  resolver.setServers([`${urlHost(address)}:${dnsPort}`]);
  await pollUntil("DNS", dependencies, async () => {
    const versions = await resolver.resolveTxt("dns-version.cluster.local");
    return versions.length > 0;
  });
}

export async function waitForApiServer(
  layout: ClusterLayout,
  dependencies: WaitDependencies,
): Promise<ObjectClient> {
  const { client } = connectAsAdmin(localKubeconfig(layout), dependencies.clock);
  await pollUntil("the API server", dependencies, async () => {
    // This service is the last object that every cluster gets. Before it exists, first writes might
    // not find their namespace.
    await client.get(SERVICES, { namespace: "default", name: "kubernetes" }, dependencies);
    return true;
  });
  return client;
}

/** Polls `check` until it returns true. `check` may take as long as its signal allows. */
export async function pollUntil(
  what: string,
  { clock, signal }: WaitDependencies,
  check: (signal: AbortSignal) => Promise<boolean>,
): Promise<void> {
  const startedMs = clock.monotonicMs();
  const limit = startTimeout(clock, { signal });
  let last = "it answers, but is not ready";
  try {
    while (!limit.hasPassed()) {
      signal.throwIfAborted();
      try {
        if (await check(limit.signal)) return;
      } catch (error) {
        if (!limit.hasPassed()) last = errorText(error);
      }
      await delay(clock, POLL_MS, signal);
    }
  } finally {
    limit.cancel();
  }
  const seconds = Math.round((clock.monotonicMs() - startedMs) / 1000);
  throw new ClusterError(
    `Cannot start the cluster: ${what} did not get ready within ${seconds} s (${last})`,
  );
}

/**
 * Whether the first store member has a leader now or gets one shortly. A member that has just lost
 * the majority still believes in its leader, and does not answer the request.
 */
export async function hasLeader(
  { members: [first] }: ClusterLayout,
  clock: Clock,
): Promise<boolean> {
  const startedMs = clock.monotonicMs();
  while (first && clock.monotonicMs() - startedMs < LEADER_LIMIT_MS) {
    if (await isHealthy(first).catch(() => false)) return true; // No answer: no store.
    await delay(clock, MAJORITY_POLL_MS);
  }
  return false;
}

/** Rejects if the member does not answer. */
async function isHealthy({ clientUrl }: MemberLayout): Promise<boolean> {
  const request = httpGet(`${clientUrl}/health`, { timeout: REQUEST_LIMIT_MS });
  request.once("timeout", () => request.destroy(new Error("timeout")));
  const [response] = await once(request, "response");
  response.resume();
  return response.statusCode === 200;
}
