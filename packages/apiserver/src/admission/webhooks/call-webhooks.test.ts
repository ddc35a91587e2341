import { CONFIG_MAPS, DEPLOYMENTS, type KubeObject, NAMESPACES, PODS } from "@sagong/api";
import { writeJson } from "@sagong/api/codec";
import type { RuleWithOperations } from "@sagong/api/gen/admissionregistration-v1";
import {
  MUTATING_WEBHOOK_CONFIGURATION,
  POD,
  VALIDATING_WEBHOOK_CONFIGURATION,
} from "@sagong/api/kinds";
import { silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { type WebhookServer, webhookServer } from "@sagong/fixtures/webhook-server";
import { openMemoryCluster } from "@sagong/insight/fork";
import { afterEach, describe, expect, it } from "vitest";
import type { InProcessClient } from "../../registry/in-process-client.ts";
import { WebhookClient } from "../../webhook/webhook-client.ts";
import { createAdmission } from "../create-admission.ts";
import { SERVER_CONTEXT } from "../write-context.ts";

const closers: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of closers.splice(0).toReversed()) await close();
});

interface ReceivedReview {
  readonly uid: string;
  readonly name?: string;
  readonly operation: string;
  readonly object: KubeObject | null;
  readonly oldObject: KubeObject | null;
  readonly [field: string]: unknown;
}

interface RecordingWebhook extends WebhookServer {
  readonly questions: ReceivedReview[];
}

/** A webhook whose responses come from `respond`. By default it allows the request. */
async function startWebhook(
  respond: (request: ReceivedReview, path: string) => object | undefined = () => ({}),
): Promise<RecordingWebhook> {
  const questions: ReceivedReview[] = [];
  const server = await webhookServer((question, path) => {
    const { request, ...review } = question as { request: ReceivedReview };
    questions.push(request);
    const response = respond(request, path);
    if (response === undefined) return undefined;
    return { ...review, response: { uid: request.uid, allowed: true, ...response } };
  });
  closers.push(() => server.close());
  return { ...server, questions };
}

const patchTo = (...patch: readonly object[]): object => ({
  patchType: "JSONPatch",
  patch: Buffer.from(writeJson(patch)).toString("base64"),
});

const RULE: RuleWithOperations = {
  operations: ["*"],
  apiGroups: [""],
  apiVersions: ["v1"],
  resources: ["configmaps"],
};

async function openCluster() {
  const webhooks = new WebhookClient({
    clock: realClock(),
    connectToService: () => Promise.reject(new Error("there are no services")),
  });
  const admission = createAdmission({}, { webhooks, logger: silentLogger });
  const opened = await openMemoryCluster({ clock: realClock(), admission });
  closers.push(
    () => webhooks.close(),
    () => opened.close(),
  );
  const { client, registry } = opened;
  /** Registers the server, and waits until the API server's cache contains the configuration. */
  const register = async (
    kind: typeof MUTATING_WEBHOOK_CONFIGURATION | typeof VALIDATING_WEBHOOK_CONFIGURATION,
    name: string,
    server: WebhookServer,
    more: object = {},
  ): Promise<void> => {
    const webhook = {
      name: `${name}.example.com`,
      clientConfig: server.client,
      rules: [RULE],
      admissionReviewVersions: ["v1"],
      sideEffects: "None",
      ...more,
    };
    const { metadata } = await client.create(kind, { metadata: { name }, webhooks: [webhook] });
    await registry.cacheOf(kind as never).waitForVersion(Number(metadata.resourceVersion), 5_000);
  };
  return { ...opened, register };
}

const create = (client: InProcessClient, name: string, labels?: Record<string, string>) =>
  client.create(CONFIG_MAPS, {
    metadata: { namespace: "default", name, ...(labels ? { labels } : {}) },
  });

