import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { Schema, type SchemaFacts } from "../schema/schema.ts";
import { strategicMergePatch } from "./strategic-merge-patch.ts";

const schema = new Schema(
  JSON.parse(
    readFileSync(new URL("../../schema/kubernetes.json", import.meta.url), "utf8"),
  ) as SchemaFacts,
);
const patcherFor =
  (type: string) =>
  (document: unknown, patch: unknown): unknown =>
    strategicMergePatch(schema, `io.k8s.api.${type}`, { document, patch });
const pod = patcherFor("core.v1.PodSpec");
const meta = (document: unknown, patch: unknown): unknown =>
  strategicMergePatch(schema, "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", {
    document,
    patch,
  });
const itemsNamed = (...names: readonly string[]) => names.map((name) => ({ name }));

describe("strategicMergePatch() of lists", () => {
  it("inserts a new init container after its predecessor and before an injected container", () => {
    expect(
      pod(
        { initContainers: itemsNamed("mine", "injected") },
        {
          "$setElementOrder/initContainers": itemsNamed("mine", "second"),
          initContainers: itemsNamed("second"),
        },
      ),
    ).toEqual({ initContainers: itemsNamed("mine", "second", "injected") });
  });

  it("keeps the positions of other writers' items when it reorders a list", () => {
    expect(
      pod(
        { containers: itemsNamed("a", "x", "b", "y", "c") },
        { "$setElementOrder/containers": itemsNamed("b", "a", "c") },
      ),
    ).toEqual({ containers: itemsNamed("x", "b", "a", "y", "c") });
  });

  it("appends a replacement for a deleted item at the end of the list", () => {
    expect(
      pod(
        { containers: itemsNamed("old", "injected") },
        {
          "$setElementOrder/containers": itemsNamed("new"),
          containers: [{ name: "old", $patch: "delete" }, ...itemsNamed("new")],
        },
      ),
    ).toEqual({ containers: itemsNamed("injected", "new") });
  });

  it("merges items by their key, including in nested lists", () => {
    const containers = [
      { name: "a", image: "a:1", env: [{ name: "X", value: "1" }] },
      { name: "b", image: "b:1" },
    ];
    const env = [
      { name: "Y", value: "2" },
      { name: "X", $patch: "delete" },
    ];
    const document = { containers };
    expect(pod(document, { containers: [{ name: "a", env }] })).toEqual({
      containers: [{ name: "a", image: "a:1", env: [{ name: "Y", value: "2" }] }, containers[1]],
    });
    expect(document.containers[0]?.env).toEqual([{ name: "X", value: "1" }]);
  });

  it("deletes all items with a given key, and can clear the whole list", () => {
    const service = patcherFor("core.v1.ServiceSpec");
    const ports = [{ port: 53, protocol: "TCP" }, { port: 53, protocol: "UDP" }, { port: 80 }];
    expect(service({ ports }, { ports: [{ port: 53, $patch: "delete" }] })).toEqual({
      ports: [{ port: 80 }],
    });
    expect(service({ ports }, { ports: [{ $patch: "replace" }, { port: 1 }] })).toEqual({
      ports: [{ port: 1 }],
    });
  });

  it("merges lists of scalars as sets, in the patch's order", () => {
    expect(
      meta(
        { finalizers: ["a", "b", "c"] },
        { finalizers: ["c", "d", "a"], "$deleteFromPrimitiveList/finalizers": ["b"] },
      ),
    ).toEqual({ finalizers: ["c", "d", "a"] });
  });

  it("replaces lists that the schema does not merge", () => {
    expect(pod({ tolerations: [{ key: "t" }] }, { tolerations: [{ key: "u" }] })).toEqual({
      tolerations: [{ key: "u" }],
    });
  });
});

describe("strategicMergePatch() of maps", () => {
  it("a disruption budget's selector is replaced as a whole", () => {
    const budget = patcherFor("policy.v1.PodDisruptionBudgetSpec");
    expect(
      budget(
        { maxUnavailable: 1, selector: { matchLabels: { app: "a" } } },
        { selector: { matchLabels: { tier: "b" } } },
      ),
    ).toEqual({ maxUnavailable: 1, selector: { matchLabels: { tier: "b" } } });
  });

  it("$retainKeys replaces one member of a union with another", () => {
    const deployment = patcherFor("apps.v1.DeploymentSpec");
    const rolling = { strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 1 } } };
    expect(deployment(rolling, { strategy: { $retainKeys: ["type"], type: "Recreate" } })).toEqual({
      strategy: { type: "Recreate" },
    });
  });

  it("replaces or empties a map with a $patch directive", () => {
    const document = { nodeSelector: { a: "1" } };
    expect(pod(document, { nodeSelector: { $patch: "replace", b: "2" } })).toEqual({
      nodeSelector: { b: "2" },
    });
    expect(pod(document, { nodeSelector: { $patch: "delete" } })).toEqual({ nodeSelector: {} });
  });

  it("strips nulls and directives from newly added values", () => {
    const container = {
      name: "a",
      image: null,
      "$setElementOrder/env": itemsNamed("X"),
      env: [{ name: "X" }, { name: "Y", $patch: "delete" }],
    };
    expect(pod({}, { containers: [container], securityContext: { runAsUser: null } })).toEqual({
      containers: [{ name: "a", env: [{ name: "X" }] }],
      securityContext: {},
    });
  });
});

it("adds an item whose merge key is null, and drops that key", () => {
  const patch = {
    containers: [
      { name: null, image: "x" },
      { name: "a", image: "y" },
    ],
  };
  expect(pod({ containers: itemsNamed("a") }, patch)).toEqual({
    containers: [{ image: "x" }, { name: "a", image: "y" }],
  });
});

it.each([
  [{ containers: [{ image: "x" }] }, "does not contain declared merge key: name"],
  [
    { "$setElementOrder/containers": itemsNamed("b", "a"), containers: itemsNamed("a", "b") },
    "doesn't match $setElementOrder list",
  ],
  [{ "$setElementOrder/containers": "a" }, "$setElementOrder/containers is"],
  [{ containers: [{ name: "a", $patch: "merge" }] }, 'unknown patch type: "merge"'],
  [{ nodeSelector: { $patch: "jump" } }, 'unknown patch type: "jump"'],
  [{ nodeSelector: { $retainKeys: ["a"], b: "1" } }, "invalid patch format of retainKeys", 400],
])("strategicMergePatch() refuses %j", (patch, message, code = 500) => {
  const document = { containers: itemsNamed("a"), nodeSelector: { a: "1" } };
  expect(() => pod(document, patch)).toThrow(
    expect.objectContaining({ code, message: expect.stringContaining(message) }),
  );
});

it("rejects a patch that merges into the same entry too often", () => {
  const containers = Array.from({ length: 1_000 }, (_, i) => ({
    name: "a",
    env: itemsNamed(`v${i}`),
  }));
  const document = { containers: itemsNamed("a") };
  expect(() => pod(document, { containers })).toThrow(
    "exceeds the limit of 50000 values in list entries",
  );
});
