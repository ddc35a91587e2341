// @ts-check
/** Races on the content and the life of single objects. No acknowledged write may be lost. */

/** @typedef {import("./race.mjs").Race} Race */

const CONFIG_MAP = { apiVersion: "v1", kind: "ConfigMap" };
const labels = { app: "web" };
const DEPLOYMENT_SPEC = {
  selector: { matchLabels: labels },
  template: { metadata: { labels }, spec: { containers: [{ name: "main", image: "web:1" }] } },
};

/** A custom kind, whose definition must exist before the races. */
export const COUNTERS = {
  metadata: { name: "counters.example.com" },
  spec: {
    group: "example.com",
    scope: "Namespaced",
    names: { plural: "counters", kind: "Counter" },
    versions: [
      { name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } },
    ],
  },
};

/**
 * Each client adds a key of its own without a version, or increments a counter with a version.
 * @param {Race} race @param {string} resource @param {{ apiVersion: string, kind: string }} type
 * @param {object} [content]
 */
async function patches(race, resource, type, content) {
  const collection = race.path(resource, type.apiVersion);
  const path = `${collection}/shared`;
  await race.waitFor(200, "get", collection);
  const metadata = { name: "shared", annotations: { count: "0" } };
  await race.must("create", collection, { ...type, metadata, ...content });
  const verbs = [
    "merge",
    "json",
    "apply",
    "update",
    resource === "counters" ? "merge" : "strategic",
  ];
  const writes = await race.together(race.between(40, 50), async (client) => {
    const verb = race.pick(verbs);
    const key = `client-${client}`;
    const patch = { ...type, metadata: { name: "shared", annotations: { [key]: "1" } } };
    const added = [{ op: "add", path: `/metadata/annotations/${key}`, value: "1" }];
    const answer =
      verb === "update"
        ? await increment(race, path)
        : await race.send(verb, `${path}?fieldManager=${key}`, verb === "json" ? added : patch);
    return { ...answer, verb, key };
  });
  const { annotations } = (await race.must("get", path)).metadata;
  const stored = writes.filter(({ isOk }) => isOk);
  for (const { verb, key } of stored)
    race.check(verb === "update" || key in annotations, `the ${verb} of ${key} is lost`);
  const increments = stored.filter(({ verb }) => verb === "update").length;
  race.check(
    Number(annotations.count) === increments,
    `${increments} increments gave ${annotations.count}`,
  );
  const versions = new Set(stored.map(({ body }) => body.metadata.resourceVersion));
  race.check(
    versions.size === stored.length,
    `${stored.length} writes have ${versions.size} versions`,
  );
}

/** Reads, changes and writes until there is no conflict. @param {Race} race @param {string} path */
async function increment(race, path) {
  for (;;) {
    const object = await race.must("get", path);
    const { annotations } = object.metadata;
    annotations.count = String(Number(annotations.count) + 1);
    const answer = await race.send("update", path, object);
    if (answer.status !== 409) return answer;
  }
}

/** Clients write a deployment, its scale and its status. @param {Race} race */
async function subresources(race) {
  const collection = race.path("deployments", "apps/v1");
  const path = `${collection}/web`;
  await race.must("create", collection, { metadata: { name: "web" }, spec: DEPLOYMENT_SPEC });
  const writes = await race.together(race.between(20, 40), async (client) => {
    const number = client + 2;
    const [part, field, patch] = race.pick([
      ["scale", "replicas", { spec: { replicas: number } }],
      ["status", "collisionCount", { status: { collisionCount: number } }],
      ["", "minReadySeconds", { spec: { minReadySeconds: number } }],
    ]);
    const answer = await race.send("merge", `${path}${part && `/${part}`}`, patch);
    return { ...answer, field, number };
  });
  const { metadata, spec, status } = await race.must("get", path);
  const stored = writes.filter(({ isOk }) => isOk).toSorted((a, b) => versionOf(a) - versionOf(b));
  const last = new Map(stored.map(({ field, number }) => [field, number]));
  for (const [field, number] of last) {
    const found = { ...status, ...spec }[field];
    race.check(found === number, `${field} is ${found}, and the last write was ${number}`);
  }
  const changes = stored.filter(({ field }) => field !== "collisionCount").length;
  race.check(
    metadata.generation === 1 + changes,
    `${changes} changes gave generation ${metadata.generation}`,
  );
}

/** Managers apply one field of an object that does not exist yet. @param {Race} race */
async function applies(race) {
  const path = `${race.path("configmaps")}/shared`;
  const writes = await race.together(race.between(15, 30), (client) => {
    const force = race.pick([true, false]);
    const body = {
      ...CONFIG_MAP,
      metadata: { name: "shared" },
      data: { owner: `client-${client}` },
    };
    const query = `?fieldManager=client-${client}&force=${force}`;
    return race.send("apply", `${path}${query}`, body);
  });
  const creations = writes.filter(({ status }) => status === 201).length;
  race.check(creations === 1, `${creations} applies created the object`);
  const { data, metadata } = await race.must("get", path);
  const [last] = writes.filter(({ isOk }) => isOk).toSorted((a, b) => versionOf(b) - versionOf(a));
  race.check(data.owner === last?.body.data.owner, `${data.owner} was not the last writer`);
  const managers = metadata.managedFields.map((/** @type {any} */ one) => one.manager).join();
  race.check(managers === data.owner, `the value of ${data.owner} belongs to ${managers}`);
}

