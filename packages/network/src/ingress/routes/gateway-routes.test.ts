import type { Gateway, HTTPRoute } from "@sagong/api/gen/gateway-v1";
import { describe, expect, it } from "vitest";
import { gatewayClassStatus, gatewayStatus, routeStatus } from "./gateway-conditions.ts";
import { type GatewayObjects, planGateways } from "./gateway-routes.ts";
import { loadPatternCompiler } from "./regular-expression.ts";
import { RouteTable } from "./route-table.ts";

const compile = await loadPatternCompiler();
const listener = { name: "http", port: 80, protocol: "HTTP" };
const gateway = (more: Partial<Gateway["spec"]> = {}): Gateway => ({
  metadata: { namespace: "a", name: "edge" },
  spec: { gatewayClassName: "sagong", listeners: [listener], ...more },
});
const route = (spec: HTTPRoute["spec"], namespace = "a"): HTTPRoute => ({
  metadata: { namespace, name: "web" },
  spec: { parentRefs: [{ name: "edge", namespace: "a" }], ...spec },
});
const toWeb = { backendRefs: [{ name: "web", port: 80 }] };

function plan(objects: Partial<GatewayObjects>) {
  return planGateways({
    classes: [{ metadata: { name: "sagong" }, spec: { controllerName: "sagong.dev/ingress" } }],
    gateways: [gateway()],
    routes: [],
    grants: [],
    namespaceOf: (name) => ({ metadata: { name, labels: { team: name } } }),
    serviceOf: (key) => (key.endsWith("/web") ? { metadata: { name: "web" } } : undefined),
    secretOf: (key) => (key === "a/cert" ? { metadata: { name: "cert" } } : undefined),
    findCertificateError: () => undefined,
    compile,
    ...objects,
  });
}

/** Reasons of the faults for the route's first parent. */
function faultReasonsOf(objects: Partial<GatewayObjects>) {
  const [parent] = [...plan(objects).parents.values()].flat();
  return [parent?.fault?.reason, parent?.referenceFault?.reason];
}

