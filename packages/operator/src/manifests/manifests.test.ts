import type { KubeObject } from "@sagong/api";
import type { PolicyRule } from "@sagong/api/gen/rbac-v1";
import { expect, it } from "vitest";
import { controller, kind } from "../index.js";
import { manifests } from "./manifests.js";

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
