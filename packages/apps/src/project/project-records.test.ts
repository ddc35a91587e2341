import { createHash } from "node:crypto";
import { mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { getOrCreateProject, findProject, type ProjectIdentity } from "./project-records.ts";

let dir: string;
beforeEach(() => void (dir = mkdtempSync(join(tmpdir(), "sagong-projects-"))));
afterEach(() => rmSync(dir, { recursive: true }));

function project(name: string, path = name): ProjectIdentity {
  const folder = join(dir, path);
  mkdirSync(folder, { recursive: true });
  return { name, folder };
}
const claim = (name: string, path = name) =>
  getOrCreateProject(join(dir, "data"), project(name, path));

it("gives the first project the namespace and label that earlier releases used", () => {
  const digest = createHash("sha256").update(join(dir, "shop")).digest("hex");
  expect(claim("shop")).toMatchObject({
    namespace: "default",
    label: `sagong-dev-${digest.slice(0, 12)}`,
  });
});

it("gives each additional project its own permanent namespace and label", () => {
  const claimAll = () => [
    claim("shop"),
    claim("my_blog"),
    claim("test", "shop"),
    claim("my_blog", "other"),
    claim("default"),
    claim("kube-system"),
  ];
  const records = claimAll();
  expect(records.map(({ namespace }) => namespace)).toEqual([
    "default",
    "my-blog",
    "test",
    "my-blog-2",
    "default-2",
    "dev-kube-system",
  ]);
  expect(new Set(records.map(({ label }) => label)).size).toBe(records.length);
  expect(claimAll()).toEqual(records);
});

it("finds a project whose folder was renamed together with its data", () => {
  const record = getOrCreateProject(join(dir, "shop/.sagong"), project("shop"));
  renameSync(join(dir, "shop"), join(dir, "store"));
  const dataDir = join(dir, "store/.sagong");
  expect(findProject(dataDir, project("store"))).toEqual(record);
  expect(findProject(dataDir, project("test", "store"))).toBeUndefined();
});
