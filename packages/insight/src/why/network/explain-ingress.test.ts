/** Tests the explanations of ingresses, gateways and routes that do not work. */
import { ACME_SETTINGS, issuedAnnotations } from "@sagong/addons/annotations";
import {
  apiVersionOf,
  CONFIG_MAPS,
  GATEWAY_CLASSES,
  GATEWAYS,
  HTTP_ROUTES,
  INGRESS_CLASSES,
  INGRESSES,
  type KubeObject,
  NAMESPACES,
  type Resource,
  SECRETS,
  SERVICES,
} from "@sagong/api";
import { podOf } from "@sagong/scheduler/testing";
import { describe, expect, it } from "vitest";
import { explainFirstObject } from "../testing/why-of.ts";

function object(resource: Resource, name: string, parts: object = {}): KubeObject {
  const place = resource.namespaced ? { namespace: "default" } : {};
  const { kind } = resource;
  return { apiVersion: apiVersionOf(resource), kind, metadata: { name, ...place }, ...parts };
}

const CLASS = object(INGRESS_CLASSES, "sagong", { spec: { controller: "sagong.dev/ingress" } });
const WEB = object(SERVICES, "web", { spec: { ports: [{ port: 80 }], selector: { app: "web" } } });
const BY_HAND = object(SERVICES, "web", { spec: { type: "ExternalName", ports: [{ port: 80 }] } });
const TAKEN = { loadBalancer: { ingress: [{ ip: "127.0.0.1" }] } };

function ingress(service: string, port: number, spec: object = {}, status: object = TAKEN) {
  const paths = [{ path: "/api", backend: { service: { name: service, port: { number: port } } } }];
  const rules = [{ host: "web.test", http: { paths } }];
  return object(INGRESSES, "x", { spec: { ingressClassName: "sagong", rules, ...spec }, status });
}

const BACKEND = "spec.rules[0].http.paths[0].backend";

describe("explain() of certificates by ACME", () => {
  const explainWith = (hosts: readonly string[], ...objects: readonly KubeObject[]) => {
    const one = ingress("web", 80, { tls: [{ hosts, secretName: "tls" }] });
    const annotations = { "kubernetes.io/tls-acme": "true" };
    const asking = { ...one, metadata: { ...one.metadata, annotations } };
    return explainFirstObject(INGRESSES, { objects: [asking, CLASS, BY_HAND, ...objects] });
  };
  const issued = (notAfterMs: number, chain = "YQ=="): KubeObject => {
    const certificate = { server: "", hosts: ["web.test"], renewAtMs: notAfterMs, notAfterMs };
    const secret = object(SECRETS, "tls", { data: { "tls.crt": chain, "tls.key": "YQ==" } });
    const annotations = issuedAnnotations(certificate, "YQ==");
    return { ...secret, metadata: { ...secret.metadata, annotations } };
  };
  const LATE_MS = Date.UTC(2200, 0, 1);

  it.each([
    [["web.test"], [], "which has not been issued yet"],
    [["web.test"], [issued(0)], "which expired at 1970-01-01T00:00:00Z"],
    [["web.test", "new.test"], [issued(LATE_MS)], "which does not include new.test yet"],
    [["*.web.test"], [], "gets no certificate: *.web.test is a wildcard"],
  ])("reports a problem with %j", (hosts, secrets, text) => {
    const answer = explainWith(hosts, ...secrets);
    expect(answer.isWell).toBe(false);
    expect(answer.text).toContain(text);
  });

  it("says how to turn ACME on while its ConfigMap is missing", () => {
    const command = "kubectl create configmap acme -n kube-system";
    const settings = object(CONFIG_MAPS, "acme", { metadata: ACME_SETTINGS });
    expect(JSON.stringify(explainWith(["web.test"]))).toContain(command);
    expect(JSON.stringify(explainWith(["web.test"], settings))).not.toContain(command);
  });

  it("says how long a certificate is valid, or that someone replaced it", () => {
    expect(explainWith(["web.test"], issued(LATE_MS)).causes?.[0]?.text).toContain("until 2200");
    expect(explainWith(["web.test"], issued(0, "Yg==")).causes?.[0]?.text).toContain("not renew");
  });
});

