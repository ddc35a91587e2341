/** Property tests of server-side apply with random configurations of a deployment and a fixed seed. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { equalTrees } from "../codec/json-tree.ts";
import { loadSchema } from "../load-schema.ts";
import type { KubeObject } from "../resource.ts";
import { appliedFields } from "./applied-fields.ts";
import { applyConfiguration, type ApplyResult } from "./apply-configuration.ts";
import { type FieldSet, intersection, isEmptySet, pathsOf, union } from "./field-set.ts";
import { FieldShapes } from "./field-shape.ts";
import { InitialFields } from "./initial-fields.ts";
import type { ManagedEntry } from "./managers.ts";
import { mergeApplied } from "./merge-applied.ts";
import type { ObjectApiVersion } from "./object-api-version.ts";
import { ownableFields } from "./ownable-fields.ts";

const whole = new FieldShapes(loadSchema()).ofObject("io.k8s.api.apps.v1.Deployment");
const ownable = ownableFields(whole, { subresource: undefined, hasStatus: true });
const VERSION: ObjectApiVersion = {
  apiVersion: "apps/v1",
  whole,
  ownable,
  fieldsOfNew: new InitialFields(ownable),
  toStored: (object) => object,
  fromStored: (object) => object,
};

interface State {
  readonly object: KubeObject;
  readonly entries: readonly ManagedEntry[];
}
const NOTHING: State = { object: { metadata: {} }, entries: [] };

function apply(state: State, manager: string, config: KubeObject): Promise<ApplyResult> {
  const { object, entries } = state;
  return applyConfiguration({
    version: VERSION,
    findVersion: () => VERSION,
    live: object,
    config,
    entries,
    applier: { manager, operation: "Apply", apiVersion: "apps/v1" },
    nowText: "2026-01-01T00:00:00Z",
  });
}

/** Each field's value is derived from its name, so two appliers never set different values. */
const part = <T>(arbitrary: fc.Arbitrary<T>): fc.Arbitrary<T | undefined> =>
  fc.option(arbitrary, { nil: undefined });
const names = fc.uniqueArray(fc.constantFrom("a", "b", "c"), { minLength: 1, maxLength: 3 });
const labels = names.map((list) => Object.fromEntries(list.map((name) => [name, `is-${name}`])));
const containers = names.chain((list) =>
  fc.tuple(
    ...list.map((name) =>
      fc
        .record({
          image: part(fc.constant(`image-${name}`)),
          ports: part(fc.constant([{ containerPort: 80 }])),
        })
        .map((fields) => ({ name, ...fields })),
    ),
  ),
);
const config: fc.Arbitrary<KubeObject> = fc
  .record({
    labels: part(labels),
    finalizers: part(names),
    replicas: part(fc.constant(3)),
    containers: part(containers),
  })
  .map(({ labels: given, finalizers, replicas, containers: items }) => {
    const template = items === undefined ? {} : { template: { spec: { containers: items } } };
    const spec = { ...(replicas === undefined ? {} : { replicas }), ...template };
    return JSON.parse(
      JSON.stringify({
        metadata: { labels: given, finalizers },
        // An empty struct would count as an applied field.
        ...(Object.keys(spec).length === 0 ? {} : { spec }),
      }),
    ) as KubeObject; // Undefined fields are removed.
  });
const RUNS = { seed: 7, numRuns: 200 };
const fieldsOf = (object: object): FieldSet => appliedFields(ownable, object);
const listOf = (set: FieldSet): string[] =>
  [...pathsOf(set)].map((path) => path.join(" ")).toSorted();

describe("applyConfiguration()", () => {
  it("changes nothing when it is applied again", async () => {
    await fc.assert(
      fc.property(config, config, async (other, own) => {
        const first = await apply(await apply(NOTHING, "two", other), "one", own);
        const again = await apply(first, "one", own);
        expect(again.conflicts).toEqual([]);
        expect(equalTrees(again.object, first.object)).toBe(true);
        expect(again.entries).toEqual(first.entries);
      }),
      RUNS,
    );
  });

  it("keeps every field if the managers apply different fields", async () => {
    await fc.assert(
      fc.property(config, config, config, async (one, two, later) => {
        const first = await apply(NOTHING, "one", one);
        const both = await apply(await apply(first, "two", two), "one", later);
        const there = fieldsOf(both.object);
        expect(listOf(intersection(fieldsOf(two), there))).toEqual(listOf(fieldsOf(two)));
        expect(listOf(intersection(fieldsOf(later), there))).toEqual(listOf(fieldsOf(later)));
      }),
      RUNS,
    );
  });

  it("removes an omitted field only if no other manager owns it", async () => {
    await fc.assert(
      fc.property(config, config, config, async (before, after, other) => {
        const state = await apply(await apply(NOTHING, "one", before), "two", other);
        const { object } = await apply(state, "one", after);
        const wanted = union(fieldsOf(after), fieldsOf(other));
        expect(listOf(fieldsOf(object))).toEqual(listOf(wanted));
      }),
      RUNS,
    );
  });

  it("reports conflicts only for fields that another manager set differently", async () => {
    const first = await apply(NOTHING, "one", { metadata: { labels: { a: "1", b: "1" } } });
    const { conflicts } = await apply(first, "two", { metadata: { labels: { a: "2", b: "1" } } });
    expect(conflicts).toMatchObject([
      { manager: { manager: "one" }, path: ["f:metadata", "f:labels", "f:a"] },
    ]);
  });
});

describe("mergeApplied()", () => {
  const mergeFinalizers = (live: readonly string[], applied: readonly string[]): string =>
    (
      mergeApplied(whole, { metadata: { finalizers: live } }, { metadata: { finalizers: applied } })
        .metadata.finalizers ?? []
    ).join("");

  it("orders list items as in the applied configuration, and keeps other managers' items", () => {
    expect(mergeFinalizers(["a", "b"], [])).toBe("ab");
    expect(mergeFinalizers(["a", "b"], ["c"])).toBe("abc");
    expect(mergeFinalizers(["a", "b", "c"], ["c", "a"])).toBe("bca");
    expect(mergeFinalizers(["a", "x", "b"], ["b", "n", "a"])).toBe("xbna");
    expect(mergeFinalizers(["x", "a", "y"], ["n", "a", "m"])).toBe("xnaym");
  });
});

it("InitialFields shares one field set among objects that have the same fields", () => {
  const fields = new InitialFields(ownable);
  const of = (name: string, more: object = {}): FieldSet =>
    fields.of({ metadata: { name, labels: { app: name } }, ...more }).written;
  expect(of("b")).toBe(of("a"));
  expect(of("c", { spec: { replicas: 1 } })).not.toEqual(of("a"));
  expect(of("d")).toBe(of("a"));
  expect(isEmptySet(of("a"))).toBe(false);
});

it("merges a long list in a new order in linear time", () => {
  const count = 100_000;
  const finalizers = Array.from({ length: count }, (_, i) => `a.b/${"c".repeat(40)}${i}`);
  const applied = { metadata: { finalizers: finalizers.toReversed() } };
  // A search for each item would compare ten billion pairs.
  const { metadata } = mergeApplied(whole, { metadata: { finalizers } }, applied);
  expect(metadata.finalizers.join() === applied.metadata.finalizers.join()).toBe(true);
});
