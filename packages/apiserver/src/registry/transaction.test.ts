import { randomUUID } from "node:crypto";
import { CONFIG_MAP, NAMESPACE } from "@sagong/api/kinds";
import { loadSchema } from "@sagong/api/load-schema";
import { seededRandom, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { SERVER_CONTEXT } from "../admission/write-context.ts";
import { MemoryStorage } from "../storage/memory-storage.ts";
import { Registry } from "./registry.ts";

const metadata = { namespace: "shop", name: "settings" };
let registry: Registry;
let noted: (readonly [kind: string, version: number])[];

beforeEach(async () => {
  noted = [];
  registry = new Registry({
    schema: loadSchema(),
    storage: new MemoryStorage(),
    clock: realClock(),
    random: seededRandom(1),
    logger: silentLogger,
    newUid: randomUUID,
    recordAuthor: ({ kind }, version) => noted.push([kind, version]),
  });
  await registry.create(NAMESPACE, { metadata: { name: "shop" } }, SERVER_CONTEXT);
  noted = [];
});
afterEach(() => registry.close());

describe("Transaction.finish()", () => {
  it("reports the author once per kind, because the history does not record every kind", async () => {
    const transaction = registry.begin({ isDryRun: false });
    await transaction.registry.create(NAMESPACE, { metadata: { name: "new" } }, SERVER_CONTEXT);
    await transaction.registry.create(CONFIG_MAP, { metadata }, SERVER_CONTEXT);
    const version = await transaction.finish();
    await transaction.close();
    expect(noted).toEqual([
      ["Namespace", version],
      ["ConfigMap", version],
    ]);
  });

  it("reports no author if the transaction deletes everything that it created", async () => {
    const transaction = registry.begin({ isDryRun: false });
    await transaction.registry.create(CONFIG_MAP, { metadata }, SERVER_CONTEXT);
    await transaction.registry.delete(CONFIG_MAP, metadata, {}, SERVER_CONTEXT);
    expect(await transaction.finish()).toBeDefined();
    await transaction.close();
    expect(noted).toEqual([]);
  });
});
