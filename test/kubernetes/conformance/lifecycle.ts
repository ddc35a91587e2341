/**
 * Tests the life cycle of one kind's objects with every verb that Kubernetes serves for it. The
 * test of each kind provides a sample and its special cases.
 */
import type { ObjectMeta } from "@sagong/api/gen/meta-v1";
import { expect } from "vitest";
import { retryUntil } from "../../support/until.ts";
import { type AnyObject, type Api, WAIT_MS } from "./api.ts";

export interface Kind {
  /** Path of the collection: `/apis/apps/v1/namespaces/x/daemonsets`. */
  readonly path: string;
  /** A valid object without a name. Its labels are kept. */
  readonly sample: object;
  /** A merge patch that changes the spec. Default: only annotations are changed. */
  readonly change?: object;
  /** Names of the objects. The kind may ask for a certain form. */
  readonly names?: readonly [string, string, string];
}

/**
 * Fails if a verb does not behave as Kubernetes' clients expect. No objects are left afterwards.
 */
export async function expectLifecycle(api: Api, kind: Kind): Promise<void> {
  const { path, sample, change = {}, names = ["life-a", "life-b", "life-c"] } = kind;
  const [name] = names;
  const one = `${path}/${name}`;
  const selected = `${path}?labelSelector=life%3Dyes`;
  await expectInDiscovery(api, path);
  const watch = await api.watch(selected);
  const objects = names.map((each) =>
    withMetadata(sample, { name: each, labels: { life: "yes" } }),
  );
  const created = await Promise.all(objects.map((object) => api.create(path, object)));
  for (const { metadata } of created) {
    expect(metadata).toMatchObject({
      uid: expect.any(String),
      resourceVersion: expect.any(String),
      creationTimestamp: expect.any(String),
    });
  }
  const { metadata } = await api.get(one);
  expect(metadata.uid).toBe(created[0]?.metadata.uid);
  await expectListed(api, selected, names);
  const everywhere = selected.replace(/\/namespaces\/[^/]+(?=\/)/, "");
  await expectListed(api, everywhere, names);
  await watch.next("ADDED", name);

  const annotated = { metadata: { annotations: { patched: "true" } } };
  const patched = await api.patch(one, { ...change, ...annotated });
  expect(patched).toMatchObject({ ...change, ...annotated });
  await watch.next("MODIFIED", name, (object) => annotation(object, "patched") === "true");

  await expectPatchTypes(api, one);

  const replaced = await replaceCurrent(api, one, { annotations: { updated: "true" } });
  expect(annotation(replaced, "updated")).toBe("true");
  await watch.next("MODIFIED", name, (object) => annotation(object, "updated") === "true");
  await expect(api.replace(one, patched)).rejects.toMatchObject({ code: 409, reason: "Conflict" });

  await api.remove(one);
  await api.waitUntilGone(one);
  await watch.next("DELETED", name);
  await api.remove(selected);
  await retryUntil(`${selected} is empty`, WAIT_MS, async () => {
    expect(await api.items(selected)).toEqual([]);
  });
  watch.close();
}

/** Checks that every patch type changes the object. Each patch adds an annotation. */
async function expectPatchTypes(api: Api, path: string): Promise<void> {
  const { apiVersion, kind } = await api.get(path);
  const annotationPatch = (name: string): object => ({
    metadata: { annotations: { [name]: "true" } },
  });
  await api.patch(path, annotationPatch("strategic"), "strategic-merge-patch");
  const operation = { op: "add", path: "/metadata/annotations/json", value: "true" };
  await api.patch(path, [operation], "json-patch");
  const patched = await api.apply(path, { apiVersion, kind, ...annotationPatch("applied") });
  expect(patched.metadata.annotations).toMatchObject({
    strategic: "true",
    json: "true",
    applied: "true",
  });
}

/** Writes the current object with changed metadata. Retries if another client has written first. */
export async function replaceCurrent(
  api: Api,
  path: string,
  metadata: Partial<ObjectMeta>,
  change: object = {},
): Promise<AnyObject> {
  return retryUntil(`replace ${path}`, WAIT_MS, async () => {
    const current = await api.get(path);
    return api.replace(path, withMetadata({ ...current, ...change }, metadata));
  });
}

/**
 * Tests the status endpoint: it accepts a patch and an update of the status, and does not change
 * the rest.
 */
export async function expectStatusEndpoint(
  api: Api,
  path: string,
  { patch, update }: { readonly patch: object; readonly update: object },
): Promise<void> {
  const watch = await api.watch(
    `${path.slice(0, path.lastIndexOf("/"))}?fieldSelector=metadata.name%3D${path.split("/").at(-1)}`,
  );
  const name = path.split("/").at(-1) ?? "";
  const before = await api.get(`${path}/status`);
  expect(before.metadata.name).toBe(name);
  const patched = await api.patch(`${path}/status`, { status: patch });
  expect(patched.status).toMatchObject(statusContaining(patch));
  await watch.next("MODIFIED", name, ({ status }) => {
    expect(status).toBeDefined();
  });
  const { apiVersion, kind } = before;
  const applied = await api.apply(`${path}/status`, { apiVersion, kind, status: patch });
  expect(applied.status).toMatchObject(statusContaining(patch));
  const updated = await retryUntil(`replace ${path}/status`, WAIT_MS, async () => {
    const current = await api.get(`${path}/status`);
    return api.replace(`${path}/status`, { ...current, status: { ...current.status, ...update } });
  });
  expect(updated.status).toMatchObject(statusContaining(update));
  expect(updated.spec).toEqual(before.spec);
  watch.close();
}

/** Expects these fields of a status. Controllers may add conditions of their own. */
function statusContaining(status: object): object {
  const fields = Object.entries(status).map(([name, value]) => [
    name,
    Array.isArray(value)
      ? expect.arrayContaining(value.map((one: object) => expect.objectContaining(one)))
      : value,
  ]);
  return Object.fromEntries(fields);
}

/** Checks that discovery lists the resource with the verbs that this file uses. */
async function expectInDiscovery(api: Api, path: string): Promise<void> {
  const [, version = "", resource] =
    /^(\/api\/v1|\/apis\/[^/]+\/[^/]+)(?:\/namespaces\/[^/]+)?\/(\w+)$/.exec(path) ?? [];
  const { resources } = await api.get<{ readonly resources: readonly object[] }>(version);
  const verbs = ["create", "delete", "deletecollection", "get", "list", "patch", "update", "watch"];
  expect(resources).toContainEqual(
    expect.objectContaining({ name: resource, verbs: expect.arrayContaining(verbs) }),
  );
}

async function expectListed(api: Api, path: string, names: readonly string[]): Promise<void> {
  const items = await api.items(path);
  expect(new Set(items.map(({ metadata }) => metadata.name))).toEqual(new Set(names));
}

function annotation({ metadata }: AnyObject, name: string): string | undefined {
  return metadata.annotations?.[name];
}

function withMetadata(
  object: object & { readonly metadata?: Partial<ObjectMeta> },
  { labels, annotations, ...rest }: Partial<ObjectMeta>,
): object {
  const { metadata = {} } = object;
  return {
    ...object,
    metadata: {
      ...metadata,
      ...rest,
      labels: { ...metadata.labels, ...labels },
      annotations: { ...metadata.annotations, ...annotations },
    },
  };
}
