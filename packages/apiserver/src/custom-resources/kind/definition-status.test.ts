import type { CustomResourceDefinition } from "@sagong/api/gen/apiextensions-v1";
import { definitionCondition } from "@sagong/api/kinds";
import { loadSchemaRules } from "@sagong/api/structural";
import { schemalessDefinition } from "@sagong/fixtures/custom-resources";
import { beforeAll, expect, it } from "vitest";
import { withComputedStatus } from "./definition-status.ts";

const NOW = "2026-01-01T00:00:00Z";
const LATER = "2026-01-01T00:01:00Z";

beforeAll(() => loadSchemaRules());

function definitionWithConversion(caBundle: string): CustomResourceDefinition {
  const { metadata, spec } = schemalessDefinition("widgets", "Widget");
  const clientConfig = { url: "https://example.com", caBundle: btoa(caBundle) };
  const webhook = { clientConfig, conversionReviewVersions: ["v1"] };
  return { metadata, spec: { ...spec, conversion: { strategy: "Webhook", webhook } } };
}

it("a definition is not established until its webhook has a valid CA bundle", () => {
  const waiting = withComputedStatus(definitionWithConversion("\n"), [], NOW);
  expect(definitionCondition(waiting, "Established")).toMatchObject({
    status: "False",
    reason: "InvalidCABundle",
  });
  const { spec } = definitionWithConversion("-----BEGIN CERTIFICATE-----\n");
  const filled = withComputedStatus({ ...waiting, spec }, [], LATER);
  expect(definitionCondition(filled, "Established")).toMatchObject({
    status: "True",
    lastTransitionTime: LATER,
  });
  expect(definitionCondition(filled, "NamesAccepted")?.lastTransitionTime).toBe(NOW);
});

it("an established definition stays established after a name conflict", () => {
  const first = withComputedStatus(schemalessDefinition("firsts", "Widget"), [], NOW);
  const established = withComputedStatus(schemalessDefinition("widgets", "Other"), [first], NOW);
  const { spec } = schemalessDefinition("widgets", "Widget");
  const renamed = withComputedStatus({ ...established, spec }, [first], LATER);
  expect(definitionCondition(renamed, "NamesAccepted")?.status).toBe("False");
  expect(definitionCondition(renamed, "Established")?.status).toBe("True");
  expect(renamed.status?.acceptedNames?.kind).toBe("Other");
});
