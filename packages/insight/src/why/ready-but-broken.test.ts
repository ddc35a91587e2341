/** Faults that no status shows, and that only a change, a log or a timeout points to. */
import { LINKS, NAMES } from "@sagong/addons/annotations";
import { DEPLOYMENTS, EVENTS, type KubeObject, PODS, type Stored } from "@sagong/api";
import { RELEASED_BY } from "@sagong/api/extensions";
import { changedFields } from "@sagong/api/patch";
import { describe, expect, it } from "vitest";
import { WEBHOOK_CONFIGURATIONS } from "../references/webhook-resources.ts";
import { explanationText } from "../text/explanation-text.ts";
import { explain } from "./explain.ts";
import { explainAll } from "./explain-all.ts";
import { decidingLines } from "./logs/deciding-lines.ts";
import { findDoubts, findNotes } from "./remarks.ts";
import { CRASHING, object, READY } from "./testing/given-objects.ts";
import { pastChange, service, shop, type ShopChanges, workload } from "./testing/given-shop.ts";
import { judgeCluster } from "./testing/why-of.ts";

const RUNNING = {
  ...READY,
  containerStatuses: [{ name: "main", ready: true, restartCount: 0, state: { running: {} } }],
};
const APP = workload("app", {}).map((one) =>
  one.kind === "Pod" ? { ...one, status: RUNNING } : one,
);

function ask(changes: ShopChanges) {
  const { objects = APP } = changes;
  const [first] = objects;
  const resource = first?.kind === "Pod" ? PODS : DEPLOYMENTS;
  const cluster = shop({ objects, searchesLogs: true, ...changes });
  const answer = judgeCluster(cluster, (facts) => explain(facts, resource, first as Stored)); // Tests give the fields that matter.
  return { answer, text: explanationText(answer, { nodes: false, gapsFirst: true }) };
}

const at = (minute: number, line: string) => `2026-01-01T00:0${minute}:00Z ${line}`;

describe("ready pods after a change", () => {
  const withEnv = (...values: readonly string[]) => {
    const env = values.map((value) => ({ name: "MODE", value }));
    return { spec: { template: { spec: { containers: [{ name: "main", env }] } } } };
  };
  const changeTo = (...values: readonly string[]) => ({
    app: [pastChange({ fields: changedFields(withEnv("live"), withEnv(...values)) })],
  });
  const log = [
    at(1, "GET /cart/17 200 503 ms"),
    at(6, "GET /cart/a9 204 12 ms"),
    at(7, "GET /cart/18 503 1 ms"),
    at(8, "GET /cart/19 503 2 ms"),
  ];

  it.each([
    ["removed", [], "MODE"],
    ["hidden by a second one", ["live", "off"], "off"],
  ])("show a variable that is %s, and only the new kind of line", (_, values, word) => {
    const { answer, text } = ask({ changes: changeTo(...values), log });
    expect(answer.isWell).toBe(true);
    expect(text).toMatch(new RegExp(`was changed 5m ago by ann: .*${word}`));
    expect(findNotes([answer])[0]?.causes?.[0]?.evidence).toEqual([
      "GET /cart/19 503 2 ms (2 times)",
    ]);
  });

  it("say so if the log begins after the change", () => {
    const { text } = ask({ changes: changeTo(), log: log.slice(2) });
    expect(text).toContain("with no earlier lines to compare");
  });

  it("get a note in a survey, which is neither a problem nor a doubt", () => {
    const cluster = shop({ objects: APP, searchesLogs: true, changes: changeTo(), log });
    const answers = judgeCluster(cluster, (facts) => explainAll(facts, "default"));
    expect(findNotes(answers).map(({ about }) => about)).toEqual(["deployment/app"]);
    expect([...findDoubts(answers), ...answers.filter(({ isWell }) => !isWell)]).toEqual([]);
  });

  it("get no note if the change is old", () => {
    const app = changeTo().app.map((one) => ({ ...one, ms: one.ms - 3_600_000 }));
    expect(findNotes([ask({ changes: { app }, log }).answer])).toEqual([]);
  });
});

it("an answer begins with its gap", () => {
  expect(ask({ forbidden: [PODS] }).text).toMatch(/^Not checked:\n {2}the pods/);
});

it.each([
  ["stock", true],
  ["db", false],
])("a ready client's refused connection to %s leads to the service: %s", (name, isNamed) => {
  const log = [at(9, `dial tcp ${name}:8080: connection refused`)];
  const { answer, text } = ask({ objects: [...APP, service("stock", 8080)], log });
  expect(answer.isWell).toBe(true);
  expect(text.includes(`service/${name} selects`)).toBe(isNamed);
});

