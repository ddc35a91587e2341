import { HTTP_ROUTES } from "@sagong/api";
import { loadSchema } from "@sagong/api/load-schema";
import { strategicMergePatch } from "@sagong/api/patch";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { strategicTypeOf, threeWayPatch, type ThreeWayVersions } from "./three-way-patch.ts";

const schema = loadSchema();
const POD_SPEC = "io.k8s.api.core.v1.PodSpec";

const podPatch = (versions: ThreeWayVersions) =>
  threeWayPatch(versions, { schema, typeName: POD_SPEC });

describe("threeWayPatch() of maps", () => {
  it("sets changed fields, removes fields dropped from the manifest, and keeps the rest", () => {
    const versions = {
      original: { a: 1, gone: 1, map: { x: 1, y: 1 } },
      modified: { a: 2, new: { deep: true }, map: { x: 1 } },
      current: { a: 1, gone: 1, map: { x: 1, y: 1, other: 1 }, defaulted: "d" },
    };
    expect(threeWayPatch(versions)).toEqual({
      a: 2,
      new: { deep: true },
      gone: null,
      map: { y: null },
    });
  });

  it("is empty if the live object already matches the manifest", () => {
    const versions = {
      original: { a: 1, b: 1 },
      modified: { a: { x: [1, 2] } },
      current: { a: { x: [1, 2], y: 0 }, c: 1 },
    };
    expect(threeWayPatch(versions)).toBeUndefined();
  });

  it("reverts changes that another writer made to the manifest's fields", () => {
    const manifest = { spec: { replicas: 3 } };
    const current = { spec: { replicas: 5 } };
    expect(threeWayPatch({ original: manifest, modified: manifest, current })).toEqual(manifest);
  });

  it("removes nothing if the object was never applied", () => {
    const versions = { original: undefined, modified: { a: 1 }, current: { a: 1, b: 2 } };
    expect(threeWayPatch(versions)).toBeUndefined();
  });

  it("treats null in a manifest as a one-time removal", () => {
    const modified = { a: null };
    expect(threeWayPatch({ original: undefined, modified, current: { a: 1 } })).toEqual({
      a: null,
    });
    expect(threeWayPatch({ original: modified, modified, current: {} })).toBeUndefined();
  });

  it("replaces whole lists if there is no schema", () => {
    const versions = {
      original: undefined,
      modified: { l: [{ a: 1 }] },
      current: { l: [{ a: 1, b: 2 }] },
    };
    expect(threeWayPatch(versions)).toEqual({ l: [{ a: 1 }] });
  });
});

