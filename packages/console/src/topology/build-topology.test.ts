import { DEPLOYMENTS, INGRESSES, type KubeObject, type Resource, SERVICES } from "@sagong/api";
import type { Answer } from "@sagong/insight/why";
import { expect, it } from "vitest";
import type { Topology } from "../protocol/topology.ts";
import { buildTopology } from "./build-topology.ts";
import { markProblems } from "./mark-problems.ts";
import { idOf, itemOf, type TopologyItem } from "./topology-item.ts";
import { topologyTree } from "./topology-tree.ts";

const labels = { app: "web" };

function whole(resource: Resource, name: string, spec: object): TopologyItem {
  const object = { metadata: { namespace: "shop", name, uid: `${resource.kind} ${name}` }, spec };
  return itemOf(resource, object as KubeObject);
}

function row(kind: string, name: string, more: Partial<TopologyItem> = {}): TopologyItem {
  const type = `${kind.toLowerCase()}s`;
  return {
    type,
    kind,
    namespace: "shop",
    name,
    uid: `${kind} ${name}`,
    owners: [],
    labels: {},
    ...more,
  };
}

const pod = (name: string, state: "healthy" | "failing" = "healthy"): TopologyItem =>
  row("Pod", name, { owners: ["ReplicaSet web-1"], labels, state, node: "node-1" });
const envFrom = [
  { configMapRef: { name: "settings" } },
  { secretRef: { name: "login" } },
  { secretRef: { name: "extra", optional: true } },
];
const ingress = whole(INGRESSES, "door", { defaultBackend: { service: { name: "front" } } });
const service = whole(SERVICES, "front", { selector: labels });
const lonely = whole(SERVICES, "lonely", { selector: { app: "wbe" } });
const web = whole(DEPLOYMENTS, "web", {
  template: { metadata: { labels }, spec: { containers: [{ name: "main", envFrom }] } },
});
const settings = row("ConfigMap", "settings");
const SHOP = [
  ingress,
  service,
  lonely,
  web,
  settings,
  row("ReplicaSet", "web-1", { owners: [web.uid] }),
];
const ALL = ["services", "pods", "configmaps", "secrets"];

function topologyOf(current: TopologyItem, pods = [pod("web-a")], types = ALL): Topology {
  return buildTopology({ current, items: [...SHOP, ...pods], completeTypes: new Set(types) });
}

function linksOf({ boxes, links }: Topology): readonly string[] {
  const nameOf = (id: string) => boxes.find((box) => box.id === id)?.members[0]?.name;
  return links
    .map(({ from, to, isBroken }) => `${nameOf(from)} ${isBroken ? "x" : ">"} ${nameOf(to)}`)
    .toSorted();
}

it("leads from an ingress to the nodes, and breaks the link to a missing object", () => {
  expect(linksOf(topologyOf(ingress))).toEqual([
    "door > front",
    "front > web",
    "web > web-a",
    "web-a > extra",
    "web-a > node-1",
    "web-a > settings",
    "web-a x login",
  ]);
});

it("leads from a config map back to everything that needs it", () => {
  const topology = topologyOf(settings);
  expect(linksOf(topology)).toEqual([
    "door > front",
    "front > web",
    "web > web-a",
    "web-a > settings",
  ]);
  expect(topologyTree(topology).map(({ box }) => box.title)).toEqual(["Ingress"]);
});

it("does not call an object missing if the user may not list its type", () => {
  expect(linksOf(topologyOf(web, [pod("web-a")], ["pods"]))).toContain("web-a > login");
});

it("shows a selector that matches no pod", () => {
  expect(linksOf(topologyOf(lonely))).toEqual(["lonely x app=wbe"]);
});

it("links a workload without pods to the objects that its template needs", () => {
  expect(linksOf(topologyOf(web, []))).toEqual(
    expect.arrayContaining(["front > web", "web x login"]),
  );
});

it("groups many pods, with the current one and the failing ones first", () => {
  const current = pod("web-y");
  const pods = [
    ...Array.from({ length: 500 }, (_, at) => pod(`web-${at}`)),
    current,
    pod("web-z", "failing"),
  ];
  const box = topologyOf(current, pods).boxes.find(({ type }) => type === "pods");
  expect(box).toMatchObject({ title: "502 pods", more: 498 });
  expect(box?.members.map(({ name }) => name)).toEqual(["web-y", "web-z", "web-0", "web-1"]);
});

it("ends when objects own each other", () => {
  const [a, b] = [
    row("Order", "a", { owners: ["Order b"] }),
    row("Order", "b", { owners: ["Order a"] }),
  ];
  const topology = buildTopology({ current: a, items: [a, b], completeTypes: new Set() });
  expect(linksOf(topology)).toEqual(["a > b", "b > a"]);
  expect(topologyTree(topology)).toHaveLength(1);
});

it("breaks the link behind the object in which an answer finds the cause", () => {
  const cause = {
    about: "service/front",
    isWell: false,
    text: "sends to port 81",
    subject: service,
  };
  const answers = new Map<string, Answer>([
    [idOf(service), cause],
    [idOf(ingress), { about: "ingress/door", isWell: false, text: "fails", causes: [cause] }],
  ]);
  const topology = markProblems(topologyOf(service), answers);
  expect(linksOf(topology).slice(0, 2)).toEqual(["door > front", "front x web"]);
  expect(
    topology.boxes.slice(0, 2).map(({ problem, members }) => [problem, members[0]?.state]),
  ).toEqual([
    [undefined, "failing"],
    ["sends to port 81", "failing"],
  ]);
});