describe("a Compose service that names db", () => {
  const annotated = (annotations: Record<string, string>) => (one: KubeObject) => ({
    ...one,
    metadata: { ...one.metadata, annotations },
  });
  const env = [{ name: "DB_HOST", value: "db" }];
  const client = workload("app", { containers: [{ name: "main", env }] })
    .map((one) => (one.kind === "Pod" ? { ...one, status: RUNNING } : one))
    .map(annotated({ [NAMES]: "default=app" }));
  const store = [...workload("store", {}), service("store", 5432)];
  const without = ["Service/db", "Deployment/db", "ReplicaSet/db-1", "Pod/db-1-x"];
  const deletion = (labels = {}) => {
    const db = service("db", 5432);
    const before = { ...db, metadata: { ...db.metadata, labels } };
    return { db: [pastChange({ what: "deleted", before })] };
  };
  const renamed = { objects: [...client, ...store], without };
  const released = deletion({ [RELEASED_BY]: "default" });

  it("is a problem after a release has renamed db, and gets no advice to undo that", () => {
    const cluster = shop({ ...renamed, changes: released });
    const answers = judgeCluster(cluster, (facts) => explainAll(facts, "default"));
    expect(answers.find(({ about }) => about === "deployment/app")?.isWell).toBe(false);
    const { answer, text } = ask({ ...renamed, changes: released });
    expect(text).toContain("connects to db (DB_HOST)");
    expect(text).toMatch(/service\/store[^]*sagong deploy/);
    expect(JSON.stringify(answer)).not.toMatch(/sagong undo|"change":/);
  });

  it("gets the advice to restore a deleted workload with its service", () => {
    const before = workload("db", {})[0] as Stored; // Tests give the fields that matter.
    const edits = [{ ...pastChange({}), before, after: undefined }];
    expect(ask({ ...renamed, changes: deletion(), edits }).text).toContain(
      "sagong undo deployment/db -n default && sagong undo service/db -n default",
    );
  });

  it.each([
    [[], true],
    [[at(8, "wget: bad address 'db:5432'"), at(9, "wget: bad address 'db:5432'")], false],
  ])("needs proof if db has never existed: with the log %j, it is well: %s", (log, isWell) => {
    const similar = [...workload("db2", {}), service("db2", 5432)];
    const { answer, text } = ask({ objects: [...client, ...similar], without, log });
    expect(answer.isWell).toBe(isWell);
    expect(text).toContain("connects to db (DB_HOST)");
    expect(text).not.toContain("create service");
  });

  it.each([
    ["an alias", [...client, ...store.map(annotated({ [NAMES]: "default=store,db" }))]],
    ["a link", [...client.map(annotated({ [LINKS]: "db=store" })), ...store]],
  ])("has no fault if db is now %s", (_, objects) => {
    const { answer } = ask({ objects, without, changes: released });
    expect([answer.isWell, findDoubts([answer])]).toEqual([true, []]);
  });
});

describe("a crash", () => {
  const shutdown = ["shutting down", "draining", "closing pool", "workers stopped", "bye"];

  it.each(["FATAL no licence", "the licence ran out"])("is quoted with %j", (line) => {
    expect(decidingLines(["starting", line, ...shutdown])).toEqual([line]);
  });

  it.each([
    ["no licence", "spec.containers[0]"],
    ["unknown flag --colour", "spec.containers[0].command"],
  ])("that logs %j points to %s", (line, field) => {
    const containers = [{ name: "main", command: ["app", "--colour=red"] }];
    const pod = object(PODS, "p", { spec: { nodeName: "a", containers }, status: CRASHING });
    expect(ask({ objects: [pod], log: [line] }).answer.field).toBe(field);
  });
});

it("a timeout of new pods names the ignored webhooks that they must pass", () => {
  const hook = (name: string, resource = "pods") => ({
    name,
    failurePolicy: "Ignore",
    rules: [{ operations: ["CREATE"], apiGroups: [""], resources: [resource] }],
  });
  const configurations = WEBHOOK_CONFIGURATIONS.filter(({ kind }) => kind.startsWith("Mut")).map(
    (resource) => ({
      ...object(resource, "mesh"),
      webhooks: [...["a", "b", "c", "d"].map((name) => hook(name)), hook("e", "secrets")],
    }),
  );
  const event = {
    ...object(EVENTS, "refusal"),
    involvedObject: { name: "app-1" },
    reason: "FailedCreate",
    message: "Error creating: Timeout: request did not complete within requested timeout",
  };
  const withoutPod = workload("app", {}, {}).slice(0, 2);
  const { text } = ask({ objects: [...withoutPod, event, ...configurations] });
  expect(text.match(/(?<=its webhook )\w/g)).toEqual(["a", "b", "c", "d"]);
  expect(text).toContain("40s in all");
});
