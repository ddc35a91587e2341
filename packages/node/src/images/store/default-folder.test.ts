import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { nodeStoreFolder } from "./default-folder.ts";

it("nodeStoreFolder() uses the node's own folder only if the home cannot hold images", () => {
  const home = mkdtempSync(join(tmpdir(), "sagong-home-"));
  onTestFinished(() => rmSync(home, { recursive: true }));
  const uid = vi.spyOn(process, "getuid").mockReturnValue(1_000);
  onTestFinished(() => uid.mockRestore());
  expect(nodeStoreFolder({ HOME: home }, "node")).toBe(join(home, ".local/share/sagong/images"));
  writeFileSync(join(home, ".local"), "");
  expect(nodeStoreFolder({ HOME: home }, "node")).toBe(join("node", "images"));
});
