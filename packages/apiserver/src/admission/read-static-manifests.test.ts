import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { loadSchema } from "@sagong/api/load-schema";
import { silentLogger } from "@sagong/base";
import { afterAll, expect, it } from "vitest";
import { readStaticManifests } from "./read-static-manifests.ts";

const dir = mkdtempSync(join(tmpdir(), "sagong-static-"));
afterAll(() => rmSync(dir, { recursive: true }));

const POLICY = "ValidatingAdmissionPolicy";
const manifest = (kind: string, fields = "", name = "a.static.k8s.io"): string =>
  `---\n{ apiVersion: admissionregistration.k8s.io/v1, kind: ${kind}, metadata: { name: ${name} }, ${fields} }\n`;
const read = (plugin: string, staticManifestsDir: string) =>
  readStaticManifests(
    { configurations: new Map([[plugin, { staticManifestsDir }]]) },
    loadSchema(),
    silentLogger,
  );

it.each([
  ["cannot parse", POLICY, "{"],
  ["expected ValidatingAdmissionPolicy or", POLICY, manifest("Pod")],
  ['unknown field "spek"', POLICY, manifest(POLICY, "spek: {}")],
  ["must end with", POLICY, manifest(POLICY, "", "a")],
  ["Duplicate value", POLICY, manifest(POLICY).repeat(2)],
  [
    "validations[0].expression",
    POLICY,
    manifest(POLICY, "spec: { validations: [{ expression: 1 + }] }"),
  ],
  ["paramKind: Forbidden", POLICY, manifest(POLICY, "spec: { paramKind: { kind: A } }")],
  [
    "policyName: Not found",
    POLICY,
    manifest(`${POLICY}Binding`, "spec: { policyName: a.static.k8s.io }"),
  ],
  [
    "service: Forbidden",
    "MutatingAdmissionWebhook",
    manifest(
      "MutatingWebhookConfiguration",
      "webhooks: [{ clientConfig: { service: { name: a } } }]",
    ),
  ],
])("readStaticManifests() names the file with the error: %s", async (error, plugin, text) => {
  writeFileSync(join(dir, "a.yaml"), text);
  const result = read(plugin, dir);
  await expect(result).rejects.toThrow(error);
  await expect(result).rejects.toThrow("a.yaml");
});

it("readStaticManifests() refuses a relative or missing folder", async () => {
  await expect(read(POLICY, "a")).rejects.toThrow("expected an absolute path");
  await expect(read(POLICY, join(dir, "missing"))).rejects.toThrow("ENOENT");
});
