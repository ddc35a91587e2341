import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { CommandContext } from "@sagong/orchestrator/parts";
import { expect, it, onTestFinished } from "vitest";
import { getOrCreateProject } from "../project/project-records.ts";
import { type DevOptions, runProject } from "./run-project.ts";

function newProject(settings: object = {}) {
  const folder = mkdtempSync(join(tmpdir(), "sagong-run-project-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const services = { web: { image: "host", command: "true", ...settings } };
  writeFileSync(join(folder, "compose.yaml"), JSON.stringify({ services }));
  const dataDir = join(folder, ".sagong");
  const request = { choice: { paths: [folder], profiles: [], dataDir }, services: [], deps: true };
  // A command that is refused needs no other parts.
  const context = { io: { env: {} }, progress: { say: () => {} } } as unknown as CommandContext;
  const run = (options: Partial<DevOptions>) =>
    runProject({ dataDir, request, ...options } as DevOptions, context);
  return { dataDir, run };
}

it("runProject() refuses a reset of a cluster with another project", async () => {
  const { dataDir, run } = newProject();
  getOrCreateProject(dataDir, { name: "blog", folder: tmpdir() });
  await expect(run({ reset: true })).rejects.toThrow(/the project blog .* --reset-all/);
});

it("runProject() refuses a reset of a cluster with a deployed app's claim", async () => {
  const { dataDir, run } = newProject();
  const claim = join(dataDir, "node/volumes/pvc-1");
  mkdirSync(claim, { recursive: true });
  await expect(run({ reset: true })).rejects.toThrow("claims that this project has not made");
  expect(existsSync(claim)).toBe(true);
});

it.each([{ test: "true" }, { isDetached: true }])(
  "runProject() with %j fails first if another program has a published port",
  async (options) => {
    const other = createServer((socket) => socket.destroy());
    onTestFinished(() => void other.close());
    await once(other.listen(0, "127.0.0.1"), "listening");
    const { port } = other.address() as AddressInfo; // A TCP server has such an address.
    const { dataDir, run } = newProject({ ports: [`${port}:80`] });
    await expect(run(options)).rejects.toThrow(`web: port ${port} is in use by another program`);
    expect(existsSync(dataDir)).toBe(false);
  },
);
