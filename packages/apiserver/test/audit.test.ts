import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { MetricsRegistry, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { webhookServer } from "@sagong/fixtures/webhook-server";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { AuditPolicy } from "../src/audit/audit-policy.ts";
import type { AuditTrail } from "../src/audit/audit-trail.ts";
import { openAudit } from "../src/audit/open-audit.ts";
import { at, openServer, type ServerFixture, type Tree } from "./fixture.ts";

const POLICY = `
kind: Policy
apiVersion: audit.k8s.io/v1
omitStages: [RequestReceived]
omitManagedFields: true
rules:
  - { level: Metadata, resources: [{ resources: [secrets] }] }
  - { level: RequestResponse, resources: [{ resources: [configmaps] }] }
  - { level: None, nonResourceURLs: ["/healthz*"] }
  - { level: Metadata }
`;
const MAPS = "/api/v1/namespaces/default/configmaps";
const SECRETS = "/api/v1/namespaces/default/secrets";

describe("the audit log", () => {
  const dir = mkdtempSync(join(tmpdir(), "sagong-audit-"));
  const path = join(dir, "audit.log");
  const metrics = new MetricsRegistry();
  let trail: AuditTrail | undefined;
  let server: ServerFixture;

  beforeEach(async () => {
    const dependencies = { clock: realClock(), logger: silentLogger, metrics };
    trail = openAudit({ policy: AuditPolicy.parse(POLICY), file: { path } }, dependencies);
    server = await openServer({}, trail ? { audit: trail } : {});
  });

  afterEach(async () => {
    await server.close();
    await trail?.close();
    rmSync(dir, { recursive: true, force: true });
  });

  /** Waits for `count` events, because each is written after the response to its request. */
  async function waitForEvents(count: number): Promise<readonly Tree[]> {
    const told = await vi.waitFor(
      () => {
        const lines = readFileSync(path, "utf8").trimEnd().split("\n");
        expect(lines.length).toBeGreaterThanOrEqual(count);
        return lines.map((line) => JSON.parse(line) as Tree); // Each line is a JSON object.
      },
      { timeout: 20_000 },
    );
    expect(told).toHaveLength(count);
    return told;
  }

  it.each([
    ["policy", { policy: undefined, file: { path } }, "--audit-policy-file"],
    ["place", { policy: AuditPolicy.parse(POLICY) }, "--audit-log-path"],
  ])("is not written without a %s, and the server logs the reason", (_what, settings, flag) => {
    const warn = vi.fn<(message: string) => void>();
    const dependencies = { clock: realClock(), logger: { ...silentLogger, warn }, metrics };
    expect(openAudit(settings, dependencies)).toBeUndefined();
    expect(warn.mock.calls).toEqual([[expect.stringContaining(flag)]]);
  });

  it("records who deleted an object, and the outcome", async () => {
    await server.send({ method: "POST", path: MAPS, body: { metadata: { name: "a" } } });
    await server.send({ method: "DELETE", path: `${MAPS}/a`, headers: { "audit-id": "my-own" } });
    await server.send({ path: `${MAPS}/a?x=%0A` });
    const [created, deleted, missed] = await waitForEvents(3);
    expect(created).toMatchObject({
      kind: "Event",
      apiVersion: "audit.k8s.io/v1",
      level: "RequestResponse",
      stage: "ResponseComplete",
      verb: "create",
      requestObject: { metadata: { name: "a" } },
      responseObject: { kind: "ConfigMap", metadata: { name: "a" } },
      responseStatus: { metadata: {}, code: 201 },
    });
    expect(at(created, "responseObject.metadata.managedFields")).toBeUndefined();
    expect(deleted).toMatchObject({
      auditID: "my-own",
      verb: "delete",
      requestURI: `${MAPS}/a`,
      user: { username: "kubernetes-admin", groups: ["system:masters", "system:authenticated"] },
      sourceIPs: ["127.0.0.1"],
      objectRef: { resource: "configmaps", namespace: "default", name: "a", apiVersion: "v1" },
      responseStatus: { status: "Success", code: 200 },
      annotations: { "authorization.k8s.io/decision": "allow" },
    });
    expect(missed).toMatchObject({
      requestURI: `${MAPS}/a?x=%0A`,
      responseStatus: { status: "Failure", reason: "NotFound", code: 404 },
    });
  });

  it("records a secret's name but not its data at level Metadata", async () => {
    const body = { metadata: { name: "word" }, stringData: { word: "swordfish" } };
    await server.send({ method: "POST", path: SECRETS, body });
    await server.send({ path: `${SECRETS}/word` });
    const told = await waitForEvents(2);
    expect(told).toMatchObject([{ objectRef: { name: "word" } }, { objectRef: { name: "word" } }]);
    expect(JSON.stringify(told)).not.toMatch(/swordfish|c3dvcmRmaXNo/);
  });

  it("records the impersonated user, and denied requests", async () => {
    await server.send({ path: "/healthz" }); // This request is not logged.
    const headers = { "impersonate-user": "bob" };
    await server.send({ path: "/api/v1/nodes", headers });
    await server.send({
      path: "/api/v1/nodes",
      headers: { authorization: "Bearer wrong" },
      as: "nobody",
    });
    const told = await waitForEvents(2);
    expect(told[0]).toMatchObject({
      user: { username: "kubernetes-admin" },
      impersonatedUser: { username: "bob", groups: ["system:authenticated"] },
    });
    expect(told[1]).toMatchObject({
      user: {},
      responseStatus: { reason: "Unauthorized", code: 401 },
    });
  });

  it("records which constrained permission allowed an impersonation", async () => {
    const verbs = ["impersonate:user-info", "impersonate-on:user-info:list"];
    const roleRef = { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "as" };
    const rules = [{ verbs, apiGroups: ["*"], resources: ["*"] }];
    const rbac = "/apis/rbac.authorization.k8s.io/v1";
    const metadata = { name: "as" };
    await server.send({
      method: "POST",
      path: `${rbac}/clusterroles`,
      body: { metadata, rules },
    });
    const subjects = [{ apiGroup: roleRef.apiGroup, kind: "User", name: "jane" }];
    const body = { metadata, roleRef, subjects };
    await server.send({ method: "POST", path: `${rbac}/clusterrolebindings`, body });
    const headers = { "impersonate-user": "bob" };
    await server.send({ path: "/api/v1/nodes", headers, as: "stranger" });
    const told = await waitForEvents(3);
    expect(told[2]).toMatchObject({
      impersonatedUser: { username: "bob" },
      authenticationMetadata: { impersonationConstraint: "impersonate:user-info" },
    });
  });

  it("records the start and the end of a watch", async () => {
    const watch = await server.open({ path: `${MAPS}?watch=true&timeoutSeconds=1` });
    await watch.readRemaining();
    const told = await waitForEvents(2);
    expect(told.map(({ stage }) => stage)).toEqual(["ResponseStarted", "ResponseComplete"]);
  });

  it("records each object of a transaction", async () => {
    const requests = ["a", "b"].map((name) => ({
      method: "POST",
      path: MAPS,
      body: { kind: "ConfigMap", apiVersion: "v1", metadata: { name } },
    }));
    await server.send({ method: "POST", path: "/sagong/transaction", body: { requests } });
    const told = await waitForEvents(3);
    expect(told.map((event) => at(event, "objectRef.name"))).toEqual(["a", "b", undefined]);
  });
});

describe("audit events for a webhook", () => {
  it("are sent in batches, and are counted if the webhook rejects them", async () => {
    const lists: Tree[] = [];
    const hook = await webhookServer((list) => {
      lists.push(list as Tree); // The webhook receives a JSON object.
      return {};
    });
    const metrics = new MetricsRegistry();
    const caData = Buffer.from(hook.caBundle, "base64").toString("utf8");
    const base = { objectServer: undefined, namespace: "", skipTlsVerify: false };
    const keys = { certData: undefined, keyData: undefined, token: undefined };
    const webhook = {
      server: { ...base, ...keys, server: String(hook.client.url), caData },
      bufferSize: 3,
      maxBatchSize: 2,
      maxBatchWaitMs: 60_000,
      initialBackoffMs: 1,
    };
    const dependencies = { clock: realClock(), logger: silentLogger, metrics };
    const trail = openAudit({ policy: AuditPolicy.parse(POLICY), webhook }, dependencies);
    const request = { headers: {}, peer: "127.0.0.1:1", url: "/version" };
    const about = { user: undefined, verb: "get", path: "/version", info: undefined };
    for (let i = 0; i < 6; i++)
      trail?.begin({ request, about, auditId: String(i), isLong: false })?.recordResponseEnd(200);
    await trail?.close();
    await hook.close();
    // Two events are sent, three wait in the buffer, and one exceeds the limit.
    expect(lists.map((list) => at(list, "items.length"))).toEqual([2, 2, 1]);
    expect(lists[0]).toMatchObject({
      kind: "EventList",
      items: [{ auditID: "0" }, { auditID: "1" }],
    });
    expect(metrics.render()).toContain('apiserver_audit_error_total{plugin="webhook"} 1');
  });
});
