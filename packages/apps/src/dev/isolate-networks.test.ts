/** Asks the rules that nodes enforce about the connections between the projects of one cluster. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Io } from "@sagong/base/terminal";
import type { Session } from "@sagong/client/session";
import { evaluatePolicies, TrafficPlan } from "@sagong/network/network-policy/plan";
import { afterAll, expect, it } from "vitest";
import { loadProject } from "../project/load-project.ts";
import { templateOf } from "../project/pod-template.ts";
import { isolateNetworks } from "./isolate-networks.ts";

const folder = mkdtempSync(join(tmpdir(), "sagong-isolate-"));
afterAll(() => rmSync(folder, { recursive: true }));

const image = "app";
const SHOP = { name: "shop", services: { web: { image, ports: ["8080:80"] }, db: { image } } };
const BLOG = {
  name: "blog",
  services: { own: { image }, guest: { image, networks: ["outer"] } },
  networks: { outer: { external: true, name: "shop_default" } },
};
const NODE = {
  metadata: { name: "node-1" },
  spec: { podCIDR: "10.244.0.0/24" },
  status: {
    addresses: [{ type: "InternalIP", address: "10.0.0.1" }],
    daemonEndpoints: { kubeletEndpoint: { Port: 10_250 } },
  },
};

async function isolate(compose: object) {
  writeFileSync(join(folder, "compose.yaml"), JSON.stringify(compose));
  const project = await loadProject({ paths: [folder], dataDir: folder, profiles: [] }, {
    env: {},
  } as Io);
  const session = { calls: { list: async () => ({ items: [NODE] }) } };
  return isolateNetworks(project, session as unknown as Session);
}

it.each([
  ["own", "db", 5432, false],
  ["db", "own", 5432, false],
  ["web", "db", 5432, true],
  ["own", "web", 80, true],
  ["own", "web", 81, false],
  ["guest", "db", 5432, true],
  ["db", "guest", 5432, true],
  ["own", "manual", 5432, true],
] as const)("isolateNetworks(): %s to %s:%i is %s", async (from, to, port, isOpen) => {
  const plan = new TrafficPlan();
  const addresses = new Map<string, string>();
  const addPod = (namespace: string, name: string, labels = {}): void => {
    const ip = `10.244.0.${addresses.size + 2}`;
    addresses.set(name, ip);
    plan.setNamespace(namespace, { metadata: { name: namespace } });
    plan.setPod(name, { metadata: { namespace, name, labels }, status: { podIPs: [{ ip }] } });
  };
  addPod("default", "manual");
  for (const [namespace, compose] of Object.entries({ default: SHOP, blog: BLOG })) {
    for (const { kind, object } of await isolate(compose)) {
      const { name = "" } = object.metadata;
      const template = templateOf(object);
      if (template) addPod(namespace, name, template.metadata?.labels);
      if (kind === "NetworkPolicy")
        plan.setPolicy(`${namespace}/${name}`, { ...object, metadata: { namespace, name } });
    }
  }
  plan.takeChange();
  const [source = "", destination = ""] = [addresses.get(from), addresses.get(to)];
  const { isAllowed } = evaluatePolicies({ source, destination, protocol: "TCP", port }, plan);
  expect(isAllowed).toBe(isOpen);
});
