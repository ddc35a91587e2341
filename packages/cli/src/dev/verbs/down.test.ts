import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { assignVolumeFolder, mountedVolumes } from "@sagong/apps/dev";
import { getOrCreateProject, loadProject, readProject, writeProject } from "@sagong/apps/project";
import type { Io } from "@sagong/base/terminal";
import { afterEach, beforeEach, expect, it } from "vitest";
import { downVerb } from "./down.ts";

let dir: string;
let dataDir: string;
let said: string;
const say = (text: string): void => void (said += text);
const io = { out: say, err: say, env: {}, signal: new AbortController().signal } as unknown as Io;

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "sagong-down-"));
  [dataDir, said] = [join(dir, "data"), ""];
});
afterEach(() => rmSync(dir, { recursive: true }));

const fileOf = (project: string): string => join(dir, project, "compose.yaml");
const exists = (folder: string): boolean => existsSync(join(dataDir, "volumes", folder));
const create = (folder: string) => mkdirSync(join(dataDir, "volumes", folder), { recursive: true });
const down = (project: string, ...more: string[]) =>
  downVerb(["-v", "--data-dir", dataDir, "-f", fileOf(project), ...more], io);

function write(project: string, volumes: Readonly<Record<string, object>>): void {
  const mounts = Object.keys(volumes).map((name) => `${name}:/${name}`);
  const services = { db: { image: "db", volumes: mounts } };
  mkdirSync(join(dir, project), { recursive: true });
  writeFileSync(fileOf(project), JSON.stringify({ services, volumes }));
}

/**
 * Creates the record and the folders that a start leaves behind. Returns the folders that the
 * project mounts.
 */
async function simulateStart(
  name: string,
  volumes: Readonly<Record<string, object>>,
  { runs, projectName }: { runs?: "background"; projectName?: string } = {},
): Promise<readonly string[]> {
  write(name, volumes);
  const choice = { paths: [fileOf(name)], profiles: [], dataDir, projectName };
  let record = getOrCreateProject(dataDir, await loadProject(choice, io));
  const volumeName = (volume: string, isShared: boolean): string => {
    const placed = assignVolumeFolder(choice, record, { name: volume, isShared });
    record = placed.record;
    return placed.folder;
  };
  const mounted = mountedVolumes(dataDir, await loadProject({ ...choice, volumeName }, io));
  writeProject(dataDir, { ...record, isCompose: true, runs, mounted });
  for (const folder of mounted) create(folder);
  return mounted;
}

it("deletes only volumes that the current files declare and do not mark as external", async () => {
  await simulateStart("shop", { data: {}, cache: {}, former: {} });
  write("shop", { data: { external: true }, cache: {} });
  expect(await down("shop")).toBe(0);
  expect(["data", "cache", "former"].filter(exists)).toEqual(["data", "former"]);
  expect(said).toContain("The volume data stays");
});

it("deletes no volume while the files have an error", async () => {
  await simulateStart("shop", { data: {} });
  writeFileSync(fileOf("shop"), "services: [");
  expect(await down("shop")).toBe(1);
  expect(exists("data")).toBe(true);
  expect(said).toContain("no volume was deleted");
});

it("reads the project's own Compose files if -p selects the project from another folder", async () => {
  await simulateStart("shop", { data: {}, cache: {} });
  write("shop", { data: { external: true }, cache: {} });
  write("blog", { data: {} });
  await down("blog", "-p", "shop");
  expect(["data", "cache"].filter(exists)).toEqual(["data"]);
});

it("keeps a volume for as long as another project mounts it", async () => {
  await simulateStart("shop", { data: {} });
  await simulateStart(
    "blog",
    { posts: { external: true, name: "shop_data" } },
    { runs: "background" },
  );
  await down("shop");
  expect(exists("data")).toBe(true);
  expect(said).toContain("The volume data stays, because blog uses it.");
  writeProject(dataDir, { ...readProject(dataDir, "blog"), runs: undefined });
  await down("shop");
  expect(exists("data")).toBe(false);
});

it("deletes a volume with an explicit `name`, unless another project owns its folder", async () => {
  await simulateStart("shop", { data: {}, files: { name: "files" } });
  await simulateStart("blog", { data: { name: "data" }, files: { name: "files" } });
  await down("blog");
  expect(["data", "files"].filter(exists)).toEqual(["data"]);
});

it("a new project that runs first does not take over or delete an earlier release's volume", async () => {
  create("db-data");
  await simulateStart("new", { "db-data": {} });
  await down("new");
  expect(exists("db-data")).toBe(true);
  expect(said).toContain(join(dataDir, "volumes/db-data"));
  expect(await simulateStart("old", { "db-data": {} })).toEqual(["db-data"]);
});

it("deletes an earlier release's volume only for the project that owns the data folder", async () => {
  dataDir = join(dir, "shop/.sagong");
  create("data");
  expect(await simulateStart("shop", { data: {} }, { projectName: "test" })).toEqual([
    "default_data",
  ]);
  await down("shop", "-p", "test");
  expect(exists("data")).toBe(true);
  expect(await simulateStart("shop", { data: {} })).toEqual(["data"]);
  await down("shop");
  expect(exists("data")).toBe(false);
  await simulateStart("shop", { data: {} });
  expect(await simulateStart("blog", { data: {} })).toEqual(["blog_data"]);
});

it("gives each project separate volume folders, and reuses them on the next start", async () => {
  const startBoth = async () => [
    await simulateStart("shop", { db: {} }),
    await simulateStart("blog", { db: {}, posts: {} }),
  ];
  const folders = [["db"], ["blog_db", "blog_posts"]];
  expect([await startBoth(), await startBoth()]).toEqual([folders, folders]);
});
