import { ApiError, CONFIG_MAPS } from "@sagong/api";
import {
  CUSTOM_RESOURCE_DEFINITIONS as DEFINITIONS,
  migrationPhase,
  STORAGE_VERSION_MIGRATIONS as MIGRATIONS,
} from "@sagong/api/kinds";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { schemalessDefinition } from "@sagong/fixtures/custom-resources";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { createUnreliableClient } from "../testing/unreliable-client.ts";
import { StorageVersionMigrator } from "./reconciler.ts";

const KEY = { name: "m" };
const DEFINITION = { name: "notes.example.com" };
const NOTES = { ...CONFIG_MAPS, group: "example.com", resource: "notes" };
const MERGE = { type: "merge" } as const;

let cluster: ControllerCluster;
let patched: string[];
/** Runs before the controller's first patch of an object. */
let meanwhile: (() => Promise<unknown>) | undefined;

beforeEach(async () => {
  patched = [];
  cluster = await openControllerCluster({
    controllers: (context) => [new StorageVersionMigrator(context, MIGRATIONS)],
    // Config maps also stand in for the custom resource.
    through: (client) => ({
      ...createUnreliableClient(client),
      resources: () => Promise.resolve([CONFIG_MAPS, NOTES]),
      list: (resource, options) =>
        client.list(resource === NOTES ? (CONFIG_MAPS as never) : resource, options),
      patch: async (resource, key, ...rest) => {
        if (resource.kind !== "ConfigMap") return client.patch(resource, key, ...rest);
        if (patched.push(key.name) === 1) await meanwhile?.();
        return client.patch(CONFIG_MAPS as never, key, ...rest);
      },
    }),
  });
  meanwhile = undefined;
  await createMap("a");
});
afterEach(() => cluster.close());

const createMap = (name: string) =>
  cluster.client.create(CONFIG_MAPS, { metadata: { namespace: "default", name } });

async function migrate({ group, resource }: { group: string; resource: string }): Promise<string> {
  await cluster.client.create(MIGRATIONS, {
    metadata: KEY,
    spec: { resource: { group, resource } },
  });
  const read = () => cluster.client.get(MIGRATIONS, KEY);
  await cluster.until(
    async () => (migrationPhase(await read()) ?? "Running") !== "Running",
    100_000,
  );
  const last = (await read()).status?.conditions?.at(-1);
  return `${last?.type}: ${last?.message}`;
}

function storeIn(stored: string): Promise<unknown> {
  const [first] = schemalessDefinition("notes", "Note").spec.versions;
  const versions = ["v1", "v2", "v3"].map((name) => ({ ...first, name, storage: name === stored }));
  return cluster.client.patch(DEFINITIONS, DEFINITION, { spec: { versions } }, MERGE);
}

describe("StorageVersionMigrator", () => {
  it("patches the objects of all pages, and skips a deleted one", async () => {
    for (let i = 0; i < 500; i++) await createMap(`b${i}`);
    meanwhile = () => cluster.client.delete(CONFIG_MAPS, { namespace: "default", name: "b0" });
    expect(await migrate(CONFIG_MAPS)).toBe("Succeeded: Objects processed: 501");
    expect(patched).toHaveLength(501);
  });

  it("fails if the resource is not served", async () => {
    expect(await migrate({ group: "", resource: "nothings" })).toMatch(/^Failed: .*"nothings"/);
  });

  it.each([
    [
      "retries after a server error",
      () => Promise.reject(new ApiError("InternalError", "no")),
      "Succeeded",
      2,
      ["v2"],
    ],
    [
      "keeps the stored versions after a refusal",
      () => Promise.reject(new ApiError("Forbidden", "no")),
      "Failed: Cannot migrate default/a: no",
      1,
      ["v1", "v2"],
    ],
    ["starts again if the definition changes", () => storeIn("v3"), "Succeeded", 2, ["v3"]],
  ])("%s", async (...[, event, result, patches, storedVersions]) => {
    await cluster.client.create(DEFINITIONS, schemalessDefinition("notes", "Note"));
    await storeIn("v2");
    meanwhile = event;
    expect(await migrate(NOTES)).toContain(result);
    expect(patched).toHaveLength(patches);
    expect((await cluster.client.get(DEFINITIONS, DEFINITION)).status).toMatchObject({
      storedVersions,
      conditions: [{ type: "StorageMigrating", status: "False" }],
    });
  });
});

it("the server refuses an invalid resource, a changed spec and a revoked result", async () => {
  await expect(migrate({ group: "A", resource: "" })).rejects.toThrow(
    /resource: Required.*group: Invalid/,
  );
  await migrate(CONFIG_MAPS);
  const { client } = cluster;
  await expect(
    client.patch(MIGRATIONS, KEY, { spec: { resource: { resource: "pods" } } }, MERGE),
  ).rejects.toThrow("immutable");
  await expect(
    client.patch(
      MIGRATIONS,
      KEY,
      { status: { conditions: [] } },
      { ...MERGE, subresource: "status" },
    ),
  ).rejects.toThrow("Success condition cannot");
});
