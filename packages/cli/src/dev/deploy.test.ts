import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { projectLabel, removeOwn } from "./deploy.js";

it("projectLabel() differs between projects, and is the same for a folder and its files", () => {
  const folder = mkdtempSync(join(tmpdir(), "sagong-project-"));
  try {
    const file = join(folder, "compose.yaml");
    writeFileSync(file, "");
    expect(projectLabel([folder])).toMatch(/^sagong-dev-[0-9a-f]{12}$/);
    expect(projectLabel([file])).toBe(projectLabel([folder]));
    expect(projectLabel([tmpdir()])).not.toBe(projectLabel([folder]));
    expect(projectLabel([])).toBe(projectLabel(["."]));
  } finally {
    rmSync(folder, { recursive: true });
  }
});

it("removeOwn() deletes the project's pods, but not their metrics", async () => {
  const resource = (group: string, verbs: readonly string[]) => ({
    group,
    version: "v1",
    plural: "pods",
    kind: "Pod",
    namespaced: true,
    verbs,
  });
  const pods = resource("", ["list", "delete"]);
  const usage = resource("metrics.k8s.io", ["list"]);
  const deleted: unknown[] = [];
  const calls = {
    list: async () => ({ items: [{ metadata: { name: "web", namespace: "default" } }] }),
    delete: async (from: unknown, { name }: { readonly name: string }) => {
      deleted.push([from, name]);
    },
  };
  const session = { calls, resources: { listed: () => [pods, usage] } };
  await removeOwn(session as unknown as Parameters<typeof removeOwn>[0], "project");
  expect(deleted).toEqual([[pods, "web"]]);
});
