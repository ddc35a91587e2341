import type { KubeObject } from "@sagong/api";
import type { Deployment } from "@sagong/api/gen/apps-v1";
import type { PolicyRule } from "@sagong/api/gen/rbac-v1";
import { expect, it } from "vitest";
import { controller, kind } from "../index.ts";
import { manifests } from "./manifests.ts";

const Site = kind({ group: "example.com", version: "v1", kind: "Site", spec: {} });
const sites = controller(Site, {
  owns: ["ConfigMap", "Deployment", "Service"],
  reads: ["Secret"],
  async reconcile() {},
});

const describeObjects = (objects: readonly KubeObject[]): readonly string[] =>
  objects.map(({ kind: type, metadata }) => `${type} ${metadata.namespace ?? ""}/${metadata.name}`);

it("manifests() grants what the controllers declare, and nothing else", () => {
  const objects = manifests([sites]);
  expect(describeObjects(objects)).toEqual([
    "CustomResourceDefinition /sites.example.com",
    "Namespace /site-operator",
    "ServiceAccount site-operator/site-operator",
    "ClusterRole /site-operator",
    "ClusterRoleBinding /site-operator",
    "Role site-operator/site-operator",
    "RoleBinding site-operator/site-operator",
  ]);
  const rulesOf = (type: string): readonly string[] => {
    const role = objects.find((one) => one.kind === type) as { rules?: readonly PolicyRule[] };
    return (role.rules ?? []).map(({ apiGroups, resources, resourceNames = [], verbs }) =>
      [apiGroups, resources, resourceNames, verbs].join(" ").trim(),
    );
  };
  expect(rulesOf("ClusterRole")).toEqual([
    "example.com sites  get,list,watch,patch",
    "example.com sites/status  patch",
    "configmaps,services  get,list,watch,create,patch,delete",
    "apps deployments  get,list,watch,create,patch,delete",
    "example.com sites/finalizers  update",
    "secrets  get",
    "events  create,patch",
  ]);
  expect(rulesOf("Role")).toEqual([
    "coordination.k8s.io leases  create",
    "coordination.k8s.io leases sites.example.com get,list,watch,update",
  ]);
});

it("manifests() runs an image with two replicas", () => {
  const image = "registry.example.com/site:1";
  const deployment = manifests([sites], { image, name: "web", namespace: "tools" }).at(-1);
  expect(deployment).toMatchObject({
    kind: "Deployment",
    metadata: { name: "web", namespace: "tools" },
    spec: {
      replicas: 2,
      template: { spec: { serviceAccountName: "web", containers: [{ image }] } },
    },
  });
});

it("manifests() keeps the user of the image, unless it is given a number", () => {
  const contextOf = (user?: number): unknown =>
    (manifests([sites], { image: "site", user }).at(-1) as Deployment).spec?.template.spec
      ?.securityContext;
  expect(contextOf(65_532)).toMatchObject({ runAsNonRoot: true, runAsUser: 65_532 });
  expect(contextOf()).not.toHaveProperty("runAsUser");
});

const rulesIn = (objects: readonly KubeObject[], type: string): readonly PolicyRule[] =>
  (objects.find((one) => one.kind === type) as { rules?: readonly PolicyRule[] }).rules ?? [];

it("manifests() allows the lease and the certificate for any order of the controllers", () => {
  const Shop = kind({ group: "example.com", version: "v1", kind: "Shop", spec: {} });
  const shops = controller(Shop, { async reconcile() {}, validate: () => undefined });
  const rules = rulesIn(manifests([shops, sites]), "Role");
  expect(rules.flatMap(({ resourceNames = [] }) => resourceNames)).toEqual([
    "shops.example.com",
    "sites.example.com",
    "shops-webhooks",
    "sites-webhooks",
  ]);
});

it("manifests() grants the rights for watches, and further rights", () => {
  const logs = { apiGroups: [""], resources: ["pods/log"], verbs: ["get"] };
  const watching = controller(Site, { watches: ["Pod"], rights: [logs], async reconcile() {} });
  const rules = rulesIn(manifests([watching]), "ClusterRole");
  expect(rules).toContainEqual({ ...logs, resources: ["pods"], verbs: ["get", "list", "watch"] });
  expect(rules).toContainEqual(logs);
});

it("controller() refuses a right without a group", () => {
  const rights = [{ resources: ["pods"], verbs: ["get"] }];
  expect(() => controller(Site, { rights, async reconcile() {} })).toThrow(
    'controller(): rights[0]: {"resources":["pods"],"verbs":["get"]}: expected a rule such as',
  );
});
