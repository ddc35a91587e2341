/** Tests the advice that `sagong undo` and `sagong why` take from the history of a real API server. */
import { INGRESSES, PODS, SECRETS } from "@sagong/api";
import { isReady } from "@sagong/api/types";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { undoCommand } from "../src/objects/undo.ts";
import { whyCommand } from "../src/objects/why.ts";
import { namespaceFactory, type ObjectsCluster, openObjectsCluster } from "./objects-cluster.ts";

const MERGE = { type: "merge" } as const;
let cluster: ObjectsCluster;

beforeAll(async () => {
  cluster = await openObjectsCluster();
  await cluster.api.bootstrapped;
});
afterAll(() => cluster.close());

const keyOf = (name: string) => ({ namespace: "default", name });
const asAnn = () => cluster.api.inProcessClient({ name: "ann", groups: ["system:masters"] });

it("reports old values of a secret only while they differ from those of a pod's start", async () => {
  const ann = asAnn();
  const { namespace, run } = await namespaceFactory(cluster)();
  const [login, db] = [
    { namespace, name: "login" },
    { namespace, name: "db" },
  ];
  await ann.create(SECRETS, { metadata: login, stringData: { word: "a" } });
  const command = [process.execPath, "-e", "setInterval(() => {}, 1000)"];
  const envFrom = [{ secretRef: { name: "login" } }];
  await ann.create(PODS, {
    metadata: db,
    spec: { containers: [{ name: "main", image: "db", command, envFrom }] },
  });
  await vi.waitUntil(async () => isReady(await ann.get(PODS, db)), 20_000);
  // The time of a start has whole seconds, so a change in the same second may have come first.
  const readyMs = Date.now();
  await vi.waitUntil(() => Date.now() > readyMs + 1_100, 20_000);
  await ann.patch(SECRETS, login, { stringData: { word: "b" } }, MERGE);
  expect((await run(whyCommand, "")).out).toContain("still have the old values");
  expect(await run(undoCommand, "secret/login")).toMatchObject({ code: 0, err: "" });
  expect((await run(whyCommand, "pod/db")).out).not.toContain("old values");
  expect((await run(undoCommand, "secret/login")).err).toBe(
    "To get the restored values into their variables, restart the pods of: pod/db\n",
  );
});

it("names the change and the deletion that removed the rule for a URL", async () => {
  const ann = asAnn();
  const backend = { service: { name: "api", port: { number: 80 } } };
  const specFor = (host: string) => ({
    rules: [{ host, http: { paths: [{ path: "/api", pathType: "Prefix" as const, backend }] } }],
  });
  await ann.create(INGRESSES, { metadata: keyOf("lib"), spec: specFor("lib.localhost") });
  await ann.patch(INGRESSES, keyOf("lib"), { spec: specFor("libary.localhost") }, MERGE);
  const { out } = await cluster.run(whyCommand, "http://lib.localhost/api");
  expect(out).toMatch(/ingress\/lib had a rule for lib.localhost\/api until ann.* changed it/);
  expect(out).toContain("sagong undo ingress/lib -n default\n");
  await ann.delete(INGRESSES, keyOf("lib"));
  expect((await cluster.run(whyCommand, "http://libary.localhost/api")).out).toContain(
    "deleted it",
  );
  expect((await cluster.run(whyCommand, "http://lib.localhost/api")).out).toContain(" --to ");
});