describe("explain() of ingresses", () => {
  it("finds no problem with an ingress that routes to a service", () => {
    const answer = explainFirstObject(INGRESSES, { objects: [ingress("web", 80), CLASS, BY_HAND] });
    expect(answer).toMatchObject({ isWell: true, text: "forwards 1 path to services" });
  });

  it("reports blocking or ineffective annotations on an ingress that Sagong serves", () => {
    const explainWithClass = (key: string, ingressClassName = "sagong") => {
      const one = ingress("web", 80, { ingressClassName });
      const annotated = { ...one, metadata: { ...one.metadata, annotations: { [key]: "a" } } };
      return explainFirstObject(INGRESSES, { objects: [annotated, CLASS, BY_HAND] });
    };
    const key = "nginx.ingress.kubernetes.io/auth-url";
    expect(explainWithClass(key)).toMatchObject({
      text: `answers all requests with 403: its annotation ${key} can restrict access or verify a backend, and Sagong cannot apply it`,
      field: `metadata.annotations[${key}]`,
    });
    expect(explainWithClass(key, "nginx").isWell).toBe(true);
    expect(explainWithClass("nginx.org/rewrites")).toMatchObject({
      isWell: true,
      causes: [{ text: "has annotations without effect: nginx.org/rewrites" }],
    });
  });

  it.each([
    [{ "auth-type": "basic", "auth-secret": "users" }, "names secret/users, which does not exist"],
    [
      { "auth-type": "basic", "auth-secret": "bank/users" },
      "expected the name of a secret in the namespace default",
    ],
    [{ "proxy-body-size": "8Mi" }, 'has "8Mi", expected a size'],
    [{ canary: "true" }, "finds no main ingress for web.test/api"],
    [{ "temporal-redirect": "https://a.test" }, "redirects its requests to https://a.test"],
  ])("explains the annotations %j", (given, text) => {
    const one = ingress("web", 80, { ingressClassName: "sagong" });
    const annotations = Object.fromEntries(
      Object.entries(given).map(([name, value]) => [`nginx.ingress.kubernetes.io/${name}`, value]),
    );
    const objects = [{ ...one, metadata: { ...one.metadata, annotations } }, CLASS, BY_HAND];
    expect(explainFirstObject(INGRESSES, { objects }).text).toContain(text);
  });

  it("names an ExternalName service in a namespace that enforces Pod Security", () => {
    const metadata = {
      name: "default",
      labels: { "pod-security.kubernetes.io/enforce": "baseline" },
    };
    const objects = [ingress("web", 80), CLASS, BY_HAND, object(NAMESPACES, "", { metadata })];
    expect(explainFirstObject(INGRESSES, { objects }).text).toContain(
      "whose type ExternalName is refused",
    );
  });

  it.each([
    [
      "a missing service",
      ingress("wbe", 80),
      "forwards web.test/api to service/wbe, which does not exist in default",
      `${BACKEND}.service.name`,
      "use a service in default: web; or create service/wbe",
    ],
    [
      "a port that the service does not have",
      ingress("web", 81),
      "forwards web.test/api to service/web, which has no port 81",
      `${BACKEND}.service.port`,
      "use one of its ports: 80",
    ],
    [
      "a missing secret",
      ingress("web", 80, { tls: [{ hosts: ["web.test"], secretName: "cert" }] }),
      "needs the certificate of web.test from secret/cert, which does not exist in default",
      "spec.tls[0].secretName",
      "kubectl create secret tls cert -n default --cert=… --key=…",
    ],
    [
      "a secret with shell syntax in its name",
      ingress("web", 80, { tls: [{ secretName: "a; $(id)" }] }),
      "needs its certificate from secret/a; $(id), which does not exist in default",
      "spec.tls[0].secretName",
      "kubectl create secret tls 'a; $(id)' -n default --cert=… --key=…",
    ],
    [
      "a secret of the wrong type",
      ingress("web", 80, { tls: [{ secretName: "opaque" }] }),
      "needs its certificate from secret/opaque, which has no tls.crt and tls.key",
      "spec.tls[0].secretName",
      "kubectl create secret tls opaque -n default --cert=… --key=…",
    ],
    [
      "an unknown class",
      ingress("web", 80, { ingressClassName: "nginx" }, {}),
      "names the class nginx, which does not exist",
      "spec.ingressClassName",
      "use an existing class: sagong",
    ],
    [
      "a missing class without a default",
      ingress("web", 80, { ingressClassName: undefined }, {}),
      "has no class, and there is no default class",
      "spec.ingressClassName",
      "use an existing class: sagong",
    ],
    [
      "a controller that is not running",
      ingress("web", 80, {}, {}),
      "has no address: sagong.dev/ingress, the controller of its class sagong, has not processed it",
      "spec.ingressClassName",
      "check that sagong.dev/ingress is running",
    ],
  ])("reports %s", (_name, asked, text, field, help) => {
    const service = text.includes("no port") ? WEB : BY_HAND;
    const objects = [asked, CLASS, service, object(SECRETS, "opaque", { data: { a: "" } })];
    expect(explainFirstObject(INGRESSES, { objects })).toMatchObject({
      isWell: false,
      text,
      field,
      help: [help],
    });
  });

  it("explains why a path has no working backend", () => {
    expect(
      explainFirstObject(INGRESSES, { objects: [ingress("web", 80), CLASS, WEB] }),
    ).toMatchObject({
      text: "forwards web.test/api to service/web, which has no pod that answers",
      causes: [{ about: "service/web", text: "selects app=web, but no pod has that" }],
    });
  });

  it("explains why some pods behind a path are not ready", () => {
    const pod = (name: string, isReady: boolean) => {
      const one = podOf(name, { labels: { app: "web" } });
      const conditions = [{ type: "Ready", status: isReady ? "True" : "False" }];
      return { ...one, apiVersion: "v1", kind: "Pod", status: { conditions } };
    };
    const objects = [ingress("web", 80), CLASS, WEB, pod("a", true), pod("b", false)];
    expect(explainFirstObject(INGRESSES, { objects })).toMatchObject({
      isWell: false,
      text: "forwards web.test/api to service/web, which has only 1 of 2 pods ready",
      causes: [{ about: "pod/b" }],
    });
  });
});

