import { describe, expect, it } from "vitest";
import { LAST_APPLIED, lastApplied, withLastApplied } from "./last-applied.ts";

const MANIFEST = {
  kind: "ConfigMap",
  apiVersion: "v1",
  metadata: { name: "a", namespace: "default" },
  data: { html: "<b>" },
};

describe("withLastApplied()", () => {
  it("records the manifest byte for byte as kubectl does", () => {
    const { metadata } = withLastApplied(MANIFEST);
    expect(metadata.annotations).toEqual({
      [LAST_APPLIED]:
        '{"apiVersion":"v1","data":{"html":"\\u003cb\\u003e"},"kind":"ConfigMap","metadata":{"annotations":{},"name":"a","namespace":"default"}}\n',
    });
  });

  it("does not nest an earlier last-applied annotation", () => {
    const once = withLastApplied(MANIFEST);
    expect(withLastApplied(once)).toEqual(once);
  });
});

describe("lastApplied()", () => {
  it("returns the recorded manifest, or undefined if there is none", () => {
    expect(lastApplied(withLastApplied(MANIFEST))).toMatchObject({ data: { html: "<b>" } });
    expect(lastApplied(MANIFEST)).toBeUndefined();
  });

  it.each(["{", "[]", "1"])("rejects the invalid annotation %s", (record) => {
    const object = { metadata: { name: "a", annotations: { [LAST_APPLIED]: record } } };
    expect(() => lastApplied(object)).toThrow("is not a JSON object");
  });
});
