import { createHash } from "node:crypto";
import { mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import {
  claimProject,
  findProject,
  type ProjectIdentity,
  volumeFolder,
} from "./project-records.js";

let dir: string;
beforeEach(() => void (dir = mkdtempSync(join(tmpdir(), "sagong-projects-"))));
afterEach(() => rmSync(dir, { recursive: true }));

function project(name: string, path = name): ProjectIdentity {
  const folder = join(dir, path);
  mkdirSync(folder, { recursive: true });
  return { name, folder };
}
const claim = (name: string, path = name) => claimProject(join(dir, "data"), project(name, path));

it("gives the first project the namespace and the label of earlier releases", () => {
  const digest = createHash("sha256").update(join(dir, "shop")).digest("hex");
  expect(claim("shop")).toMatchObject({
    namespace: "default",
    label: `sagong-dev-${digest.slice(0, 12)}`,
  });
});

it("gives each further project a namespace and a label of its own, and keeps them", () => {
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
  const record = claimProject(join(dir, "shop/.sagong"), project("shop"));
  renameSync(join(dir, "shop"), join(dir, "store"));
  const dataDir = join(dir, "store/.sagong");
  expect(findProject(dataDir, project("store"))).toEqual(record);
  expect(findProject(dataDir, project("test", "store"))).toBeUndefined();
});

it("separates the volumes of projects, and leaves data of earlier releases in its place", () => {
  const first = { ...claim("shop"), volumes: { db: "db" } };
  const second = claim("blog");
  const beside = (hasPlainFolder: boolean) => ({ others: [first], hasPlainFolder });
  expect(volumeFolder("cache", first, { others: [second], hasPlainFolder: false })).toBe("cache");
  expect(volumeFolder("db", second, beside(true))).toBe("blog_db");
  expect(volumeFolder("posts", second, beside(false))).toBe("blog_posts");
  expect(volumeFolder("posts", second, beside(true))).toBe("posts");
  const placed = { ...second, volumes: { posts: "blog_posts" } };
  expect(volumeFolder("posts", placed, beside(true))).toBe("blog_posts");
});