describe("planGateways()", () => {
  it.each([
    ["a", {}, "UnsupportedProtocol"],
    ["a", { sectionName: "http" }, "UnsupportedProtocol"],
    ["a", { sectionName: "metrics" }, undefined],
    ["a", { name: "api" }, undefined],
    ["b", {}, undefined],
  ])(
    "with a BackendTLSPolicy in %s for %j reports %s, and then has no backend",
    (namespace, target, reason) => {
      const spec = { targetRefs: [{ kind: "Service", name: "web", ...target }] };
      const objects = {
        routes: [route({ rules: [toWeb] })],
        serviceOf: () => ({ metadata: {}, spec: { ports: [{ name: "http", port: 80 }] } }),
        tlsPolicies: [{ metadata: { namespace, name: "verify" }, spec }],
      };
      expect(faultReasonsOf(objects)).toEqual([undefined, reason]);
      const service = reason ? undefined : { name: "web" };
      expect(plan(objects).routes).toMatchObject([{ action: { backends: [{ service }] } }]);
    },
  );

  it("closes what the annotations of other controllers protect", () => {
    const annotations = { "konghq.com/plugins": "key" };
    const open = route({ rules: [toWeb] });
    const guarded = { ...open, metadata: { ...open.metadata, annotations } };
    const infrastructure = { annotations: { "networking.gke.io/load-balancer-type": "Internal" } };
    const closed = [{ action: { type: "refuse" } }];
    expect(plan({ routes: [guarded] }).routes).toMatchObject(closed);
    expect(plan({ routes: [open], gateways: [gateway({ infrastructure })] }).routes).toMatchObject(
      closed,
    );
    const serviceOf = () => ({ metadata: { annotations } });
    expect(faultReasonsOf({ routes: [open], serviceOf })).toEqual([
      undefined,
      "UnsupportedProtocol",
    ]);
  });

  it("routes the hostnames that match both listener and route", () => {
    const spec = { hostnames: ["*.example.com", "other.org"], rules: [toWeb] };
    const listeners = [{ ...listener, hostname: "a.b.example.com" }];
    const { routes, listeners: planned } = plan({
      gateways: [gateway({ listeners })],
      routes: [route(spec)],
    });
    expect(routes.map(({ host, entries }) => [host, entries])).toEqual([
      ["a.b.example.com", ["http"]],
    ]);
    expect(planned.get("a/edge")).toMatchObject([{ name: "http", attachedRoutes: 1 }]);
  });

  it("prefers header, query and method matches to less specific ones", () => {
    const match = (name: string, more: object) => ({
      matches: [{ path: { type: "PathPrefix", value: "/" }, ...more }],
      filters: [{ type: "RequestRedirect", requestRedirect: { hostname: name } }],
    });
    const { routes } = plan({
      routes: [
        route({
          rules: [
            match("plain", {}),
            match("query", { queryParams: [{ name: "v", value: "2" }] }),
            match("header", { headers: [{ name: "X-Version", value: "2" }] }),
            match("method", { method: "POST" }),
          ],
        }),
      ],
    });
    const table = new RouteTable(routes);
    const findRoute = (method: string, header?: string, query?: string) => {
      const request = { entry: "http" as const, host: "x", path: "/", method };
      const route = table.find({ ...request, header: () => header, query: () => query });
      return route?.action.type === "redirect" && route.action.host;
    };
    expect([
      findRoute("GET"),
      findRoute("GET", "1", "2"),
      findRoute("GET", "2", "2"),
      findRoute("POST", "2"),
    ]).toEqual(["plain", "query", "header", "method"]);
  });

  it.each([
    ["a namespace that is not allowed", {}, "b", "NotAllowedByListeners"],
    ["a host that no listener has", { hostnames: ["x.org"] }, "a", "NoMatchingListenerHostname"],
    [
      "an unknown listener",
      { parentRefs: [{ name: "edge", sectionName: "tls" }] },
      "a",
      "NoMatchingParent",
    ],
    [
      "an invalid timeout",
      { rules: [{ timeouts: { request: "1 second" } }] },
      "a",
      "UnsupportedValue",
    ],
    [
      "an invalid regular expression",
      { rules: [{ matches: [{ path: { type: "RegularExpression", value: "/(" } }] }] },
      "a",
      "UnsupportedValue",
    ],
    [
      "another controller's filter",
      {
        rules: [
          {
            filters: [
              { type: "ExtensionRef", extensionRef: { group: "x.org", kind: "Limit", name: "x" } },
            ],
          },
        ],
      },
      "a",
      "UnsupportedValue",
    ],
    [
      "a line break in a header",
      {
        rules: [
          {
            filters: [
              {
                type: "RequestHeaderModifier",
                requestHeaderModifier: { set: [{ name: "x", value: "1\r\ny: 2" }] },
              },
            ],
          },
        ],
      },
      "a",
      "UnsupportedValue",
    ],
    [
      "both a rewrite and a redirect",
      {
        rules: [
          {
            filters: [
              { type: "RequestRedirect", requestRedirect: { port: 1 } },
              { type: "URLRewrite", urlRewrite: { hostname: "x.org" } },
            ],
          },
        ],
      },
      "a",
      "IncompatibleFilters",
    ],
  ])("reports why a route with %s is not attached", (_name, spec, namespace, reason) => {
    const listeners = [{ ...listener, hostname: "*.example.com" }];
    const objects = { gateways: [gateway({ listeners })], routes: [route(spec, namespace)] };
    expect(faultReasonsOf(objects)[0]).toBe(reason);
    expect(plan(objects).routes.filter(({ action }) => action.type !== "refuse")).toEqual([]);
  });

  it("allows a backend in another namespace only with a ReferenceGrant", () => {
    const rules = [{ backendRefs: [{ name: "web", namespace: "b", port: 80 }] }];
    const grant = {
      metadata: { namespace: "b", name: "routes" },
      spec: {
        from: [{ group: "gateway.networking.k8s.io", kind: "HTTPRoute", namespace: "a" }],
        to: [{ group: "", kind: "Service" }],
      },
    };
    const empty = { metadata: grant.metadata } as typeof grant;
    expect(faultReasonsOf({ routes: [route({ rules })] })).toEqual([undefined, "RefNotPermitted"]);
    expect(faultReasonsOf({ routes: [route({ rules })], grants: [empty, grant] })).toEqual([
      undefined,
      undefined,
    ]);
    const missing = [{ backendRefs: [{ name: "none", port: 80 }] }];
    expect(faultReasonsOf({ routes: [route({ rules: missing })] })).toEqual([
      undefined,
      "BackendNotFound",
    ]);
  });

  it.each([
    ["InvalidKind", { type: "ExternalName", externalName: "x.org" }],
    ["UnsupportedProtocol", { ports: [{ port: 80, appProtocol: "redis" }] }],
    [undefined, { ports: [{ port: 80, appProtocol: "https" }] }],
  ])("reports the reason %s for a backend service with %o", (reason, spec) => {
    const serviceOf = () => ({ metadata: { name: "web" }, spec });
    expect(faultReasonsOf({ routes: [route({ rules: [toWeb] })], serviceOf })).toEqual([
      undefined,
      reason,
    ]);
  });

  it("matches regular expressions against the whole path, header or query value", () => {
    const type = "RegularExpression";
    const matches = [
      {
        path: { type, value: "/v[0-9]+/(a*)*b?" },
        headers: [{ type, name: "X-Kind", value: "x|y" }],
        queryParams: [{ type, name: "q", value: ".+" }],
      },
    ];
    const table = new RouteTable(
      plan({ routes: [route({ rules: [{ ...toWeb, matches }] })] }).routes,
    );
    const isTaken = (path: string, kind: string | undefined, query: string) => {
      const request = { entry: "http" as const, host: "x", path, method: "GET" };
      return table.find({ ...request, header: () => kind, query: () => query }) !== undefined;
    };
    expect([
      isTaken("/v10/aaa", "x", "1"),
      isTaken("/v10/aaa/c", "x", "1"),
      isTaken("/v10/aaa", "xy", "1"),
      isTaken("/v10/aaa", undefined, "1"),
      isTaken("/v10/aaa", "x", ""),
      // With 30 characters, a RegExp would already need half a minute.
      isTaken(`/v1/${"a".repeat(4_000)}c`, "x", "1"),
    ]).toEqual([true, false, false, false, false, false]);
  });

  it("accepts HTTP on port 80 and HTTPS with a certificate on 443, and reports unsupported listeners", () => {
    const tls = (name: string) => ({ certificateRefs: [{ name }] });
    const listeners = [
      listener,
      { name: "other", port: 8080, protocol: "HTTP" },
      { name: "tcp", port: 80, protocol: "TCP" },
      { name: "tls", port: 443, protocol: "HTTPS", hostname: "x.org", tls: tls("cert") },
      { name: "bare", port: 443, protocol: "HTTPS", tls: tls("none") },
    ];
    const { listeners: planned, certificates } = plan({ gateways: [gateway({ listeners })] });
    expect(
      planned.get("a/edge")?.map(({ fault, referenceFault }) => (fault ?? referenceFault)?.reason),
    ).toEqual([
      undefined,
      "PortUnavailable",
      "UnsupportedProtocol",
      undefined,
      "InvalidCertificateRef",
    ]);
    expect(certificates).toEqual([{ hosts: ["x.org"], secret: "a/cert" }]);
  });
});

