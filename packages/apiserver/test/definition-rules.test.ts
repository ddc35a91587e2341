/** Validation of CustomResourceDefinitions, with Kubernetes' error messages. */
import { mergePatch } from "@sagong/api/patch";
import { schemalessDefinition } from "@sagong/fixtures/custom-resources";
import { afterAll, beforeAll, expect, it } from "vitest";
import { openServer, type ServerFixture, textAt, type Tree } from "./fixture.ts";

let server: ServerFixture;
beforeAll(async () => {
  server = await openServer();
});
afterAll(() => server.close());

const DEFINITION = schemalessDefinition("widgets", "Widget");
const [VERSION] = DEFINITION.spec.versions;
const versions = (...changes: readonly Tree[]): Tree => ({
  versions: changes.map((change) => mergePatch(VERSION, change)),
});
const webhook = (clientConfig: Tree, more: Tree = {}): Tree => ({
  conversion: {
    strategy: "Webhook",
    webhook: { clientConfig, conversionReviewVersions: ["v1"], ...more },
  },
});

it.each<readonly [change: Tree, message: string]>([
  [
    { group: "example" },
    'spec.group: Invalid value: "example": should be a domain with at least one dot',
  ],
  [
    { group: "other.com" },
    'metadata.name: Invalid value: "widgets.example.com": must be spec.names.plural+"."+spec.group',
  ],
  [
    { scope: "All" },
    'spec.scope: Unsupported value: "All": supported values: "Cluster", "Namespaced"',
  ],
  [
    { names: { kind: "Wid get" } },
    'spec.names.kind: Invalid value: "Wid get": may have mixed case, but should otherwise match: a DNS-1035 label',
  ],
  [
    { names: { listKind: "Widget" } },
    'spec.names.listKind: Invalid value: "Widget": kind and listKind may not be the same',
  ],
  [
    { names: { shortNames: ["W"] } },
    'spec.names.shortNames[0]: Invalid value: "W": a DNS-1035 label',
  ],
  [
    { preserveUnknownFields: true },
    "spec.preserveUnknownFields: Invalid value: true: cannot set to true",
  ],
  [versions({ storage: false }), "must have exactly one version marked as storage version"],
  [versions({}, { storage: false }), "must contain unique version names"],
  [versions({ name: "1" }), 'spec.versions[0].name: Invalid value: "1": a DNS-1035 label'],
  [versions({ schema: null }), "spec.versions[0].schema.openAPIV3Schema: Required value"],
  [
    versions({ schema: { openAPIV3Schema: { type: "string" } } }),
    "spec.validation.openAPIV3Schema.type: Invalid value",
  ],
  [
    versions({ deprecationWarning: "old" }),
    'spec.versions[0].deprecationWarning: Invalid value: "old": can only be set for deprecated versions',
  ],
  [
    versions({ additionalPrinterColumns: [{ name: "A", type: "text", jsonPath: "spec" }] }),
    'spec.additionalPrinterColumns[0].type: Invalid value: "text": must be one of boolean,date,integer,number,string',
  ],
  [
    versions({
      subresources: { scale: { specReplicasPath: ".status.a", statusReplicasPath: ".status.a" } },
    }),
    'spec.subresources.scale.specReplicasPath: Invalid value: ".status.a": should be a json path under .spec',
  ],
  [
    versions({ selectableFields: [{ jsonPath: ".spec.none" }] }),
    'spec.selectableFields[0].jsonPath: Invalid value: ".spec.none": is an invalid path: does not refer to a valid field',
  ],
  [
    { conversion: { strategy: "Other" } },
    'spec.conversion.strategy: Unsupported value: "Other": supported values: "None", "Webhook"',
  ],
  [
    { conversion: { strategy: "Webhook" } },
    "spec.conversion.webhookClientConfig: Required value: required when strategy is set to Webhook",
  ],
  [
    webhook({}),
    "spec.conversion.webhookClientConfig: Required value: exactly one of url or service is required",
  ],
  [webhook({ url: "http://a" }), "'https' is the only allowed URL scheme"],
  [
    webhook({ url: "https://a" }, { conversionReviewVersions: ["v2"] }),
    'spec.conversion.conversionReviewVersions: Invalid value: ["v2"]: must include at least one of v1, v1beta1',
  ],
])("a definition with %j is refused: %s", async (change, message) => {
  const body = { ...DEFINITION, spec: mergePatch(DEFINITION.spec, change) };
  const path = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
  const answer = await server.send({ method: "POST", path, body });
  expect(textAt(answer.json(), "message")).toContain(message);
  expect(answer.status).toBe(422);
});

it("a definition in a Kubernetes group reports whether it was approved", async () => {
  const group = "widgets.k8s.io";
  const path = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
  const spec = { ...DEFINITION.spec, group };
  const send = (annotations: Tree) =>
    server.send({
      method: "POST",
      path,
      body: { spec, metadata: { name: `widgets.${group}`, annotations } },
    });
  expect(textAt((await send({})).json(), "message")).toContain(
    'protected groups must have approval annotation "api-approved.kubernetes.io"',
  );
  expect((await send({ "api-approved.kubernetes.io": "unapproved, a test" })).status).toBe(201);
});
