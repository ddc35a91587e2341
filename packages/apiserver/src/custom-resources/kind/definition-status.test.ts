import type { CustomResourceDefinition } from "@sagong/api/gen/apiextensions-v1";
import { definitionCondition } from "@sagong/api/kinds";
import { loadSchemaRules } from "@sagong/api/structural";
import { openDefinition } from "@sagong/fixtures/custom-resources";
import { beforeAll, expect, it } from "vitest";
import { withStatus } from "./definition-status.js";

const NOW = "2026-01-01T00:00:00Z";
const LATER = "2026-01-01T00:01:00Z";

beforeAll(() => loadSchemaRules());

function definitionWithConversion(caBundle: string): CustomResourceDefinition {
  const { metadata, spec } = openDefinition("widgets", "Widget");
  const clientConfig = { url: "https://example.com", caBundle: btoa(caBundle) };
  const webhook = { clientConfig, conversionReviewVersions: ["v1"] };
  return { metadata, spec: { ...spec, conversion: { strategy: "Webhook", webhook } } };
}

it("a definition is not established until its webhook has a valid CA bundle", () => {
  const waiting = withStatus(definitionWithConversion("\n"), [], NOW);
  expect(definitionCondition(waiting, "Established")).toMatchObject({
    status: "False",
    reason: "InvalidCABundle",
  });
  const { spec } = definitionWithConversion("-----BEGIN CERTIFICATE-----\n");
  const filled = withStatus({ ...waiting, spec }, [], LATER);
  expect(definitionCondition(filled, "Established")).toMatchObject({
    status: "True",
    lastTransitionTime: LATER,
  });
  expect(definitionCondition(filled, "NamesAccepted")?.lastTransitionTime).toBe(NOW);
});

it("an established definition stays established after a name conflict", () => {
  const first = withStatus(openDefinition("firsts", "Widget"), [], NOW);
  const established = withStatus(openDefinition("widgets", "Other"), [first], NOW);
  const { spec } = openDefinition("widgets", "Widget");
  const renamed = withStatus({ ...established, spec }, [first], LATER);
  expect(definitionCondition(renamed, "NamesAccepted")?.status).toBe("False");
  expect(definitionCondition(renamed, "Established")?.status).toBe("True");
  expect(renamed.status?.acceptedNames?.kind).toBe("Other");
});