describe("the status of a listener", () => {
  function statusOf(
    given: Gateway["spec"]["listeners"][number],
    more: Partial<GatewayObjects> = {},
  ) {
    const own = gateway({ listeners: [given] });
    const planned = plan({ gateways: [own], ...more }).listeners.get("a/edge") ?? [];
    const [status] = gatewayStatus(own, planned, { nowText: "", addresses: [] })?.listeners ?? [];
    return {
      kinds: status?.supportedKinds?.map(({ kind }) => kind),
      reasons: status?.conditions.map(({ reason }) => reason),
    };
  }
  const withKinds = (...names: readonly string[]) => ({
    ...listener,
    allowedRoutes: { kinds: names.map((kind) => ({ kind })) },
  });

  it("reports an unknown route kind, and lists only the kinds that work", () => {
    expect(statusOf(withKinds("MailRoute"))).toEqual({
      kinds: [],
      reasons: ["Accepted", "Invalid", "InvalidRouteKinds"],
    });
    expect(statusOf(withKinds("MailRoute", "HTTPRoute"))).toEqual({
      kinds: ["HTTPRoute"],
      reasons: ["Accepted", "Programmed", "InvalidRouteKinds"],
    });
    expect(statusOf({ ...listener, protocol: "TCP" }).kinds).toEqual([]);
  });

  it("is not programmed if the secret has no usable certificate", () => {
    const tls = { certificateRefs: [{ name: "cert" }] };
    const https = { name: "tls", port: 443, protocol: "HTTPS", tls };
    const { reasons } = statusOf(https, { findCertificateError: () => "nonsense" });
    expect(reasons).toEqual(["Accepted", "Invalid", "InvalidCertificateRef"]);
  });
});

