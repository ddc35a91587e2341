import { CONFIG_MAPS, servedKinds } from "@sagong/api";
import type {
  MutatingAdmissionPolicySpec,
  Mutation,
} from "@sagong/api/gen/admissionregistration-v1";
import {
  type KindDefinition,
  MUTATING_ADMISSION_POLICY,
  MUTATING_ADMISSION_POLICY_BINDING,
} from "@sagong/api/kinds";
import { silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { type MemoryCluster, openMemoryCluster } from "@sagong/insight/fork";
import { afterEach, describe, expect, it } from "vitest";
import { createAdmission } from "../create-admission.ts";

let opened: MemoryCluster | undefined;
afterEach(() => opened?.close());

async function openCluster(mutation: Mutation, more: Partial<MutatingAdmissionPolicySpec> = {}) {
  const admission = createAdmission({}, { logger: silentLogger });
  opened = await openMemoryCluster({ clock: realClock(), admission });
  const { client, registry } = opened;
  const resourceRules = [
    { operations: ["CREATE"], apiGroups: [""], apiVersions: ["v1"], resources: ["configmaps"] },
  ];
  const spec = {
    matchConstraints: { resourceRules },
    reinvocationPolicy: "Never",
    mutations: [mutation],
    ...more,
  };
  await client.create(MUTATING_ADMISSION_POLICY, { metadata: { name: "p" }, spec });
  const bound = { metadata: { name: "b" }, spec: { policyName: "p" } };
  const { metadata } = await client.create(MUTATING_ADMISSION_POLICY_BINDING, bound);
  const version = Number(metadata.resourceVersion);
  for (const kind of [MUTATING_ADMISSION_POLICY, MUTATING_ADMISSION_POLICY_BINDING])
    await registry.cacheOf(kind as KindDefinition).waitForVersion(version, 5_000);
  return (name: string) =>
    client.create(CONFIG_MAPS, {
      metadata: { namespace: "default", name, labels: { own: "yes" } },
      data: { a: "1" },
    });
}

describe("a MutatingAdmissionPolicy", () => {
  it("merges an apply configuration into the request's object", async () => {
    const expression =
      'Object{metadata: Object.metadata{labels: {"team": "red"}}, data: {"b": object.data.a}}';
    const create = await openCluster({
      patchType: "ApplyConfiguration",
      applyConfiguration: { expression },
    });
    const { metadata, data } = await create("x");
    expect([metadata.labels, data]).toEqual([
      { own: "yes", team: "red" },
      { a: "1", b: "1" },
    ]);
  });

  it("applies JSON patches with computed paths", async () => {
    const expression =
      '[JSONPatch{op: "add", path: "/metadata/labels/" + jsonpatch.escapeKey("example.com/team"), value: "red"}]';
    const create = await openCluster({ patchType: "JSONPatch", jsonPatch: { expression } });
    expect((await create("x")).metadata.labels).toEqual({ own: "yes", "example.com/team": "red" });
  });

  it("skips a JSON patch whose test fails", async () => {
    const expression =
      '[JSONPatch{op: "add", path: "/data/b", value: "2"}, JSONPatch{op: "test", path: "/metadata/name", value: "x"}]';
    const create = await openCluster({ patchType: "JSONPatch", jsonPatch: { expression } });
    expect((await create("x")).data).toEqual({ a: "1", b: "2" });
    expect((await create("y")).data).toEqual({ a: "1" });
  });

  it("is rejected if an expression's result type is not an object or patches", async () => {
    const refused = async (mutation: Mutation, more?: Partial<MutatingAdmissionPolicySpec>) => {
      const error = await openCluster(mutation, more).catch((error: unknown) => String(error));
      await opened?.close();
      return error;
    };
    const applyConfiguration = { expression: "object.metadata.name == 'a'" };
    expect(await refused({ patchType: "ApplyConfiguration", applyConfiguration })).toMatch(
      /spec\.mutations\[0\]\.applyConfiguration\.expression: Invalid value: .*must evaluate to Object/,
    );
    expect(await refused({ patchType: "JSONPatch", jsonPatch: { expression: "[none]" } })).toMatch(
      /spec\.mutations\[0\]\.jsonPatch\.expression: Invalid value: .*undeclared reference to 'none'/,
    );
    expect(await refused({ patchType: "JSONPatch", applyConfiguration })).toContain(
      "spec.mutations[0].jsonPatch: Required value: must be specified when patchType is JSONPatch",
    );
    expect(await refused({ patchType: "JSONPatch" }, { reinvocationPolicy: "Often" })).toContain(
      'spec.reinvocationPolicy: Unsupported value: "Often": supported values: "IfNeeded", "Never"',
    );
  });

  it("rejects the request on failure, unless its failure policy is Ignore", async () => {
    const mutation = {
      patchType: "ApplyConfiguration",
      applyConfiguration: { expression: "Object{data: object.none}" },
    };
    const create = await openCluster(mutation);
    await expect(create("x")).rejects.toThrow(
      /^policy 'p' with binding 'b' denied request: .*no such key: none/,
    );
    await opened?.close();
    expect((await (await openCluster(mutation, { failurePolicy: "Ignore" }))("x")).data).toEqual({
      a: "1",
    });
  });

  it("can be read as the same object through the beta API version", async () => {
    const mutation: Mutation = {
      patchType: "ApplyConfiguration",
      applyConfiguration: { expression: 'Object{data: {"b": "2"}}' },
    };
    await openCluster(mutation);
    const { client, registry } = opened!; // `cluster()` has opened it.
    for (const kind of servedKinds("api/beta=true"))
      if (kind.resource.startsWith("mutatingadmission")) registry.catalogue.add(kind);
    const beta = { ...MUTATING_ADMISSION_POLICY, version: "v1beta1" };
    const stable = await client.get(MUTATING_ADMISSION_POLICY, { name: "p" });
    const { kind, metadata, spec } = await client.get(beta, { name: "p" });
    expect([kind, metadata.uid, spec]).toEqual([stable.kind, stable.metadata.uid, stable.spec]);
    await client.create(beta, { metadata: { name: "q" }, spec });
    expect((await client.get(MUTATING_ADMISSION_POLICY, { name: "q" })).spec).toEqual(spec);
  });

  it("applies if only its beta version is served", async () => {
    const create = await openCluster({
      patchType: "ApplyConfiguration",
      applyConfiguration: { expression: 'Object{data: {"b": "2"}}' },
    });
    const { catalogue } = opened!.registry; // `openCluster()` has opened it.
    for (const kind of servedKinds("api/beta=true", "1.34")) {
      if (!kind.resource.startsWith("mutatingadmission")) continue;
      catalogue.add(kind);
      catalogue.remove({ ...kind, version: "v1" });
    }
    expect((await create("one")).data).toEqual({ a: "1", b: "2" });
  });

  it("rejects a binding that names no policy or does not match object writes", async () => {
    await openCluster({ patchType: "JSONPatch", jsonPatch: { expression: "[]" } });
    const refused = (spec: object) =>
      opened!.client // `cluster()` has opened it.
        .create(MUTATING_ADMISSION_POLICY_BINDING, { metadata: { name: "c" }, spec })
        .catch(String);
    expect(await refused({})).toContain("spec.policyName: Required value");
    const rule = {
      operations: ["DELETE"],
      apiGroups: [""],
      apiVersions: ["v1"],
      resources: ["pods"],
    };
    expect(await refused({ policyName: "p", matchResources: { resourceRules: [rule] } })).toContain(
      'spec.matchResources.resourceRules.operations: Unsupported value: "DELETE"',
    );
  });
});
