import { describe, expect, it } from "vitest";
import { BUILT_IN_KINDS } from "../kinds/built-in-kinds.ts";
import { type KindDefinition, isReview } from "../kinds/kind-definition.ts";
import type { KubeObject } from "../resource.ts";
import { parseFieldSelectorWith } from "./field-selector.ts";

function kindOf(resource: string): KindDefinition {
  const kind = BUILT_IN_KINDS.find((one) => one.resource === resource);
  if (!kind || isReview(kind)) throw new Error(`${resource} cannot be listed`);
  return kind;
}

const object = (fields: object): KubeObject => ({
  metadata: { namespace: "default", name: "a" },
  ...fields,
});

const parse = (resource: string, selector: string) =>
  parseFieldSelectorWith(kindOf(resource), selector, (one: KubeObject, field) => field.read(one));

describe("parseFieldSelectorWith()", () => {
  it.each([
    ["services", "spec.type=ClusterIP", { spec: { type: "ClusterIP" } }, true],
    ["services", "spec.clusterIP!=None", { spec: { clusterIP: "None" } }, false],
    ["pods", "spec.nodeName==n,metadata.name!=b", { spec: { nodeName: "n" } }, true],
    ["pods", "spec.host=n", { spec: { nodeName: "n" } }, true],
    ["pods", "spec.hostNetwork=false", {}, true],
    ["pods", "status.podIPs=10.0.0.1", { status: { podIPs: [{ ip: "10.0.0.1" }] } }, false],
    ["pods", "status.phase=Running", {}, false],
    ["nodes", "spec.unschedulable=true", { spec: { unschedulable: true } }, true],
    ["configmaps", "metadata.namespace=default", {}, true],
    ["secrets", String.raw`type=a\,b\=c\\d,`, { type: String.raw`a,b=c\d` }, true],
    ["secrets", "", {}, true],
  ])("parses a selector for %s: %j", (resource, selector, fields, expected) => {
    expect(parse(resource, selector)(object(fields))).toBe(expected);
  });

  it.each([
    ["pods", "spec.x=y", "field label not supported: spec.x"],
    ["nodes", "metadata.namespace=x", "field label not supported: metadata.namespace"],
    [
      "configmaps",
      "data.a=1",
      '"data.a" is not a known field selector: only "metadata.name", "metadata.namespace"',
    ],
    ["pods", "a=b,c", "invalid selector: 'a=b,c'; can't understand 'c'"],
    ["pods", "a=b=c", "invalid field selector: unescaped character in value: 61"],
    ["pods", String.raw`a=\b`, String.raw`invalid field selector: invalid escape sequence: \b`],
    ["pods", "a=\\", "invalid field selector: invalid escape sequence: \\"],
  ])("rejects a selector for %s with Kubernetes' message: %j", (resource, selector, message) => {
    expect(() => parse(resource, selector)).toThrow(
      expect.objectContaining({ code: 400, message }),
    );
  });
});
