import type { IngressSpec } from "@sagong/api/gen/networking-v1";
import { describe, expect, it } from "vitest";
import { ingressRoutes } from "./ingress-routes.ts";
import { normalizePath } from "./request-path.ts";
import type { Route } from "./route.ts";
import type { RoutedRequest } from "./match-request.ts";
import { RouteTable } from "./route-table.ts";

const to = (name: string) => ({ service: { name, port: { number: 80 } } });

/**
 * Creates rules from texts like `HOST/PATH TYPE`. Each rule leads to a service that is named after
 * the rule's text.
 */
const rules = (...texts: readonly string[]): IngressSpec => ({
  rules: texts.map((text) => {
    const [place = "", pathType = "Prefix"] = text.split(" ");
    const slash = place.indexOf("/");
    const host = place.slice(0, slash);
    const paths = [{ path: place.slice(slash), pathType, backend: to(text) }];
    return { ...(host ? { host } : {}), http: { paths } };
  }),
});

const routesOf = (name: string, spec: IngressSpec, createdAt = "2026-01-01T00:00:00Z") =>
  ingressRoutes({ metadata: { namespace: "a", name, creationTimestamp: createdAt }, spec });

function request(url: string, more: Partial<RoutedRequest> = {}): RoutedRequest {
  const slash = url.indexOf("/");
  return {
    entry: "http",
    host: url.slice(0, slash),
    path: normalizePath(url.slice(slash)) ?? "",
    method: "GET",
    query: () => undefined,
    header: () => undefined,
    ...more,
  };
}

const serviceOf = (route: Route | undefined): string | undefined =>
  route?.action.type === "forward" ? route.action.backends[0]?.service?.name : undefined;

describe("RouteTable", () => {
  it.each([
    // Examples from the Kubernetes documentation.
    ["/ Prefix", "/any/path", true],
    ["/foo Exact", "/foo", true],
    ["/foo Exact", "/bar", false],
    ["/foo Exact", "/foo/", false],
    ["/foo/ Exact", "/foo", false],
    ["/foo Prefix", "/foo", true],
    ["/foo Prefix", "/foo/", true],
    ["/foo/ Prefix", "/foo", true],
    ["/foo/ Prefix", "/foo/", true],
    ["/aaa/bb Prefix", "/aaa/bbb", false],
    ["/aaa/bbb Prefix", "/aaa/bbb", true],
    ["/aaa/bbb/ Prefix", "/aaa/bbb", true],
    ["/aaa/bbb Prefix", "/aaa/bbb/", true],
    ["/aaa/bbb Prefix", "/aaa/bbb/ccc", true],
    ["/aaa/bbb Prefix", "/aaa/bbbxyz", false],
    ["/foo ImplementationSpecific", "/foo/bar", true],
    ["/Foo Prefix", "/foo", false],
    // Different forms of the same path lead to the same route.
    ["/admin Prefix", "/public/../admin/x", true],
    ["/admin Prefix", "/%61dmin", true],
    ["/public Prefix", "/public/%2e%2E/admin", false],
  ])("the rule %s matches the path %s: %s", (rule, path, isTaken) => {
    const table = new RouteTable(routesOf("web", rules(rule)));
    expect(table.find(request(`any${path}`)) !== undefined).toBe(isTaken);
  });

  it.each([
    ["web.example.com/a/b/c", "web.example.com/a/b Prefix"],
    ["web.example.com/a/b", "web.example.com/a/b Exact"],
    ["web.example.com/a/x", "web.example.com/a Prefix"],
    ["web.example.com/x", "*.example.com/ Prefix"],
    ["other.example.com/a", "*.example.com/ Prefix"],
    ["two.labels.example.com/a", "/ Prefix"],
    ["example.com/a", "/ Prefix"],
  ])("routes %s to the most specific rule", (url, expected) => {
    const spec = rules(
      "/ Prefix",
      "*.example.com/ Prefix",
      "web.example.com/a Prefix",
      "web.example.com/a/b Prefix",
      "web.example.com/a/b Exact",
    );
    expect(serviceOf(new RouteTable(routesOf("web", spec)).find(request(url)))).toBe(expected);
  });

  it("prefers the older of two conflicting ingresses", () => {
    const older = routesOf(
      "b",
      { rules: [{ http: { paths: [{ path: "/", pathType: "Prefix", backend: to("old") }] } }] },
      "2025-01-01T00:00:00Z",
    );
    const newer = routesOf("a", rules("/ Prefix"));
    expect(serviceOf(new RouteTable([...newer, ...older]).find(request("x/")))).toBe("old");
  });

  it("tries default backends last, whichever ingress they belong to", () => {
    const table = new RouteTable([
      ...routesOf("a", { defaultBackend: to("rest") }, "2020-01-01T00:00:00Z"),
      ...routesOf("b", rules("/ Prefix", "web/a Exact")),
      ...routesOf("c", { defaultBackend: to("own"), rules: [{ host: "bare" }] }),
    ]);
    expect(serviceOf(table.find(request("other/")))).toBe("/ Prefix");
    expect(serviceOf(table.find(request("bare/x")))).toBe("own");
    const rest = new RouteTable(
      routesOf("a", { ...rules("web/a Exact"), defaultBackend: to("rest") }),
    );
    expect(serviceOf(rest.find(request("web/b")))).toBe("rest");
  });
});

it.each([
  ["/%7Eada", "/~ada"],
  ["/%7eada", "/%7Eada/page"],
  ["/caf%c3%a9", "/caf%C3%A9"],
  ["/café", "/caf%c3%a9"],
  ["/my files", "/my%20files"],
])("a route for %s matches a request for %s", (path, asked) => {
  const backend = { service: { name: "web", port: { number: 80 } } };
  const rules = [{ http: { paths: [{ path, pathType: "Prefix", backend }] } }];
  const table = new RouteTable(routesOf("web", { rules }));
  expect(serviceOf(table.find(request(`any${asked}`)))).toBe("web");
});

describe("normalizePath()", () => {
  it.each([
    ["/a/./b/../c", "/a/c"],
    ["/a/..", "/"],
    ["/../../a", "/a"],
    ["/%7Euser/%2f", "/~user/%2F"],
    ["/a%2", undefined],
    ["a", undefined],
    ["/.well-known/x", "/.well-known/x"],
  ])("normalizes %s to %s", (path, expected) => expect(normalizePath(path)).toBe(expected));
});
