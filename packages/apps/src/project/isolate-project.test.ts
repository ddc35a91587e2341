/** Asks the rules that nodes enforce about the connections to an isolated project. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { KubeObject, Stored } from "@sagong/api";
import type { Node } from "@sagong/api/gen/core-v1";
import type { Io } from "@sagong/base/terminal";
import { evaluatePolicies, TrafficPlan } from "@sagong/network/network-policy/plan";
import { afterAll, expect, it } from "vitest";
import type { DevProject } from "./load-project.ts";
import { podTemplateOf } from "./object-kinds.ts";
import { loadDeployedProject } from "../deploy/release/deployed-project.ts";
import { isolateProject, podRangesOf, SERVER_POD_RANGES } from "./isolate-project.ts";

const folder = mkdtempSync(join(tmpdir(), "sagong-isolate-"));
afterAll(() => rmSync(folder, { recursive: true }));

const NEW = { live: undefined, podRanges: SERVER_POD_RANGES };
const image = "app";
const git = { image, ports: ["2222:22"], "x-publish": [2222] };
const PROJECTS = {
  plain: {
    services: { web: { image }, db: { image }, git, host: { image, network_mode: "host" } },
  },
  split: {
    networks: { front: {}, back: {} },
    services: {
      proxy: { image, networks: ["front"] },
      api: { image, networks: ["front", "back"] },
      db: { image, networks: ["back"] },
      alone: { image, network_mode: "none" },
    },
  },
  joined: { services: { git, helper: { image, network_mode: "service:git" } } },
};
const ADDRESSES: Readonly<Record<string, string>> = {
  stranger: "10.244.9.9",
  "unknown pod": "10.244.9.10",
  server: "10.53.0.11",
  tunnel: "10.244.7.0",
};

function load(compose: object): Promise<DevProject> {
  writeFileSync(join(folder, "compose.yaml"), JSON.stringify({ name: "shop", ...compose }));
  return loadDeployedProject({ file: [folder] }, { env: {} } as Io);
}

const objectsOf = ({ manifests }: DevProject): readonly KubeObject[] =>
  manifests.map(({ object }) => object);

function reaches(project: DevProject, from: string, to: string, port = 5432): boolean {
  const plan = new TrafficPlan();
  const addresses = { ...ADDRESSES };
  const addPod = (namespace: string, name: string, labels = {}): void => {
    const ip = (addresses[name] ??= `10.244.1.${Object.keys(addresses).length}`);
    plan.setNamespace(namespace, { metadata: { name: namespace } });
    plan.setPod(name, { metadata: { namespace, name, labels }, status: { podIPs: [{ ip }] } });
  };
  addPod("blog", "stranger", { app: "web" });
  for (const object of objectsOf(project)) {
    const { name = "" } = object.metadata;
    const template = podTemplateOf(object);
    if (template) addPod("shop", name, template.metadata?.labels);
    if (object.kind === "NetworkPolicy")
      plan.setPolicy(`shop/${name}`, { ...object, metadata: { namespace: "shop", name } });
  }
  plan.takeChange();
  const [source = "", destination = ""] = [addresses[from], addresses[to]];
  return evaluatePolicies({ source, destination, protocol: "TCP", port }, plan).isAllowed;
}

it.each([
  ["plain", "stranger", "db", 5432, false],
  ["plain", "unknown pod", "db", 5432, false],
  ["plain", "web", "db", 5432, true],
  ["plain", "server", "web", 3000, true],
  ["plain", "tunnel", "db", 5432, true],
  ["plain", "stranger", "git", 22, true],
  ["plain", "stranger", "git", 23, false],
  ["plain", "stranger", "db", 22, false],
  ["split", "stranger", "db", 5432, false],
  ["split", "stranger", "api", 5432, false],
  ["split", "proxy", "db", 5432, false],
  ["split", "api", "db", 5432, true],
  ["split", "api", "alone", 5432, false],
  ["joined", "stranger", "helper", 22, true],
] as const)("isolateProject() of %s: %s to %s:%i is %s", async (name, from, to, port, isOpen) => {
  expect(reaches(isolateProject(await load(PROJECTS[name]), NEW), from, to, port)).toBe(isOpen);
});

it("isolateProject() closes an open project, unless the file keeps it open", async () => {
  const { split } = PROJECTS;
  const project = await load(split);
  const isolated = isolateProject(project, NEW);
  const [open, closed] = [objectsOf(project), objectsOf(isolated)];
  expect(isolateProject(project, { ...NEW, live: open })).toEqual(isolated);
  expect(isolateProject(project, { live: closed, podRanges: undefined })).toEqual(isolated);
  const opening = await load({ ...split, "x-isolated": false });
  expect(objectsOf(isolateProject(opening, { ...NEW, live: closed }))).toEqual(open);
});

it("isolateProject() adds no policy in an unknown network, and refuses the key there", async () => {
  const unknown = { ...NEW, podRanges: undefined };
  const project = await load(PROJECTS.plain);
  expect(isolateProject(project, unknown).manifests).toBe(project.manifests);
  expect(() => isolateProject({ ...project, isIsolated: true }, unknown)).toThrow("is unknown");
});

it("podRangesOf() knows only the pod networks of Sagong's nodes", () => {
  const node = (podCIDR: string): Stored<Node> => ({
    metadata: { name: "a", uid: "a", resourceVersion: "1", creationTimestamp: "" },
    spec: { podCIDR },
    status: {
      addresses: [{ type: "InternalIP", address: "127.0.0.1" }],
      daemonEndpoints: { kubeletEndpoint: { Port: 1 } },
    },
  });
  expect(podRangesOf([node("10.244.0.0/24"), node("10.244.1.0/24")])).toEqual(SERVER_POD_RANGES);
  expect(podRangesOf([node("127.16.0.0/24")])).toBeUndefined();
  expect(podRangesOf([])).toBeUndefined();
});

it("loadDeployedProject() refuses an x-isolated that is no flag", async () => {
  await expect(load({ ...PROJECTS.plain, "x-isolated": "maybe" })).rejects.toThrow(
    /x-isolated.*maybe.*true or false/,
  );
});