/** Clients create, patch and delete objects of two names. @param {Race} race */
async function deletions(race) {
  const collection = race.path("configmaps");
  /** @type {string[]} */
  const created = [];
  /** @type {string[]} */
  const deleted = [];
  /** @param {string} name @param {string} operation @param {number} client */
  const write = async (name, operation, client) => {
    const path = `${collection}/${name}?fieldManager=client-${client}`;
    const object = { ...CONFIG_MAP, metadata: { name }, data: { [client]: "1" } };
    if (operation.startsWith("delete")) {
      const uid = operation === "delete" ? undefined : (created.at(-1) ?? "none");
      const { isOk, body } = await race.send("delete", path, { preconditions: { uid } });
      if (isOk) deleted.push(body.details.uid);
      race.check(!isOk || !uid || body.details.uid === uid, `deleted another object than ${uid}`);
    } else {
      const target = operation === "create" ? collection : path;
      const { status, body } = await race.send(operation, target, object);
      if (status === 201) created.push(body.metadata.uid);
    }
  };
  const operations = ["create", "apply", "merge", "delete", "delete by uid"];
  await race.together(race.between(12, 20), async (client) => {
    const steps = [1, 2, 3, 4].map(() => [race.pick(["a", "b"]), race.pick(operations)]);
    for (const [name = "", operation = ""] of steps) await write(name, operation, client);
  });
  const { items } = await race.must("get", collection);
  /** @type {string[]} */
  const found = [...deleted, ...items.map((/** @type {any} */ one) => one.metadata.uid)];
  race.check(
    found.toSorted().join() === created.toSorted().join(),
    `${created.length} objects were created, ${deleted.length} deleted, and ${items.length} are left`,
  );
}

/** Clients add and remove finalizers while others delete the object. @param {Race} race */
async function finalizers(race) {
  const path = `${race.path("configmaps")}/held`;
  const first = Array.from({ length: race.between(4, 10) }, (_, i) => `example.com/first-${i}`);
  await race.must("create", race.path("configmaps"), {
    metadata: { name: "held", finalizers: first },
  });
  const held = new Set(first);
  /** @param {string} name */
  const remove = async (name) => {
    const patch = { metadata: { "$deleteFromPrimitiveList/finalizers": [name] } };
    if ((await race.send("strategic", path, patch)).isOk) held.delete(name);
  };
  // One finalizer stays, because kube-apiserver can overlook one that is added to an object without any.
  await race.together(first.length * 3, async (client) => {
    const name = `example.com/later-${client}`;
    if (client % 3 === 0 && client > 0) return remove(first[client / 3] ?? "");
    if (client === 0 || race.between(0, 2) === 0) return void (await race.send("delete", path));
    const { isOk } = await race.send("strategic", path, { metadata: { finalizers: [name] } });
    if (isOk) held.add(name);
  });
  const { finalizers: found = [], deletionTimestamp } = (await race.find(path))?.metadata ?? {};
  race.check(deletionTimestamp !== undefined, "the object is gone, or not marked as deleted");
  race.check(
    found.toSorted().join() === [...held].toSorted().join(),
    `has ${found}, expected ${[...held].join()}`,
  );
  await Promise.all([...[...held].map(remove), race.send("delete", path)]);
  race.check(!(await race.find(path)), "the object stays without finalizers");
}

/** @param {Race} race */
async function generatedNames(race) {
  const collection = race.path("configmaps");
  const writes = await race.together(race.between(20, 40), (client) => {
    const metadata = { generateName: race.pick(["a-", "b".repeat(70)]) };
    return race.send("create", collection, { metadata, data: { client: String(client) } });
  });
  const { items } = await race.must("get", collection);
  const clients = new Map(
    items.map((/** @type {any} */ one) => [one.metadata.name, one.data.client]),
  );
  race.check(
    clients.size === writes.length,
    `${writes.length} creations left ${clients.size} objects`,
  );
  for (const [client, { body }] of writes.entries())
    race.check(
      clients.get(body.metadata?.name) === String(client),
      `client ${client} lost its object`,
    );
}

/** @param {import("./race.mjs").Answer} answer */
function versionOf({ body }) {
  return Number(body.metadata.resourceVersion);
}

/** @type {Readonly<Record<string, (race: Race) => Promise<void>>>} */
export const OBJECT_RACES = {
  patches: (race) => patches(race, "configmaps", CONFIG_MAP),
  "custom-patches": (race) =>
    patches(race, "counters", { apiVersion: "example.com/v1", kind: "Counter" }),
  subresources,
  applies,
  deletions,
  finalizers,
  "generated-names": generatedNames,
};
