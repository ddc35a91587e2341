import type { ValidatingAdmissionPolicy } from "@sagong/api/gen/admissionregistration-v1";
import { CUSTOM_RESOURCE_DEFINITIONS } from "@sagong/api/kinds";
import { loadSchema } from "@sagong/api/load-schema";
import { realClock } from "@sagong/base/real";
import { schemalessDefinition } from "@sagong/fixtures/custom-resources";
import { type MemoryCluster, openMemoryCluster } from "@sagong/insight/fork";
import { afterAll, beforeAll, expect, it } from "vitest";
import { findPolicyKinds } from "./find-kinds.ts";
import { typeWarnings } from "./type-warnings.ts";

const DEPLOYMENTS = { apiGroups: ["apps"], apiVersions: ["v1"], resources: ["deployments"] };
const SHIPS = { apiGroups: ["example.com"], apiVersions: ["v1"], resources: ["ships"] };
const schema = loadSchema();
let cluster: MemoryCluster;

beforeAll(async () => {
  cluster = await openMemoryCluster({ clock: realClock() });
  const { spec, ...rest } = schemalessDefinition("ships", "Ship");
  const shipSpec = { type: "object", properties: { crew: { type: "integer" } } };
  const openAPIV3Schema = { type: "object", properties: { spec: shipSpec } };
  const versions = [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema } }];
  await cluster.client.create(CUSTOM_RESOURCE_DEFINITIONS, {
    ...rest,
    spec: { ...spec, versions },
  });
});
afterAll(() => cluster.close());

async function warningsOf(
  rule: typeof DEPLOYMENTS,
  expressions: readonly string[],
  more: ValidatingAdmissionPolicy["spec"] = {},
) {
  const validations = expressions.map((expression) => ({ expression }));
  const spec = { matchConstraints: { resourceRules: [rule] }, validations, ...more };
  const policy = { metadata: { name: "p" }, spec };
  const kinds = await findPolicyKinds(policy, { schema, client: cluster.client });
  return typeWarnings(policy, kinds, schema);
}

it("warns of an unknown field, with its position", async () => {
  const fine = "object.spec.template.spec.containers.all(c, c.image != '')";
  expect(await warningsOf(DEPLOYMENTS, [fine, "object.spec.replica > 1"])).toEqual([
    {
      fieldRef: "spec.validations[1].expression",
      warning: expect.stringMatching(
        /^apps\/v1, Kind=Deployment: ERROR: <input>:1:12: undefined field 'replica'/,
      ),
    },
  ]);
});

it("warns of a type mismatch", async () => {
  const [found] = await warningsOf(DEPLOYMENTS, ["object.spec.replicas > '1'"]);
  expect(found?.warning).toContain("found no matching overload for '_>_'");
});

it("checks a custom kind against its schema, and knows all of its metadata", async () => {
  const fine = "object.spec.crew > 1 && object.metadata.labels['a'] == object.kind";
  const found = await warningsOf(SHIPS, [fine, "object.spec.crew > 'a'", "object.spec.sails > 1"]);
  expect(found.map(({ warning }) => warning)).toEqual([
    expect.stringMatching(/^example.com\/v1, Kind=Ship: .*applied to '\(int, string\)'/),
    expect.stringContaining("undefined field 'sails'"),
  ]);
});

it("checks the parameters against their kind", async () => {
  const paramKind = { apiVersion: "v1", kind: "ConfigMap" };
  const found = await warningsOf(SHIPS, ["params.data.a == ''", "params.dta.a == ''"], {
    paramKind,
  });
  expect(found.map(({ fieldRef }) => fieldRef)).toEqual(["spec.validations[1].expression"]);
});

it.each([{ resources: ["boats"] }, { apiVersions: ["v2"] }, { apiGroups: ["*"] }])(
  "does not check a rule with %j, which names no served kind",
  async (change) => {
    expect(await warningsOf({ ...SHIPS, ...change }, ["object.spec.sails > 1"])).toEqual([]);
  },
);