describe("explain() of gateways and routes", () => {
  const falseCondition = (type: string, message: string) => [
    { type, status: "False", reason: "X", message },
  ];
  const edge = (status: object, gatewayClassName = "sagong") =>
    object(GATEWAYS, "edge", { spec: { gatewayClassName, listeners: [] }, status });
  const classes = object(GATEWAY_CLASSES, "sagong");

  it.each([
    [edge({}, "other"), "names the class other, which does not exist"],
    [edge({}), "waits for the controller of its class sagong, which has not reported on it yet"],
    [
      edge({
        listeners: [{ name: "tls", conditions: falseCondition("ResolvedRefs", "no secret") }],
      }),
      "has a listener tls that reports ResolvedRefs=False: no secret",
    ],
  ])("explains a gateway's status from its controller: %#", (gateway, text) => {
    expect(explainFirstObject(GATEWAYS, { objects: [gateway, classes] })).toMatchObject({
      isWell: false,
      text,
    });
  });

  it.each([
    ["none", {}, "names gateway/none, which does not exist"],
    ["edge", {}, "waits for the controller of its gateway, which has not reported on it yet"],
    [
      "edge",
      {
        parents: [
          {
            parentRef: { name: "edge" },
            conditions: falseCondition("ResolvedRefs", "there is no service a/b"),
          },
        ],
      },
      "is at gateway/edge, which reports ResolvedRefs=False: there is no service a/b",
    ],
  ])("explains the status of a route on the gateway %s: %#", (name, status, text) => {
    const route = object(HTTP_ROUTES, "web", { spec: { parentRefs: [{ name }] }, status });
    const objects = [route, edge({}), classes];
    expect(explainFirstObject(HTTP_ROUTES, { objects })).toMatchObject({ isWell: false, text });
  });
});
