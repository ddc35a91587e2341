// @ts-check
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { afterAll, expect, it } from "vitest";
import { startRegistry } from "./registry.mjs";

const folder = mkdtempSync(`${tmpdir()}/sagong-registry-`);
afterAll(() => rmSync(folder, { recursive: true }));

it("startRegistry() reports the message of a failed upload", async () => {
  const script = `[ $0 = registry ] && echo registry is listening >&2 && exit
    echo "no space for $2" >&2; exit 1`;
  const started = startRegistry(["sh", "-c", script], ["web"], `${folder}/upload.log`);
  await expect(started).rejects.toThrow("no space for web");
});

it("startRegistry() keeps the messages of a registry that never listens", async () => {
  const log = `${folder}/start.log`;
  const started = startRegistry(["sh", "-c", "echo port in use >&2; exit 3"], ["web"], log);
  await expect(started).rejects.toThrow(`the registry ended with 3; see ${log}`);
  expect(readFileSync(log, "utf8")).toBe("port in use\n");
});
