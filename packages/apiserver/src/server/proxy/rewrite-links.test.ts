import { describe, expect, it } from "vitest";
import { rewriteLink } from "./rewrite-links.ts";

const PLACE = { prefix: "/api/x/proxy", clientHost: "localhost:8001", serverHost: "10.0.0.1:80" };

describe("rewriteLink()", () => {
  it.each([
    ["/a?b=/c#d", "/api/x/proxy/a?b=/c#d"],
    ["/", "/api/x/proxy/"],
    ["http://10.0.0.1:80/a", "/api/x/proxy/a"],
    ["http://localhost:8001/a", "http://localhost:8001/api/x/proxy/a"],
    ["/api/x/proxy/a", "/api/x/proxy/a"],
    ["http://elsewhere/a", "http://elsewhere/a"],
    ["//elsewhere/a", "//elsewhere/a"],
    ["a/b", "a/b"],
    ["#part", "#part"],
    ["", ""],
    ["mailto:a@b", "mailto:a@b"],
    ["data:image/png;base64,AA//", "data:image/png;base64,AA//"],
  ])("%s becomes %s", (link, expected) => {
    expect(rewriteLink(link, PLACE)).toBe(expected);
  });
});
