import { describe, expect, it } from "vitest";
import { type AuditedRequest, AuditPolicy } from "./audit-policy.ts";

const HEAD = "{ kind: Policy, apiVersion: audit.k8s.io/v1, ";

function requestTo(path: string, given: Partial<AuditedRequest> = {}): AuditedRequest {
  return { user: { name: "jane", groups: ["dev"] }, verb: "get", path, info: undefined, ...given };
}

function resourceRequest(resource: string, given: Partial<AuditedRequest> = {}): AuditedRequest {
  const [whole = "", subresource] = resource.split("/");
  const info = { group: "", resource: whole, subresource, namespace: "shop", name: "a" };
  return requestTo("/api/v1", { info, ...given });
}

function levelOf(rules: string, request: AuditedRequest): string | undefined {
  return AuditPolicy.parse(`${HEAD} rules: [${rules}] }`).decide(request)?.level;
}

describe("AuditPolicy", () => {
  it("uses the first rule that matches a request", () => {
    const rules = "{ level: None, users: [jane] }, { level: Metadata }";
    expect(levelOf(rules, resourceRequest("pods"))).toBeUndefined();
    const other = { name: "joe", groups: [] };
    expect(levelOf(rules, resourceRequest("pods", { user: other }))).toBe("Metadata");
  });

  it.each([
    ["userGroups: [dev]", resourceRequest("pods"), true],
    ["userGroups: [ops]", resourceRequest("pods"), false],
    ["verbs: [delete]", resourceRequest("pods"), false],
    ["namespaces: [shop]", resourceRequest("pods"), true],
    ["namespaces: [shop]", requestTo("/metrics"), false],
    ["resources: [{ resources: [pods] }]", resourceRequest("pods/log"), false],
    ["resources: [{ resources: ['pods/*'] }]", resourceRequest("pods/log"), true],
    ["resources: [{ resources: ['*/log'] }]", resourceRequest("pods/log"), true],
    ["resources: [{ group: apps }]", resourceRequest("pods"), false],
    ["resources: [{ group: '*', resources: [pods] }]", resourceRequest("pods"), true],
    ["resources: [{ resources: [pods], resourceNames: [b] }]", resourceRequest("pods"), false],
    ["nonResourceURLs: ['/healthz*']", requestTo("/healthz/etcd"), true],
    ["nonResourceURLs: ['/healthz*']", resourceRequest("pods"), false],
    ["nonResourceURLs: ['*']", requestTo("/metrics"), true],
  ])("checks whether the rule { %s } matches a request (case %#)", (rule, request, isMeant) => {
    expect(levelOf(`{ level: Request, ${rule} }`, request)).toBe(isMeant ? "Request" : undefined);
  });

  it("merges the omitted stages, and lets a rule override omitManagedFields", () => {
    const policy = AuditPolicy.parse(
      `${HEAD} omitStages: [RequestReceived], omitManagedFields: true,
        rules: [{ level: Request, omitStages: [ResponseStarted], omitManagedFields: false }] }`,
    );
    const decision = policy.decide(resourceRequest("pods"));
    expect([...(decision?.omitStages ?? [])]).toEqual(["RequestReceived", "ResponseStarted"]);
    expect(decision?.omitManagedFields).toBe(false);
  });

  it.each([
    ["", "rules: expected at least one rule"],
    ["{ level: All }", 'rules[0].level: Invalid value: "All": expected one of None, Metadata'],
    ["{ level: None, nonResourceURLs: [healthz] }", "must begin with a '/'"],
    ["{ level: None, nonResourceURLs: ['/a*b'] }", "must be the final character"],
    ["{ level: None, nonResourceURLs: ['/a'], namespaces: [b] }", "cannot apply to both"],
    ["{ level: None, omitStages: [Soon] }", "allowed stages are"],
    ["{ level: None, resources: [{ resourceNames: [a] }] }", "requires at least one resource"],
  ])("refuses the rules [%s]", (rules, message) => {
    expect(() => levelOf(rules, resourceRequest("pods"))).toThrow(message);
  });
});
