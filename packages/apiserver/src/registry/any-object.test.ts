import {
  DEPLOYMENTS,
  isApiError,
  PODS,
  type ServedDefinition,
  SERVICE_ACCOUNTS,
  SERVICES,
} from "@sagong/api";
import type { Tree } from "@sagong/api/codec";
import { loadSchema } from "@sagong/api/load-schema";
import { isListType, type TypeRef } from "@sagong/api/schema";
import { isRecord } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { type MemoryCluster, openMemoryCluster } from "@sagong/insight/fork";
import * as fc from "fast-check";
import { afterAll, beforeAll, expect, it } from "vitest";
import { SERVER_CONTEXT } from "../admission/write-context.ts";
import { type WriteContent, writeObject } from "./write-object.ts";

const RUNS_PER_KIND = 10;
/** Deep enough to reach a probe's port in a cron job's template. */
const MAX_DEPTH = 14;
const MAX_FIELDS = 4;

const schema = loadSchema();
const clock = realClock();
let cluster: MemoryCluster;
beforeAll(async () => {
  cluster = await openMemoryCluster({ clock });
  // Random metadata would almost never be valid.
  const metadata = { name: "x", namespace: "default" };
  const labels = { app: "x" };
  const spec = { containers: [{ name: "main", image: "none" }] };
  const template = { metadata: { labels }, spec };
  await cluster.client.create(SERVICE_ACCOUNTS, { metadata: { ...metadata, name: "default" } });
  await cluster.client.create(PODS, { metadata, spec });
  await cluster.client.create(SERVICES, { metadata, spec: { ports: [{ port: 80 }] } });
  const workload = { metadata, spec: { selector: { matchLabels: labels }, template } };
  await cluster.client.create(DEPLOYMENTS, workload);
});
afterAll(() => cluster.close());

const TEXTS = ["", "a", "A_b", "a.b/c", "/x", "..", "10.0.0.1", "1Gi", "-1", "é", "Always", "50%"];
const text = fc.constantFrom(...TEXTS);
const integer = fc.constantFrom(0, 1, -1, 80, 2 ** 31 - 1, 2 ** 53);
const anything = fc.jsonValue({ maxDepth: 2 });
const scalars: Readonly<Record<string, fc.Arbitrary<unknown>>> = {
  string: text,
  integer,
  boolean: fc.boolean(),
  number: fc.double({ noNaN: true, noDefaultInfinity: true }),
  object: anything,
};

/** Values that usually have the right type, so that they pass the decoder. */
function arbitraryValue(type: TypeRef, depth: number): fc.Arbitrary<unknown> {
  if (depth === 0) return anything;
  return fc.oneof(
    { weight: 100, arbitrary: arbitraryTypedValue(type, depth) },
    { weight: 1, arbitrary: anything },
  );
}

function arbitraryTypedValue(type: TypeRef, depth: number): fc.Arbitrary<unknown> {
  if (typeof type !== "string") {
    if (isListType(type)) return fc.array(arbitraryValue(type[0], depth - 1), { maxLength: 2 });
    return fc.dictionary(text, arbitraryValue(type["*"], depth - 1), { maxKeys: 2 });
  }
  const facts = schema.typeOf(type);
  if (!facts?.fields) return scalars[facts?.type ?? type] ?? fc.oneof(text, integer);
  const fields = Object.entries(facts.fields);
  return fc
    .subarray(fields, { maxLength: Math.min(fields.length, MAX_FIELDS) })
    .chain((some) =>
      fc.record(
        Object.fromEntries(some.map(([name, one]) => [name, arbitraryValue(one.type, depth - 1)])),
      ),
    );
}

/** A wrong kind would be refused immediately. With a single name, later writes change existing objects. */
const named = ({ metadata }: Tree): object => ({
  apiVersion: undefined,
  kind: undefined,
  metadata: isRecord(metadata) ? { ...metadata, name: "x", namespace: undefined } : { name: "x" },
});

/** Rejects if the write returns neither an object nor a Status. */
async function write(kind: ServedDefinition, content: WriteContent): Promise<void> {
  const namespace = kind.namespaced ? "default" : undefined;
  const key = { namespace, ...(content.verb === "create" ? {} : { name: "x" }) };
  try {
    await writeObject(
      { kind, key, content, context: SERVER_CONTEXT },
      { registry: cluster.registry, schema, clock },
    );
  } catch (error) {
    if (!isApiError(error) || error.code === 500) throw error;
  }
}

it("any body for any kind is accepted or rejected without a crash", async () => {
  const kinds = cluster.registry.catalogue.all;
  expect(kinds.length).toBeGreaterThan(50);
  for (const kind of kinds) {
    const type = schema.typeNameOf(kind);
    if (type === undefined) continue;
    const body = arbitraryValue(type, MAX_DEPTH).map((tree) =>
      isRecord(tree) ? { ...tree, ...named(tree) } : tree,
    );
    await fc.assert(
      fc.property(body, async (tree) => {
        const errors: string[] = [];
        await write(kind, { verb: "create", parse: () => ({ tree, errors }) });
        await write(kind, { verb: "update", parse: () => ({ tree, errors }) });
        await write(kind, { verb: "patch", patch: { type: "merge", patch: tree, errors } });
      }),
      { seed: 1, numRuns: RUNS_PER_KIND },
    );
  }
});