describe("a mutating webhook", () => {
  it("changes an object, and its changes are validated like the request", async () => {
    const { client, register } = await openCluster();
    const server = await startWebhook(() =>
      patchTo({ op: "add", path: "/data", value: { by: "hook" } }),
    );
    await register(MUTATING_WEBHOOK_CONFIGURATION, "adds", server);
    expect((await create(client, "a")).data).toEqual({ by: "hook" });
    expect(server.questions).toMatchObject([
      {
        kind: { group: "", version: "v1", kind: "ConfigMap" },
        resource: { group: "", version: "v1", resource: "configmaps" },
        name: "a",
        namespace: "default",
        operation: "CREATE",
        userInfo: { username: "system:apiserver" },
        dryRun: false,
        object: { kind: "ConfigMap", apiVersion: "v1", metadata: { name: "a" } },
        oldObject: null,
        options: { kind: "CreateOptions" },
      },
    ]);
    const bad = await startWebhook(() =>
      patchTo({ op: "add", path: "/data", value: { "a b": "" } }),
    );
    await register(MUTATING_WEBHOOK_CONFIGURATION, "spoils", bad);
    await expect(create(client, "b")).rejects.toThrow("data[a b]: Invalid value");
  });

  it("is called in name order, and again if a later webhook changes the object", async () => {
    const { client, register } = await openCluster();
    const append = (letter: string) => (request: ReceivedReview) => {
      const seen = request.object?.metadata.labels?.["seen"] ?? "";
      if (seen.endsWith(letter)) return {};
      return patchTo({ op: "add", path: "/metadata/labels", value: { seen: seen + letter } });
    };
    const [a, b] = [await startWebhook(append("a")), await startWebhook(append("b"))];
    await register(MUTATING_WEBHOOK_CONFIGURATION, "b", b);
    await register(MUTATING_WEBHOOK_CONFIGURATION, "a", a, { reinvocationPolicy: "IfNeeded" });
    expect((await create(client, "x")).metadata.labels).toEqual({ seen: "aba" });
    expect([a.questions.length, b.questions.length]).toEqual([2, 1]);
  });

  it("receives and returns 64-bit integers without losing digits", async () => {
    const { client, register } = await openCluster();
    const path = "/spec/tolerations/0/tolerationSeconds";
    const server = await startWebhook(() =>
      patchTo(
        { op: "test", path, value: 9007199254740993n },
        { op: "replace", path, value: 9007199254740995n },
      ),
    );
    const rules = [{ ...RULE, resources: ["pods"] }];
    await register(MUTATING_WEBHOOK_CONFIGURATION, "counts", server, { rules });
    const made = await client.create(PODS, {
      metadata: { namespace: "default", name: "a" },
      spec: {
        containers: [{ name: "a", image: "a" }],
        // The generated types use number for an int64.
        tolerations: [
          {
            effect: "NoExecute",
            operator: "Exists",
            tolerationSeconds: 9007199254740993n as never,
          },
        ],
      },
    });
    expect(made.spec?.tolerations?.[0]?.tolerationSeconds).toBe(9007199254740995n);
  });

  it("cannot change an object's namespace", async () => {
    const { client, register } = await openCluster();
    const path = "/metadata/namespace";
    const server = await startWebhook(() => patchTo({ op: "replace", path, value: "kube-system" }));
    await register(MUTATING_WEBHOOK_CONFIGURATION, "moves", server);
    await expect(create(client, "a")).rejects.toThrow("the namespace of the provided object");
  });
});

