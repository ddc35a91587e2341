import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { expect, it, onTestFinished } from "vitest";
import { updateProtection } from "./protection.js";

it("updateProtection() keeps the flags that a later start omits", async () => {
  const dataDir = mkdtempSync(`${tmpdir()}/sagong-protection-`);
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  await updateProtection(dataDir, { firewall: true, encrypt: true });
  await updateProtection(dataDir, { encrypt: false });
  expect(await updateProtection(dataDir, {})).toEqual({ firewall: true, encrypt: false });
});
