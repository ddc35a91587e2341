import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { typeCommand } from "@sagong/base/testing";
import { expect, it, onTestFinished } from "vitest";
import { deployCommand } from "./deploy-command.js";

it("advises a server before it builds, if there is no cluster", async () => {
  const folder = mkdtempSync(join(tmpdir(), "sagong-deploy-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "compose.yaml");
  writeFileSync(file, "services: {web: {build: .}}");
  writeFileSync(join(folder, "Dockerfile"), "FROM scratch");
  // A build would fail, because the PATH has no builder.
  const env = { HOME: folder, PATH: folder, KUBECONFIG: join(folder, "missing") };
  const { code, err } = await typeCommand(
    deployCommand,
    ["-f", file],
    new AbortController().signal,
    env,
  );
  expect(err).toContain("no servers yet. Name one: sagong deploy root@HOST");
  expect(code).toBe(1);
});