describe("a validating webhook", () => {
  it("rejects with its own message, and is called once", async () => {
    const { client, register } = await openCluster();
    const status = { code: 403, reason: "Forbidden", message: "not today" };
    const server = await startWebhook(() => ({ allowed: false, status }));
    await register(VALIDATING_WEBHOOK_CONFIGURATION, "refuses", server);
    await expect(create(client, "a")).rejects.toMatchObject({
      code: 403,
      reason: "Forbidden",
      message: 'admission webhook "refuses.example.com" denied the request: not today',
    });
    expect(server.questions).toHaveLength(1);
  });

  it("sees deletions, and the old object of an update", async () => {
    const { client, register } = await openCluster();
    const server = await startWebhook();
    await register(VALIDATING_WEBHOOK_CONFIGURATION, "sees", server);
    const { metadata } = await create(client, "a");
    await client.update(CONFIG_MAPS, { metadata, data: { a: "1" } });
    await client.delete(CONFIG_MAPS, { namespace: "default", name: "a" });
    const seen = server.questions.map(({ operation, object, oldObject }) => [
      operation,
      object && Object.keys(object).includes("data"),
      oldObject && Object.keys(oldObject).includes("data"),
    ]);
    expect(seen).toEqual([
      ["CREATE", false, null],
      ["UPDATE", true, false],
      ["DELETE", null, true],
    ]);
  });

  it("sees the number of replicas in a scale request", async () => {
    const { client, register } = await openCluster();
    const server = await startWebhook();
    const rule = { ...RULE, apiGroups: ["apps"], resources: ["deployments/scale"] };
    await register(VALIDATING_WEBHOOK_CONFIGURATION, "scales", server, { rules: [rule] });
    const labels = { app: "web" };
    const spec = {
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: [{ name: "a", image: "a" }] } },
    };
    await client.create(DEPLOYMENTS, { metadata: { namespace: "default", name: "web" }, spec });
    const scale = { metadata: { namespace: "default", name: "web" }, spec: { replicas: 3 } };
    await client.update(DEPLOYMENTS, scale as never, { subresource: "scale" });
    expect(server.questions).toMatchObject([
      {
        subResource: "scale",
        kind: { group: "autoscaling", version: "v1", kind: "Scale" },
        object: { spec: { replicas: 3 } },
        oldObject: { spec: { replicas: 1 } },
      },
    ]);
  });

  it("sees the body of a subresource request, not the resulting object", async () => {
    const { client, register, registry } = await openCluster();
    const server = await startWebhook();
    const rules = [{ ...RULE, resources: ["pods/binding", "pods/exec"] }];
    await register(VALIDATING_WEBHOOK_CONFIGURATION, "parts", server, { rules });
    const key = { namespace: "default", name: "p" };
    await client.create(PODS, { metadata: key, spec: { containers: [{ name: "a", image: "a" }] } });
    const binding = { metadata: key, target: { kind: "Node", name: "n" } };
    await client.createSubresource(PODS, key, "binding", binding);
    const context = { ...SERVER_CONTEXT, subresource: "exec" };
    const options = { kind: "PodExecOptions", apiVersion: "v1", command: ["sh"], metadata: {} };
    await registry.admitSubresourceBody("connect", { kind: POD as never, key, context }, options);
    expect(server.questions).toMatchObject([
      { operation: "CREATE", subResource: "binding", kind: { kind: "Binding" }, name: "p" },
      { operation: "CONNECT", subResource: "exec", object: { command: ["sh"] }, name: "p" },
    ]);
  });

  it("is not called if its selectors exclude the write", async () => {
    const { client, register } = await openCluster();
    const server = await startWebhook();
    const objectSelector = { matchLabels: { watched: "yes" } };
    const namespaceSelector = { matchLabels: { team: "red" } };
    await register(VALIDATING_WEBHOOK_CONFIGURATION, "a", server, { objectSelector });
    await register(VALIDATING_WEBHOOK_CONFIGURATION, "b", server, { namespaceSelector });
    await create(client, "a");
    expect(server.questions).toEqual([]);
    await create(client, "b", { watched: "yes" });
    await client.create(NAMESPACES, { metadata: { name: "red", labels: { team: "red" } } });
    await client.create(CONFIG_MAPS, { metadata: { namespace: "red", name: "c" } });
    expect(server.questions.map(({ name }) => name)).toEqual(["b", "c"]);
  });

  it("is called only for requests that meet its match conditions", async () => {
    const { client, register } = await openCluster();
    const server = await startWebhook();
    const expression = "has(object.data) && size(object.data) > 1 && request.name != 'b'";
    await register(VALIDATING_WEBHOOK_CONFIGURATION, "picks", server, {
      matchConditions: [{ name: "large", expression }],
    });
    const data = { a: "1", b: "2" };
    for (const name of ["a", "b"])
      await client.create(CONFIG_MAPS, { metadata: { namespace: "default", name }, data });
    await create(client, "c");
    expect(server.questions.map(({ name }) => name)).toEqual(["a"]);
  });

  it("blocks writes if it is broken and its policy is Fail, but can still be deleted", async () => {
    const { client, register } = await openCluster();
    const silent = await startWebhook(() => undefined);
    await register(VALIDATING_WEBHOOK_CONFIGURATION, "ignored", silent, {
      failurePolicy: "Ignore",
      timeoutSeconds: 1,
    });
    await create(client, "a");
    const odd = await startWebhook(() => ({ uid: "another" }));
    const rules = [{ ...RULE, apiGroups: ["*"], resources: ["*/*"] }];
    await register(VALIDATING_WEBHOOK_CONFIGURATION, "odd", odd, { rules });
    await expect(create(client, "b")).rejects.toThrow(
      /^Internal error occurred: failed calling webhook "odd.example.com": received invalid webhook response: expected response.uid=/,
    );
    await client.delete(VALIDATING_WEBHOOK_CONFIGURATION, { name: "odd" });
  });

  it("is told that a write is a dry run", async () => {
    const { client, register } = await openCluster();
    const server = await startWebhook();
    await register(VALIDATING_WEBHOOK_CONFIGURATION, "tells", server, {
      sideEffects: "NoneOnDryRun",
    });
    const object = { metadata: { namespace: "default", name: "a" } };
    await client.create(CONFIG_MAPS, object, { dryRun: true });
    expect(server.questions).toMatchObject([{ dryRun: true, options: { dryRun: ["All"] } }]);
  });
});
