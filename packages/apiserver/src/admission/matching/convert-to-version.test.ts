import type { KubeObject, Resource } from "@sagong/api";
import {
  CUSTOM_RESOURCE_DEFINITIONS,
  MUTATING_WEBHOOK_CONFIGURATION,
  VALIDATING_WEBHOOK_CONFIGURATION,
} from "@sagong/api/kinds";
import { silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { schemalessDefinition, serveCustomResources } from "@sagong/fixtures/custom-resources";
import { webhookServer } from "@sagong/fixtures/webhook-server";
import { openMemoryCluster } from "@sagong/insight/fork";
import { afterEach, expect, it } from "vitest";
import { WebhookClient } from "../../webhook/webhook-client.ts";
import { createAdmission } from "../create-admission.ts";

interface Note extends KubeObject {
  readonly spec?: { readonly text?: string; readonly words?: readonly string[] };
}

interface ReviewRequest {
  readonly uid: string;
  readonly object: Note;
  readonly objects: readonly Note[];
  readonly desiredAPIVersion: string;
}

const closers: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of closers.splice(0).toReversed()) await close();
});

const notes = (version: string): Resource<Note> => ({
  group: "example.com",
  version,
  resource: "notes",
  kind: "Note",
  namespaced: true,
});

/** Converts between `text` in v1 and `words` in v2. */
function convert(note: Note, apiVersion: string): Note {
  const { text = "", words = [] } = note.spec ?? {};
  const spec = apiVersion.endsWith("v2") ? { words: text.split(" ") } : { text: words.join(" ") };
  return { ...note, apiVersion, spec };
}

it("a webhook sees and changes a custom resource in the version that it registered for", async () => {
  const clock = realClock();
  const seen: unknown[] = [];
  const server = await webhookServer((body, path) => {
    const { request, ...review } = body as { request: ReviewRequest };
    const { uid, objects, desiredAPIVersion } = request;
    if (path.startsWith("/convert")) {
      const convertedObjects = objects.map((one) => convert(one, desiredAPIVersion));
      return { ...review, response: { uid, result: { status: "Success" }, convertedObjects } };
    }
    seen.push([path.slice(0, 6), request.object.apiVersion, request.object.spec]);
    const patch = [{ op: "add", path: "/spec/words/-", value: "indeed" }];
    const change = {
      patchType: "JSONPatch",
      patch: Buffer.from(JSON.stringify(patch)).toString("base64"),
    };
    const response = { uid, allowed: true, ...(path.startsWith("/admit") ? change : {}) };
    return { ...review, response };
  });
  const at = (path: string): object => ({ ...server.client, url: `${server.client.url}${path}` });
  const connectToService = () => Promise.reject(new Error("there are no services"));
  const webhooks = new WebhookClient({ clock, connectToService });
  const admission = createAdmission({}, { webhooks, logger: silentLogger });
  const cluster = await openMemoryCluster({ clock, admission });
  closers.push(
    () => server.close(),
    () => webhooks.close(),
    () => cluster.close(),
    serveCustomResources(cluster, clock),
  );

  const { metadata, spec } = schemalessDefinition("notes", "Note");
  const [version] = spec.versions;
  if (!version) throw new Error("the definition has no version");
  const webhook = { conversionReviewVersions: ["v1"], clientConfig: at("convert") };
  await cluster.client.create(CUSTOM_RESOURCE_DEFINITIONS, {
    metadata,
    spec: {
      ...spec,
      versions: [
        { ...version, storage: false },
        { ...version, name: "v2" },
      ],
      conversion: { strategy: "Webhook", webhook },
    },
  });
  const rule = { operations: ["CREATE"], apiGroups: ["example.com"], apiVersions: ["v2"] };
  for (const [kind, path] of [
    [MUTATING_WEBHOOK_CONFIGURATION, "admit"],
    [VALIDATING_WEBHOOK_CONFIGURATION, "judge"],
  ] as const) {
    const hook = {
      name: "notes.example.com",
      clientConfig: at(path),
      rules: [{ ...rule, resources: ["notes"] }],
      admissionReviewVersions: ["v1"],
      sideEffects: "None",
    };
    const made = await cluster.client.create(kind, {
      metadata: { name: "notes" },
      webhooks: [hook],
    });
    await cluster.registry
      .cacheOf(kind as never)
      .waitForVersion(Number(made.metadata.resourceVersion), 5_000);
  }

  const key = { namespace: "default", name: "a" };
  const created = await expect
    .poll(() => cluster.registry.catalogue.find(notes("v2")), { timeout: 20_000 })
    .toBeDefined()
    .then(() => cluster.client.create(notes("v1"), { metadata: key, spec: { text: "so it is" } }));
  expect(created.spec).toEqual({ text: "so it is indeed" });
  expect((await cluster.client.get(notes("v2"), key)).spec).toEqual({
    words: ["so", "it", "is", "indeed"],
  });
  expect(seen).toEqual([
    ["/admit", "example.com/v2", { words: ["so", "it", "is"] }],
    ["/judge", "example.com/v2", { words: ["so", "it", "is", "indeed"] }],
  ]);
});
