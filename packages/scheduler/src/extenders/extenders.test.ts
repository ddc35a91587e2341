import { once } from "node:events";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { EVENTS, NAMESPACES, NODES, PODS, PRIORITY_CLASSES } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { loadSchema } from "@sagong/api/load-schema";
import { seededRandom, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import type { RunningComponent } from "@sagong/client/controller";
import { type MemoryCluster, openMemoryCluster } from "@sagong/insight/fork";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { readSchedulerConfiguration } from "../config/read-configuration.ts";
import { startScheduler } from "../start-scheduler.ts";
import { nodeOf, podOf } from "../testing/cluster-objects.ts";

const WAIT = { timeout: 20_000, interval: 10 };
const kubernetes = loadSchema();

interface ExtenderRequest {
  readonly Pod: Pod;
  readonly Nodes: { readonly items: readonly { readonly metadata: { readonly name: string } }[] };
  readonly NodeNames: readonly string[];
  readonly NodeNameToVictims: Readonly<Record<string, { readonly Pods: readonly Pod[] }>>;
  readonly PodName: string;
  readonly Node: string;
}

describe("Extenders", () => {
  const clock = realClock();
  let cluster: MemoryCluster;
  let scheduler: RunningComponent | undefined;
  let server: Server;
  let url: string;
  /** Responses by verb. */
  let answers: Readonly<Record<string, (question: ExtenderRequest) => unknown>>;
  let asked: string[];

  beforeEach(async () => {
    cluster = await openMemoryCluster({ clock });
    await cluster.client.create(NAMESPACES, { metadata: { name: "kube-system" } });
    asked = [];
    server = createServer((request, response) => {
      void (async () => {
        let text = "";
        for await (const part of request) text += String(part);
        const verb = request.url?.split("/").at(-1) ?? "";
        asked.push(verb);
        const answer = answers[verb]?.(JSON.parse(text) as ExtenderRequest);
        response.writeHead(answer === undefined ? 500 : 200).end(JSON.stringify(answer));
      })();
    }).listen(0, "127.0.0.1");
    await once(server, "listening");
    url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/ext`;
  });

  afterEach(async () => {
    await scheduler?.close();
    await cluster.close();
    server.closeAllConnections();
    server.close();
  });

  const start = (extender: string): void => {
    const text = `{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration, leaderElection: {leaderElect: false}, extenders: [{urlPrefix: "${url}", ${extender}}]}`;
    const settings = readSchedulerConfiguration(text, { source: "test", kubernetes });
    const parts = { client: cluster.client, clock, random: seededRandom(1), logger: silentLogger };
    scheduler = startScheduler({ identity: "test", settings }, parts);
  };
  const createNodes = async (names: readonly string[], cpu = "4"): Promise<void> => {
    for (const name of names) {
      const allocatable = { cpu, memory: "8Gi", pods: "110" };
      const { metadata, status } = nodeOf(name, { allocatable });
      const node = await cluster.client.create(NODES, {
        metadata: { name: metadata.name },
        status,
      });
      // Removes the taints, as the node lifecycle controller does for a ready node.
      await cluster.client.update(NODES, { ...node, spec: {} });
    }
  };
  const createPod = (name: string, parts?: Parameters<typeof podOf>[1]): Promise<Pod> => {
    const { spec } = podOf(name, parts);
    return cluster.client.create(PODS, { metadata: { namespace: "default", name }, spec });
  };
  const nodeOfPod = (name: string): Promise<string> =>
    vi.waitFor(async () => {
      const pod = await cluster.client.get(PODS, { namespace: "default", name });
      expect(pod.spec?.nodeName).toBeDefined();
      return pod.spec?.nodeName ?? "";
    }, WAIT);
  const failureOf = (name: string): Promise<string> =>
    vi.waitFor(async () => {
      const { items } = await cluster.client.list(EVENTS, { namespace: "default" });
      const found = items.find(
        (one) => one.reason === "FailedScheduling" && one.involvedObject.name === name,
      );
      expect(found).toBeDefined();
      return found?.message ?? "";
    }, WAIT);

  it("a pod goes to the node that the extender allows and scores highest", async () => {
    answers = {
      filter: ({ Nodes }) => ({
        // Extenders that are not written in Go may use lower-case field names.
        nodes: { items: Nodes.items.filter(({ metadata }) => metadata.name !== "a") },
        failedNodes: { a: "too far away" },
      }),
      rank: ({ Nodes }) =>
        Nodes.items.map(({ metadata }) => ({
          Host: metadata.name,
          Score: metadata.name === "c" ? 10 : 0,
        })),
    };
    await createNodes(["a", "b", "c", "d"]);
    start("filterVerb: filter, prioritizeVerb: rank, weight: 5");
    for (const name of ["p1", "p2", "p3"]) {
      await createPod(name);
      expect(await nodeOfPod(name)).toBe("c");
    }
  });

  it("a pod reports the reason when extenders reject it on all nodes", async () => {
    answers = {
      filter: () => ({ NodeNames: [], FailedNodes: { a: "no licence", b: "no licence" } }),
    };
    await createNodes(["a", "b"]);
    start("filterVerb: filter, nodeCacheCapable: true");
    await createPod("p");
    expect(await failureOf("p")).toBe(
      "0/2 nodes are available: 2 no licence. no new claims to deallocate, preemption: 0/2 nodes are available: 2 No preemption victims found for incoming pod.",
    );
  });

  it("a failing extender blocks its pods, unless it is ignorable", async () => {
    answers = {};
    await createNodes(["a"]);
    start("filterVerb: filter");
    await createPod("held");
    expect(await failureOf("held")).toBe(
      `failed filter with extender at URL ${url}/filter, code 500`,
    );
    await scheduler?.close();
    start("filterVerb: filter, ignorable: true");
    expect(await nodeOfPod("held")).toBe("a");
  });

  it("a call to a slow extender times out", async () => {
    answers = {};
    server.removeAllListeners("request");
    await createNodes(["a"]);
    start("filterVerb: filter, httpTimeout: 50ms");
    await createPod("p");
    expect(await failureOf("p")).toBe(`Post "${url}/filter": no answer within 50 ms`);
  });

  it("an extender handles and binds only pods that request its managed resources", async () => {
    answers = {
      bind: ({ PodName, Node }) => {
        const metadata = { namespace: "default", name: PodName };
        const binding = { metadata, target: { kind: "Node", name: Node } };
        void cluster.client.createSubresource(PODS, metadata, "binding", binding);
        return {};
      },
    };
    await createNodes(["a"]);
    start("bindVerb: bind, managedResources: [{name: example.com/gpu, ignoredByScheduler: true}]");
    await createPod("plain");
    expect(await nodeOfPod("plain")).toBe("a");
    expect(asked).toEqual([]);
    const resources = { limits: { "example.com/gpu": "1" }, requests: { "example.com/gpu": "1" } };
    await createPod("special", { spec: { containers: [{ name: "main", image: "a", resources }] } });
    expect(await nodeOfPod("special")).toBe("a");
    expect(asked).toEqual(["bind"]);
  });

  it("pods are preempted only if the extender allows it", async () => {
    answers = {
      preempt: ({ NodeNameToVictims }) => ({
        NodeNameToMetaVictims: Object.fromEntries(
          Object.entries(NodeNameToVictims)
            .filter(([name]) => name !== "a")
            .map(([name, { Pods }]) => [
              name,
              { Pods: Pods.map(({ metadata }) => ({ UID: metadata.uid })) },
            ]),
        ),
      }),
    };
    await createNodes(["a", "b"], "1");
    await cluster.client.create(PRIORITY_CLASSES, { metadata: { name: "high" }, value: 10 });
    start("preemptVerb: preempt");
    const places = new Map<string, string>();
    for (const name of ["left", "right"]) {
      await createPod(name, { requests: { cpu: "1" } });
      places.set(await nodeOfPod(name), name);
    }
    await createPod("urgent", { requests: { cpu: "1" }, spec: { priorityClassName: "high" } });
    await vi.waitFor(async () => {
      const { items } = await cluster.client.list(PODS, { namespace: "default" });
      const leaving = items.filter(({ metadata }) => metadata.deletionTimestamp);
      const here = items.map(({ metadata }) => metadata.name);
      expect(leaving.length + 3 - here.length).toBe(1);
      expect(here).toContain(places.get("a"));
      expect(leaving.map(({ metadata }) => metadata.name)).not.toContain(places.get("a"));
    }, WAIT);
  });
});
