import { describe, expect, it } from "vitest";
import { importInMemory } from "../testing/imported.ts";
import { parseTraefikRule } from "./traefik-rule.ts";

function withLabels(labels: Readonly<Record<string, string>>): ReturnType<typeof importInMemory> {
  const named = Object.entries(labels).map(([key, value]) => `traefik.${key}=${value}`);
  return importInMemory(
    JSON.stringify({ services: { web: { image: "a", expose: [81], labels: named } } }),
  );
}

const rule = (host: string, path: string, number: number): object => ({
  host,
  http: { paths: [{ path, backend: { service: { name: "web", port: { number } } } }] },
});

describe("labels for Traefik", () => {
  it("route each router to the port of its own Traefik service", () => {
    const { objects, losses } = withLabels({
      enable: "true",
      "http.routers.api.rule": "Host(`API.example`)",
      "http.routers.api.service": "api",
      "http.routers.ui.rule": "Host(`ui.example`)",
      "http.routers.ui.service": "ui@docker",
      "http.services.api.loadbalancer.server.port": "9000",
      "http.services.ui.loadBalancer.server.port": "9001",
    });
    expect(losses).toEqual([]);
    expect(objects["Ingress/web"]).toMatchObject({
      spec: { rules: [rule("api.example", "/", 9000), rule("ui.example", "/", 9001)] },
    });
  });

  it("block a route that needs authentication, even if an unprotected router has the same rule", () => {
    const { objects, losses } = withLabels({
      "http.routers.all.rule": "Host(`a`)",
      "http.routers.admin.rule": "Host(`a`) && PathPrefix(`/admin`)",
      "http.routers.admin.middlewares": "auth,other@file",
      "http.routers.plain.rule": "Host(`a`) && PathPrefix(`/admin`)",
      "http.middlewares.auth.basicauth.users": "a:b",
    });
    expect(objects["Ingress/web"]).toMatchObject({ spec: { rules: [rule("a", "/", 81)] } });
    expect(objects["Ingress/web.2"]).toMatchObject({
      metadata: {
        annotations: { "traefik.ingress.kubernetes.io/router.middlewares": "auth,other@file" },
      },
      spec: { rules: [rule("a", "/admin", 81)] },
    });
    expect(losses[0]).toContain("so the Ingress refuses these requests");
  });

  it("keep a route open when harmless settings are dropped, and report each dropped setting", () => {
    const { objects, losses } = withLabels({
      "http.routers.a.rule": "Host(`a`)",
      "http.routers.a.middlewares": "strip",
      "http.routers.a.tls.certresolver": "acme",
      "http.middlewares.strip.stripprefix.prefixes": "/a",
    });
    expect(objects["Ingress/web"]).toHaveProperty("metadata", { name: "web" });
    expect(losses.map((loss) => loss.replace('services.web.labels["traefik.http.', ""))).toEqual([
      'routers.a.middlewares"]: is ignored: requests skip strip',
      'routers.a.tls.certresolver"]: is ignored: add a certificate to the Ingress',
      'middlewares.strip.stripprefix.prefixes"]: has no equivalent in an Ingress',
    ]);
  });

  it.each([
    [{ enable: "false" }, 0],
    [{ "http.routers.a.service": "api@internal" }, 1],
    [{ "http.routers.a.rule": "Host(`a`) && ClientIP(`10.0.0.1`)" }, 1],
  ])("produce no Ingress for %j", (labels, warnings) => {
    const { objects, losses } = withLabels({ "http.routers.a.rule": "Host(`a`)", ...labels });
    expect(objects).not.toHaveProperty("Ingress/web");
    expect(losses).toHaveLength(warnings);
  });
});

it.each([
  ["Host(`a`, `b`)", [{ host: "a" }, { host: "b" }]],
  [
    'Host(`a`) && (Path("/b") || PathPrefix(`/c`)) || Host(`d`)',
    [{ host: "a", path: "/b", isExact: true }, { host: "a", path: "/c" }, { host: "d" }],
  ],
  ["Host(`a`) && !PathPrefix(`/b`)", undefined],
  ["Host(`a`) && Host(`b`)", undefined],
  ["(Host(`a`)", undefined],
  ["", undefined],
])("parseTraefikRule() reads %s", (text, matches) => {
  expect(parseTraefikRule(text)).toEqual(matches);
});
