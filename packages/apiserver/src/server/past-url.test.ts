import { describe, expect, it } from "vitest";
import { parseHistoryUrl } from "./past-url.ts";
import { parseRequestUrl } from "./request-info.ts";

const of = (text: string) => {
  const { past, url } = parseHistoryUrl(parseRequestUrl(text));
  return { past, path: url.path, search: url.search };
};

describe("parseHistoryUrl()", () => {
  it("extracts the point in time and the requested path", () => {
    expect(of("/sagong/at/10m/api/v1/pods?limit=5")).toEqual({
      past: { kind: "at", when: "10m" },
      path: "/api/v1/pods",
      search: "?limit=5",
    });
    expect(of("/sagong/at/2026-01-31T14%3A00%3A00Z")).toEqual({
      past: { kind: "at", when: "2026-01-31T14:00:00Z" },
      path: "",
      search: "",
    });
    expect(of("/sagong/history/api/v1/nodes/a")).toMatchObject({
      past: { kind: "changes" },
      path: "/api/v1/nodes/a",
    });
  });

  it("ignores URLs that request the current state", () => {
    for (const path of ["/api/v1/pods", "/sagong/transaction", "/sagong/at", "/sagong/history"])
      expect(of(path)).toEqual({ past: undefined, path, search: "" });
  });

  it("rejects an invalid URL encoding", () => {
    expect(() => of("/sagong/at/%zz/api")).toThrow("is not correctly percent-encoded");
  });
});
