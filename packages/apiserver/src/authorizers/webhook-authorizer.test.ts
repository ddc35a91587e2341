import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Authorizer } from "@sagong/api/access";
import type { SubjectAccessReview } from "@sagong/api/gen/authorization-v1";
import { silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { type WebhookServer, webhookServer } from "@sagong/fixtures/webhook-server";
import { afterAll, beforeAll, expect, it } from "vitest";
import { openAuthorizers } from "./open-authorizers.ts";
import { readAuthorizationFile } from "./read-authorization-file.ts";

const dir = mkdtempSync(join(tmpdir(), "sagong-authorizers-"));
const questions: unknown[] = [];
let server: WebhookServer;
beforeAll(async () => {
  server = await webhookServer((question) => {
    const review = question as SubjectAccessReview; // The only kind of request.
    questions.push(review);
    const { user, resourceAttributes: asked } = review.spec;
    const allowed = user === "jane" && asked?.resource === "pods";
    const denied = asked?.resource === "secrets";
    return { ...review, status: { allowed, denied, reason: allowed ? "on call" : "" } };
  });
  writeFileSync(
    join(dir, "kubeconfig"),
    JSON.stringify({
      "current-context": "a",
      contexts: [{ name: "a", context: { cluster: "a", user: "a" } }],
      clusters: [{ name: "a", cluster: kubeconfigOf(server) }],
      users: [{ name: "a", user: {} }],
    }),
  );
});
afterAll(async () => {
  await server.close();
  rmSync(dir, { recursive: true });
});

const kubeconfigOf = ({ client, caBundle }: WebhookServer) => ({
  server: client.url,
  "certificate-authority-data": caBundle,
});

const WEBHOOK = {
  timeout: "3s",
  subjectAccessReviewVersion: "v1",
  matchConditionSubjectAccessReviewVersion: "v1",
  failurePolicy: "Deny",
  connectionInfo: { type: "KubeConfigFile", kubeConfigFile: join(dir, "kubeconfig") },
};

function readConfig(authorizers: readonly object[]): ReturnType<typeof readAuthorizationFile> {
  const path = join(dir, "authorization.yaml");
  const apiVersion = "apiserver.config.k8s.io/v1";
  writeFileSync(
    path,
    JSON.stringify({ apiVersion, kind: "AuthorizationConfiguration", authorizers }),
  );
  return readAuthorizationFile(path);
}

async function openAuthorizer(webhook: object): Promise<Authorizer> {
  const settings = readConfig([
    { type: "Webhook", name: "own", webhook: { ...WEBHOOK, ...webhook } },
  ]);
  const [one] = await openAuthorizers(settings, { clock: realClock(), logger: silentLogger });
  if (typeof one !== "object") throw new Error("there is no webhook");
  return one;
}

const JANE = { name: "jane", groups: ["developers"] };
const LOGS = { verb: "get", group: "", version: "v1", resource: "pods/log", name: "web" };

it("a webhook gets all request attributes, and its decision is cached", async () => {
  const webhook = await openAuthorizer({});
  questions.length = 0;
  for (const _ of [1, 2])
    expect(await webhook.decide(JANE, LOGS)).toEqual({ verdict: "allow", reason: "on call" });
  expect(questions).toEqual([
    {
      apiVersion: "authorization.k8s.io/v1",
      kind: "SubjectAccessReview",
      metadata: {},
      spec: {
        user: "jane",
        groups: ["developers"],
        resourceAttributes: {
          verb: "get",
          group: "",
          version: "v1",
          resource: "pods",
          subresource: "log",
          namespace: "",
          name: "web",
        },
      },
    },
  ]);
  const secrets = { verb: "get", group: "", resource: "secrets" };
  expect(await webhook.decide(JANE, secrets)).toEqual({ verdict: "deny", reason: "" });
  expect(await webhook.decide({ name: "eve", groups: [] }, LOGS)).toMatchObject({
    verdict: "none",
  });
});

it("a webhook is not called for requests that its conditions exclude", async () => {
  const expression =
    "has(request.resourceAttributes) && request.resourceAttributes.namespace != ''";
  const webhook = await openAuthorizer({ matchConditions: [{ expression }] });
  questions.length = 0;
  expect(await webhook.decide(JANE, LOGS)).toEqual({ verdict: "none", reason: "" });
  const metrics = { verb: "get", group: "", resource: "", path: "/metrics" };
  expect(await webhook.decide(JANE, metrics)).toEqual({ verdict: "none", reason: "" });
  expect(questions).toEqual([]);
  expect(await webhook.decide(JANE, { ...LOGS, namespace: "shop" })).toMatchObject({
    verdict: "allow",
  });
  await expect(
    openAuthorizer({ matchConditions: [{ expression: "request.user ==" }] }),
  ).rejects.toThrow("matchConditions[0].expression: Invalid value");
});

it("an unreachable webhook denies or has no opinion, according to its failure policy", async () => {
  const gone = await webhookServer(() => undefined);
  await gone.close();
  const path = join(dir, "gone");
  writeFileSync(
    path,
    JSON.stringify({
      "current-context": "a",
      contexts: [{ name: "a", context: { cluster: "a", user: "a" } }],
      clusters: [{ name: "a", cluster: kubeconfigOf(gone) }],
      users: [{ name: "a", user: {} }],
    }),
  );
  const connectionInfo = { type: "KubeConfigFile", kubeConfigFile: path };
  for (const [failurePolicy, verdict] of [
    ["Deny", "deny"],
    ["NoOpinion", "none"],
  ]) {
    const webhook = await openAuthorizer({ connectionInfo, failurePolicy });
    expect(await webhook.decide(JANE, LOGS)).toEqual({ verdict, reason: "" });
  }
});

it("an invalid configuration is rejected with all its errors", () => {
  expect(() => readConfig([])).toThrow(
    "authorizers: Required value: at least one authorization mode must be defined",
  );
  const entries = [
    { type: "RBAC", name: "rbac" },
    { type: "RBAC", name: "rbac" },
    { type: "ABAC", name: "old" },
    {
      type: "Webhook",
      name: "own",
      webhook: { ...WEBHOOK, timeout: "31s", failurePolicy: "Open" },
    },
  ];
  expect(() => readConfig(entries)).toThrow(
    /authorizers\[1\]\.type: Duplicate value: "RBAC".*authorizers\[1\]\.name: Duplicate.*authorizers\[2\]\.type: Unsupported value: "ABAC".*timeout: Invalid value: "31s": must be less than or equal to 30s.*failurePolicy: Unsupported value: "Open"/,
  );
  expect(() => readConfig([{ type: "RBAC", name: "rbac", mode: 1 }])).toThrow(
    'unknown field "authorizers[0].mode"',
  );
});
