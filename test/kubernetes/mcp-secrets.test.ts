/**
 * A marker in a Secret shows in no answer of `sagong mcp`. Each kind and version that the server stores
 * gets an object with a copy of a marker, and each tool is asked about that object.
 */
import {
  CONFIG_MAPS,
  type KubeObject,
  NAMESPACES,
  SECRETS,
  apiVersionOf,
  servedKinds,
} from "@sagong/api";
import { assertDefined, randomBelow, randomId, seededRandom } from "@sagong/base";
import { ApiCalls, discover, type ServerResource } from "@sagong/client/objects";
import { findKubeconfig, RestConnection } from "@sagong/client/rest";
import { startCluster } from "@sagong/orchestrator/testing";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type Agent, connectAgent } from "../support/mcp-agent.ts";
import { TEST_SEED } from "../support/test-seed.ts";
import { smallestObject } from "./support/smallest-object.ts";

const ALL_APIS = "api/all=true";
const random = seededRandom(TEST_SEED);
const pick = <T>(choices: readonly T[]): T => choices[randomBelow(random, choices.length)] as T;
const drawWord = (): string => `m${randomId(random).toString(36)}7${randomId(random).toString(36)}`;
/** No text has a word for a credential, so only the Secret tells that the marker is one. */
const MARKERS = Array.from({ length: 8 }, drawWord);
const STORED_FORMS: readonly ((marker: string) => string)[] = [
  (marker) => marker,
  (marker) => `${marker}\n`,
  (marker) => `db://app:${marker}@db/app`,
  (marker) => `[main]\nword = ${marker}\nport = 1`,
];
const COPIED_FORMS: readonly ((marker: string) => string)[] = [
  (marker) => marker,
  (marker) => `refused ${marker}, twice`,
  (marker) => JSON.stringify({ a: [marker] }),
  (marker) => `${"long ".repeat(40)}\nx${marker}y\n${"text ".repeat(40)}`,
];
const LEAK = new RegExp(MARKERS.flatMap((one) => [one.slice(0, 10), one.slice(-10)]).join("|"));
const drawCopy = (): string => pick(COPIED_FORMS)(pick(MARKERS));

const cleanups: (() => unknown)[] = [];
let calls: ApiCalls;
let agent: Agent;

beforeAll(async () => {
  const cluster = await startCluster({ nodes: 0, runtimeConfig: ALL_APIS });
  const { kubeconfig } = cluster;
  const connection = new RestConnection(
    findKubeconfig({ kubeconfig, context: undefined, env: {} }),
  );
  cleanups.push(
    () => cluster.stop(),
    () => connection.close(),
  );
  calls = new ApiCalls(connection, { onWarning: () => {}, signal: new AbortController().signal });
  await calls.create(NAMESPACES, { metadata: { name: "other" } });
  for (const [at, marker] of MARKERS.entries()) {
    const metadata = { name: `marker-${at}`, namespace: pick(["default", "other"]) };
    const secret = { metadata, stringData: { a: pick(STORED_FORMS)(marker) } };
    await calls.create(SECRETS, secret);
  }
  agent = await connectAgent([`--kubeconfig=${kubeconfig}`, "--allow-changes", "-n", "default"]);
  cleanups.push(agent.close);
});
afterAll(async () => {
  for (const cleanup of cleanups.toReversed()) await cleanup();
});

async function ask(tool: string, input: Record<string, unknown>): Promise<string> {
  const text = await agent.text(tool, input);
  expect.soft(LEAK.test(text) ? { tool, input, text } : undefined).toBeUndefined();
  return text;
}

async function checkKind(resource: ServerResource): Promise<void> {
  const type = [
    resource.resource,
    ...(resource.group ? [resource.version, resource.group] : []),
  ].join(".");
  const smallest = smallestObject(resource, drawCopy());
  const metadata = {
    ...smallest.metadata,
    annotations: { ...smallest.metadata.annotations, copy: drawCopy() },
  };
  const created = await calls.create(resource, { ...smallest, metadata });
  const key = { name: created.metadata.name ?? "", namespace: created.metadata.namespace };
  const copy = drawCopy();
  await calls.patch(resource, key, {
    type: "merge",
    patch: { metadata: { annotations: { copy } } },
  });
  await ask("get", { type });
  for (const tool of ["why", "history", "logs"]) await ask(tool, { type, name: key.name });
  const { object }: { object: KubeObject } = JSON.parse(await ask("get", { type, name: key.name }));
  expect(`${type}: ${object.metadata.annotations?.["copy"]}`).toContain("***hidden-");
  const edited = {
    ...object,
    metadata: { ...object.metadata, labels: { ...object.metadata.labels, edited: "yes" } },
  };
  const plan = await ask("plan", { manifests: JSON.stringify(edited) });
  const { planId } = JSON.parse(plan);
  expect.soft(`${type}: ${plan}`).toContain('"planId"');
  const applied = await ask("apply", { planId: String(planId) });
  const stored = await calls.get(resource, key);
  expect
    .soft({ type, applied, ...stored.metadata })
    .toMatchObject({ type, applied, labels: { edited: "yes" }, annotations: { copy } });
  expect(JSON.stringify(stored)).not.toContain("***");
  await ask("undo", { planId: String(planId) });
}

it("sagong mcp shows no marker of a Secret, and keeps its copies, for any kind and version", async () => {
  const served = await discover(calls);
  const resources = servedKinds(ALL_APIS)
    .filter(({ isUnlisted }) => !isUnlisted)
    .map((one) =>
      assertDefined(served.byKind(apiVersionOf(one), one.kind), `${one.kind} is served`),
    )
    .filter(({ verbs }) => verbs.includes("patch"));
  expect(resources.length).toBeGreaterThan(100);
  for (const resource of resources) await checkKind(resource);
  for (const tool of ["status", "history"]) await ask(tool, {});
}, 1_200_000);

it("sagong mcp -n plans a manifest of another namespace", async () => {
  const object = {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "a", namespace: "other" },
  };
  const manifests = JSON.stringify(object);
  await expect(agent.call("plan", { manifests, namespace: "default" })).rejects.toThrow(
    "leave out the argument namespace",
  );
  const { planId } = await agent.call("plan", { manifests });
  await agent.call("apply", { planId });
  expect(await calls.get(CONFIG_MAPS, object.metadata)).toMatchObject(object);
});
