import { fileURLToPath } from "node:url";
import { canCreateNetworkNamespaces } from "@sagong/base/testing";
import { describe, expect, it } from "vitest";
import { proxyProcess } from "../testing/proxy-process.ts";
import { changeSettingRules, exampleRule } from "../testing/rule-examples.ts";
import { NODE, OUTSIDE, POD_RANGES, ServiceNetwork } from "../testing/service-network.ts";
import { isClientAllowed } from "./on-demand-proxy.ts";

const CLUSTER_IP = "10.96.0.10";
const TIMEOUT_MS = 120_000;

describe.skipIf(!canCreateNetworkNamespaces())("an on-demand service in the kernel", () => {
  const open = proxyProcess(
    "kernel",
    fileURLToPath(new URL("testing/kernel-program.ts", import.meta.url)),
  );

  it(
    "holds connections from the node, pods and external clients until a pod is ready",
    async () => {
      const network = await ServiceNetwork.open("pods with addresses of their own");
      const proxy = open(network.node);
      try {
        const [a, b] = network.pods;
        const target = { protocol: "TCP", address: a.addresses.IPv4, port: 8080 } as const;
        await a.peer.serve("a", target);
        const nodePort = 30_080;
        const stopped = exampleRule("web", [], { isOnDemand: true, nodePort });
        expect(await proxy.apply(changeSettingRules(stopped))).toEqual(new Map());
        const service = { protocol: "TCP", address: CLUSTER_IP, port: 80 } as const;
        expect(await network.nodePeer.probeExpectingTimeout(service)).toEqual([
          { fault: "NO_ANSWER" },
        ]);
        const held = Promise.all([
          network.nodePeer.ask(service),
          b.peer.ask(service),
          network.outsidePeer.ask({ ...service, address: NODE.IPv4, port: nodePort }),
          network.nodePeer.ask({ ...service, address: "127.0.0.1", port: nodePort }),
        ]);
        const endpoints = [{ ...target, isLocal: true }];
        await proxy.apply(
          changeSettingRules(exampleRule("web", endpoints, { isOnDemand: true, nodePort })),
        );
        expect((await held).map(([answer]) => answer?.server)).toEqual(["a", "a", "a", "a"]);
        // Without the mark, the kernel connects to the pod itself.
        await proxy.apply(changeSettingRules(exampleRule("web", endpoints)));
        expect(await b.peer.ask(service)).toMatchObject([{ client: b.addresses.IPv4 }]);
      } finally {
        await proxy.close();
        await network.close();
      }
    },
    TIMEOUT_MS,
  );
});

it("isClientAllowed() allows connections from other machines only if the service is exposed to them", () => {
  const node = { addresses: [NODE.IPv4], podRanges: POD_RANGES };
  const may = (client: string, rule = {}): boolean =>
    isClientAllowed(exampleRule("web", [], rule), { client, node });
  expect(["127.0.0.1", NODE.IPv4, "10.244.1.2"].every((client) => may(client))).toBe(true);
  expect(may(OUTSIDE.IPv4)).toBe(false);
  expect(may(OUTSIDE.IPv4, { nodePort: 30_080 })).toBe(true);
  const balanced = { loadBalancerIps: ["198.51.100.1"], sourceRanges: ["198.51.100.0/24"] };
  expect(may(OUTSIDE.IPv4, balanced)).toBe(false);
});