describe("fields of newer definitions", () => {
  const tls = { certificateRefs: [{ name: "cert" }] };
  const https = { name: "tls", port: 443, protocol: "HTTPS", tls };
  const clients = { validation: { caCertificateRefs: [{ kind: "ConfigMap", name: "ca" }] } };
  const options = { "gateway.istio.io/tls-terminate-mode": "MUTUAL" };

  it.each<[object, string, RegExp]>([
    [{ allowedListeners: { namespaces: { from: "None" } } }, "forward,forward", /^$/],
    [
      { allowedListeners: { namespaces: { from: "All" } } },
      "forward,forward",
      /no effect: spec.allowedListeners$/,
    ],
    [{ tls: { backend: {} } }, "forward,forward", /no effect: spec.tls.backend$/],
    [{ tls: { frontend: { default: clients } } }, "forward,refuse", /^spec.tls.frontend is not/],
    [
      { tls: { frontend: { default: {}, perPort: [{ port: 443, tls: clients }] } } },
      "forward,refuse",
      /^spec.tls.frontend is not/,
    ],
    [
      { tls: { frontend: { default: clients, perPort: [{ port: 443, tls: {} }] } } },
      "forward,forward",
      /^$/,
    ],
    [{ listeners: [{ ...https, tls: { ...tls, options } }] }, "refuse", /tls.options is not/],
    [{ listeners: [{ ...listener, login: {} }, https] }, "refuse,forward", /\[0].login is not/],
    [{ addresses: [{ value: "10.0.0.5" }] }, "refuse,refuse", /^spec.addresses\[0] is not/],
    [
      { addresses: [{ value: "203.0.113.1" }, { value: "fd00::1" }] },
      "refuse,refuse",
      /\[1] is not/,
    ],
    [{ addresses: [{ type: "NamedAddress", value: "vpn" }] }, "refuse,refuse", /\[0] is not/],
    [
      { addresses: [{ value: "203.0.113.1" }, {}] },
      "forward,forward",
      /no effect: spec.addresses$/,
    ],
    [{ firewall: {} }, "refuse,refuse", /^spec.firewall is not/],
  ])("a gateway with %j has the actions %s", (spec, actions, message) => {
    const own = gateway({ listeners: [listener, https], ...spec });
    const { routes, listeners } = plan({ gateways: [own], routes: [route({ rules: [toWeb] })] });
    const planned = listeners.get("a/edge") ?? [];
    expect(routes.map(({ action }) => action.type).join()).toBe(actions);
    expect(planned.map((one) => (one.isProgrammed ? "forward" : "refuse")).join()).toBe(actions);
    const status = gatewayStatus(own, planned, { nowText: "", addresses: [] });
    expect(status?.conditions?.[0]?.message).toMatch(message);
  });

  it.each<[object, string, string]>([
    [{ retry: { attempts: 2 } }, "forward", "no effect: spec.rules[0].retry"],
    [
      { backendRefs: [{ name: "web", filters: [{ type: "CORS" }] }] },
      "refuse",
      "CORS is not supported",
    ],
    [{ filters: [{ type: "ExternalAuth" }] }, "refuse", "ExternalAuth is not supported"],
    [{ matches: [{ clients: [] }] }, "refuse", "spec.rules[0].matches[0].clients is not"],
  ])("a rule with %j has the action %s", (rule, type, message) => {
    const own = route({ rules: [{ ...toWeb, ...rule }] });
    const { routes, parents } = plan({ routes: [own] });
    expect(routes).toMatchObject([{ action: { type } }]);
    const [parent] = routeStatus(own, parents.get("a/web") ?? [], "").parents;
    expect(parent?.conditions?.[0]?.status).toBe(type === "forward" ? "True" : "False");
    expect(parent?.conditions?.[0]?.message).toContain(message);
  });
});

it.each([
  ["https://a.test", true],
  ["https://x.y.b.test", true],
  ["https://xb.test", false],
  ["http://x.b.test", false],
  ["https://x.b.test:8443", false],
])(
  "the filter CORS answers a preflight request from %s, and allows it: %s",
  (origin, isAllowed) => {
    const cors = { allowOrigins: ["https://a.test:443", "https://*.b.test"], allowMethods: ["*"] };
    const filters = [{ type: "CORS", cors }];
    const [own] = plan({ routes: [route({ rules: [{ ...toWeb, filters }] })] }).routes;
    const answer = own?.cors?.({
      method: "OPTIONS",
      header: (name) => (name === "origin" ? origin : "PUT"),
    });
    expect([own?.action.type, answer?.isPreflight]).toEqual(["forward", true]);
    expect(answer?.headers.set.map(({ value }) => value)).toEqual(
      isAllowed ? [origin, "PUT", "5"] : [],
    );
  },
);

it("gatewayClassStatus() says that the parameters of a class have no effect", () => {
  const parametersRef = { group: "", kind: "ConfigMap", name: "a" };
  const status = gatewayClassStatus(
    { metadata: {}, spec: { controllerName: "a", parametersRef } },
    "",
  );
  expect(status?.conditions).toMatchObject([
    { status: "True", message: "these fields have no effect: spec.parametersRef" },
  ]);
});