describe("threeWayPatch() of lists with keys", () => {
  const container = (name: string, more: object = {}) => ({ name, image: `${name}:1`, ...more });

  it("patches the item with the same key, and keeps items that other writers added", () => {
    const current = {
      containers: [container("a", { terminationMessagePath: "/x" }), container("sidecar")],
    };
    const original = { containers: [container("a")] };
    const modified = { containers: [{ name: "a", image: "a:2" }] };
    expect(podPatch({ original, modified, current })).toEqual({
      "$setElementOrder/containers": [{ name: "a" }],
      containers: [{ name: "a", image: "a:2" }],
    });
  });

  it("adds and deletes items, including in nested lists", () => {
    const env = (...names: string[]) => names.map((name) => ({ name, value: "v" }));
    const original = { containers: [container("a", { env: env("X", "Y") }), container("b")] };
    const modified = { containers: [container("c"), container("a", { env: env("Y", "Z") })] };
    expect(podPatch({ original, modified, current: original })).toEqual({
      "$setElementOrder/containers": [{ name: "c" }, { name: "a" }],
      containers: [
        container("c"),
        {
          name: "a",
          "$setElementOrder/env": [{ name: "Y" }, { name: "Z" }],
          env: [
            { name: "Z", value: "v" },
            { name: "X", $patch: "delete" },
          ],
        },
        { name: "b", $patch: "delete" },
      ],
    });
  });

  it("reorders items without including their content in the patch", () => {
    const current = { containers: [container("a"), container("b")] };
    const modified = { containers: [container("b"), container("a")] };
    expect(podPatch({ original: current, modified, current })).toEqual({
      "$setElementOrder/containers": [{ name: "b" }, { name: "a" }],
    });
  });

  it("retains only the manifest's keys if the schema has the retainKeys strategy", () => {
    const original = { volumes: [{ name: "v", emptyDir: {} }] };
    const current = { volumes: [{ name: "v", emptyDir: { medium: "Memory" } }] };
    const modified = { volumes: [{ name: "v", configMap: { name: "c" } }] };
    const patch = podPatch({ original, modified, current });
    expect(patch).toMatchObject({
      volumes: [{ $retainKeys: ["configMap", "name"], name: "v", configMap: { name: "c" } }],
    });
    expect(strategicMergePatch(schema, POD_SPEC, { document: current, patch })).toEqual(modified);
  });

  it("resets a manually changed strategy to the value in the manifest", () => {
    const typeName = "io.k8s.api.apps.v1.DeploymentSpec";
    const manifest = { strategy: { type: "RollingUpdate" } };
    const current = { strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 9 } } };
    const versions = { original: manifest, modified: manifest, current };
    const patch = threeWayPatch(versions, { schema, typeName });
    expect(patch).toEqual({ strategy: { $retainKeys: ["type"] } });
    expect(strategicMergePatch(schema, typeName, { document: current, patch })).toEqual(manifest);
  });

  it("sends an atomic map without a directive, because the server replaces it anyway", () => {
    const typeName = "io.k8s.api.policy.v1.PodDisruptionBudgetSpec";
    const selector = (app: string) => ({ selector: { matchLabels: { app } } });
    const versions = { original: selector("a"), modified: selector("b"), current: selector("a") };
    expect(threeWayPatch(versions, { schema, typeName })).toEqual(selector("b"));
  });

  it("replaces all items with the same merge key as a group", () => {
    const typeName = "io.k8s.api.core.v1.ServiceSpec";
    const ports = (...of: string[]) => of.map((protocol) => ({ port: 53, protocol }));
    const current = { ports: ports("TCP", "UDP").map((port) => ({ ...port, targetPort: 53 })) };
    const same = { original: undefined, modified: { ports: ports("TCP", "UDP") }, current };
    expect(threeWayPatch(same, { schema, typeName })).toBeUndefined();
    const other = { ...same, modified: { ports: ports("UDP", "TCP") } };
    const patch = threeWayPatch(other, { schema, typeName });
    expect(patch).toEqual({ ports: [{ $patch: "replace" }, ...ports("UDP", "TCP")] });
    expect(strategicMergePatch(schema, typeName, { document: current, patch })).toEqual(
      other.modified,
    );
  });

  it("sends items without a merge key unchanged, so that the server rejects them", () => {
    const modified = { containers: [{ image: "x" }] };
    expect(podPatch({ original: undefined, modified, current: { containers: [] } })).toEqual(
      modified,
    );
  });

  it("merges string lists that are sets", () => {
    const typeName = "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta";
    const versions = {
      original: { finalizers: ["a/x", "a/old"] },
      modified: { finalizers: ["a/x", "a/new"] },
      current: { finalizers: ["other/y", "a/x", "a/old"] },
    };
    const patch = threeWayPatch(versions, { schema, typeName });
    expect(patch).toEqual({
      "$setElementOrder/finalizers": ["a/x", "a/new"],
      "$deleteFromPrimitiveList/finalizers": ["a/old"],
      finalizers: ["a/new"],
    });
    expect(strategicMergePatch(schema, typeName, { document: versions.current, patch })).toEqual({
      finalizers: ["other/y", "a/x", "a/new"],
    });
  });
});

describe("threeWayPatch() and strategicMergePatch()", () => {
  const arbitraryNamedList = <T>(item: (name: string) => fc.Arbitrary<T>): fc.Arbitrary<T[]> =>
    fc
      .uniqueArray(fc.constantFrom("a", "b", "c", "d"), { maxLength: 4 })
      .chain((names) => fc.tuple(...names.map(item)));
  const image = fc.constantFrom("x:1", "x:2");
  const env = arbitraryNamedList((name) => fc.record({ name: fc.constant(name), value: image }));
  const spec = fc.record(
    {
      containers: arbitraryNamedList((name) =>
        fc.record({ name: fc.constant(name), image, env }, { requiredKeys: ["name"] }),
      ),
      nodeSelector: fc.dictionary(fc.constantFrom("k", "l"), image),
      hostNetwork: fc.boolean(),
      tolerations: fc.array(fc.record({ key: image }), { maxLength: 2 }),
    },
    { requiredKeys: [] },
  );

  it("converge on the manifest, after which the patch is empty", async () => {
    await fc.assert(
      fc.property(spec, spec, spec, (original, modified, current) => {
        const patch = podPatch({ original, modified, current }) ?? {};
        const document = strategicMergePatch(schema, POD_SPEC, { document: current, patch });
        expect(podPatch({ original: modified, modified, current: document })).toBeUndefined();
      }),
      { numRuns: 150 },
    );
  });

  it("make the live object equal the manifest if there is no other writer", async () => {
    await fc.assert(
      fc.property(spec, spec, (original, modified) => {
        const patch = podPatch({ original, modified, current: original }) ?? {};
        const document = strategicMergePatch(schema, POD_SPEC, { document: original, patch });
        expect(withoutEmpty(document)).toEqual(withoutEmpty(modified));
      }),
      { numRuns: 150 },
    );
  });

  /** The patch may leave an empty list or map. */
  function withoutEmpty(value: unknown): unknown {
    if (Array.isArray(value)) return value.map(withoutEmpty);
    if (typeof value !== "object" || value === null) return value;
    const entries = Object.entries(value)
      .map(([key, one]) => [key, withoutEmpty(one)] as const)
      .filter(([, one]) => typeof one !== "object" || one === null || Object.keys(one).length > 0);
    return Object.fromEntries(entries);
  }
});

it("strategicTypeOf() has no type for routes, whose strategic patches kube-apiserver refuses", () => {
  expect(strategicTypeOf(loadSchema(), HTTP_ROUTES)).toBeUndefined();
});
