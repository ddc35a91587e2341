import {
  CONFIG_MAPS,
  DEPLOYMENTS,
  ENDPOINTS,
  EVENTS,
  JOBS,
  LEASES,
  notFound,
  PODS,
  REPLICA_SETS,
  type Resource,
  RESOURCE_QUOTAS,
  SERVICES,
} from "@sagong/api";
import { expect, it } from "vitest";
import { listDeletedContents } from "./deleted-contents.ts";

const object = (name: string, rest: { metadata?: object; [field: string]: unknown } = {}) => ({
  ...rest,
  metadata: { namespace: "shop", name, uid: name, ...rest.metadata },
});

/** The restored object names and the notes for a namespace that contained `objects`. */
async function restoreContents(objects: readonly (readonly [Resource, readonly object[]])[]) {
  const known = new Map(objects.map(([{ resource }, items]) => [resource, items]));
  const list = async (resource: Resource) => {
    const items = known.get(resource.resource);
    if (!items) throw notFound(resource, "");
    return { items };
  };
  const resources = [...objects.map(([resource]) => resource), LEASES] as never;
  const found = await listDeletedContents({ calls: { list } } as never, resources, "shop");
  return { names: found.objects.map((one) => one.object.metadata.name), notes: found.notes };
}

it("listDeletedContents() skips objects that controllers create", async () => {
  const ownerReferences = [{ kind: "Deployment", name: "web", uid: "web", controller: true }];
  const { names } = await restoreContents([
    [EVENTS, [object("an-event")]],
    [CONFIG_MAPS, [object("settings"), object("kube-root-ca.crt")]],
    [ENDPOINTS, [object("web"), object("outside")]],
    [SERVICES, [object("web", { spec: { selector: {} } }), object("outside", { spec: {} })]],
    [DEPLOYMENTS, [object("web")]],
    [REPLICA_SETS, [object("web-1", { metadata: { ownerReferences } })]],
  ]);
  expect(names).toEqual(["settings", "web", "outside", "outside", "web"]);
});

it("listDeletedContents() puts owners first and quotas last", async () => {
  const ownerReferences = [{ kind: "Deployment", name: "web", uid: "web" }];
  const { names } = await restoreContents([
    [RESOURCE_QUOTAS, [object("quota")]],
    [PODS, [object("pod")]],
    [CONFIG_MAPS, [object("settings", { metadata: { ownerReferences } })]],
    [DEPLOYMENTS, [object("web")]],
  ]);
  expect(names).toEqual(["web", "settings", "pod", "quota"]);
});

it("listDeletedContents() skips finished workloads, and reports that it skipped them", async () => {
  const conditions = [{ type: "Complete", status: "True" }];
  const { names, notes } = await restoreContents([
    [JOBS, [object("migrate", { status: { conditions } })]],
    [PODS, [object("once", { status: { phase: "Succeeded" } })]],
  ]);
  expect(names).toEqual([]);
  expect(notes).toEqual([
    'job/migrate had ended, and does not run again: for that, type "sagong undo job/migrate -n shop"',
    'pod/once had ended, and does not run again: for that, type "sagong undo pod/once -n shop"',
  ]);
});

it("listDeletedContents() fails if there are more objects than undo supports", async () => {
  const many = Array.from({ length: 5_001 }, (_, at) => object(`c${at}`));
  await expect(restoreContents([[CONFIG_MAPS, many]])).rejects.toThrow("at most 5000");
});
