/** Asks the rules that nodes enforce about the connections to an isolated project. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { KubeObject } from "@sagong/api";
import type { Io } from "@sagong/base/terminal";
import { evaluatePolicies, TrafficPlan } from "@sagong/network/network-policy/plan";
import { afterAll, expect, it } from "vitest";
import type { DevProject } from "../../project/load-project.js";
import { podTemplateOf } from "../../project/object-kinds.js";
import { loadDeployedProject } from "./deployed-project.js";
import { isolateProject } from "./isolate-project.js";

const folder = mkdtempSync(join(tmpdir(), "sagong-isolate-"));
afterAll(() => rmSync(folder, { recursive: true }));

const NEW = { live: undefined, hasServers: true };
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

it("isolateProject() keeps a project as its current release is, unless the file decides", async () => {
  const { split } = PROJECTS;
  const project = await load(split);
  const isolated = isolateProject(project, NEW);
  const [open, closed] = [objectsOf(project), objectsOf(isolated)];
  expect(isolateProject(project, { ...NEW, live: open })).toBe(project);
  expect(isolateProject(project, { live: closed, hasServers: false })).toEqual(isolated);
  const closing = await load({ ...split, "x-isolated": true });
  expect(objectsOf(isolateProject(closing, { ...NEW, live: open }))).toEqual(closed);
  const opening = await load({ ...split, "x-isolated": false });
  expect(objectsOf(isolateProject(opening, { ...NEW, live: closed }))).toEqual(open);
});

it("isolateProject() adds no policy in the cluster of a kubeconfig, and warns about the key", async () => {
  const project = await load({ ...PROJECTS.plain, "x-isolated": true });
  const { manifests, warnings } = isolateProject(project, { ...NEW, hasServers: false });
  expect(manifests).toBe(project.manifests);
  expect(warnings.at(-1)).toMatchObject({ path: "x-isolated", isLoss: true });
});

it("loadDeployedProject() refuses an x-isolated that is no flag", async () => {
  await expect(load({ ...PROJECTS.plain, "x-isolated": "maybe" })).rejects.toThrow(
    /x-isolated.*maybe.*true or false/,
  );
});
