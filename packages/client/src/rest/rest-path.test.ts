import { DEPLOYMENTS, NODES, PODS } from "@sagong/api";
import { describe, expect, it } from "vitest";
import { queryText, resourcePath } from "./rest-path.ts";

describe("resourcePath()", () => {
  it("distinguishes core from named groups, and namespaced from cluster-scoped", () => {
    expect(resourcePath(PODS, { namespace: "a", name: "b", subresource: "log" })).toBe(
      "/api/v1/namespaces/a/pods/b/log",
    );
    expect(resourcePath(DEPLOYMENTS)).toBe("/apis/apps/v1/deployments");
    expect(resourcePath(NODES, { namespace: "ignored", name: "n" })).toBe("/api/v1/nodes/n");
  });

  it("escapes special characters in a name", () => {
    expect(resourcePath(PODS, { namespace: "a/b", name: "?" })).toBe(
      "/api/v1/namespaces/a%2Fb/pods/%3F",
    );
  });
});

it("queryText() omits undefined and empty values", () => {
  expect(queryText({ a: 1, b: undefined, c: "", d: true, e: "x=y" })).toBe("?a=1&d=true&e=x%3Dy");
  expect(queryText({})).toBe("");
});
