import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Io } from "@sagong/base/terminal";
import { expect, it, onTestFinished } from "vitest";
import { loadProject } from "./load-project.ts";

it.each([
  ["an optional env file", { env_file: [{ path: "later/file", required: false }] }],
  ["a required env file", { env_file: "later/file" }],
  ["a label file", { label_file: "later/file" }],
  ["the file of a secret", { secrets: ["key"] }],
])("loadProject() counts %s among the sources before it exists", async (_, settings) => {
  const dir = mkdtempSync(join(tmpdir(), "sagong-sources-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const secrets = "secrets" in settings ? { key: { file: "later/file" } } : {};
  const compose = {
    services: { web: { image: "a", volumes: ["./uploads:/uploads"], ...settings } },
    secrets,
  };
  writeFileSync(join(dir, "compose.yaml"), JSON.stringify(compose));
  const choice = { paths: [dir], profiles: [], dataDir: dir };
  const { sources } = await loadProject(choice, { env: {} } as Io);
  expect(sources).toContain(join(dir, "later/file"));
  expect(sources).not.toContain(dir);
  expect(sources).not.toContain(join(dir, "uploads"));
});
