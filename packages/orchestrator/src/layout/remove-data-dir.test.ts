import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { claimDataDir } from "./claim-data-dir.ts";
import { claimToolFolder, emptyToolFolder, recordUserFiles, removeOwnFiles } from "./own-files.ts";
import { removeDataDir } from "./remove-data-dir.ts";

let dir: string;
let dataDir: string;
beforeEach(() => {
  dir = mkdtempSync(`${tmpdir()}/sagong-remove-`);
  dataDir = `${dir}/data`;
});
afterEach(() => rmSync(dir, { recursive: true }));

it("removeDataDir() deletes a cluster's folder, but not while the cluster runs", async () => {
  removeDataDir(dataDir); // Nothing to delete.
  const release = await claimDataDir({ dataDir, members: 1 });
  expect(() => removeDataDir(dataDir)).toThrow("its cluster is running");
  release();
  removeDataDir(dataDir);
  expect(existsSync(dataDir)).toBe(false);
});

it("removeDataDir() keeps folders that do not hold a single-machine cluster", async () => {
  mkdirSync(dataDir);
  writeFileSync(`${dataDir}/photo.jpg`, "");
  expect(() => removeDataDir(dataDir)).toThrow(
    `Cannot delete ${dataDir}: it contains no Sagong cluster`,
  );
  expect(existsSync(`${dataDir}/photo.jpg`)).toBe(true);
  const machine = `${dir}/machine`;
  const record = {
    name: "a",
    id: "1",
    address: "10.0.0.1",
    initialCluster: "",
    standing: "member",
    storeEndpoints: [],
  } as const;
  (await claimDataDir({ dataDir: machine, members: 1, machine: record }))();
  expect(() => removeDataDir(machine)).toThrow("it belongs to machine a of a control plane");
});

function createFiles(...paths: readonly string[]): void {
  for (const path of paths) {
    mkdirSync(dirname(`${dataDir}/${path}`), { recursive: true });
    writeFileSync(`${dataDir}/${path}`, "text");
  }
}

const OF_CLUSTER = ["env", "kubeconfig", "pki/ca.key", "store-1/a", "node-1/a", "log/a"];

it("removeDataDir() keeps the user's files, and a new cluster can start beside them", async () => {
  (await claimDataDir({ dataDir, members: 1 }))();
  claimToolFolder(dataDir, "volumes");
  const users = [".gitignore", "app.yaml", "dev", "lock.json", "node", "snapshot.db"];
  createFiles(
    ...OF_CLUSTER,
    "volumes/db/a",
    ...users.map((one) => (one === "dev" ? "dev/a" : one)),
  );
  expect(() => emptyToolFolder(dataDir, "dev", "a")).toThrow("move the folder away");
  for (let round = 0; round < 2; round++) {
    removeDataDir(dataDir);
    removeDataDir(dataDir); // A second reset finds nothing to do.
    expect(readdirSync(dataDir).toSorted()).toEqual([...users, ".sagong-keeps"].toSorted());
    (await claimDataDir({ dataDir, members: 1 }))();
  }
});

it("removeDataDir() deletes the unmarked folders that earlier versions made", async () => {
  (await claimDataDir({ dataDir, members: 1 }))();
  createFiles(...OF_CLUSTER, "dev/web/0/a", "volumes/db/a", "store-1.before-restore-2/a");
  removeDataDir(dataDir);
  expect(existsSync(dataDir)).toBe(false);
});

it("removeOwnFiles() keeps files that were in a node's folder before the node joined", () => {
  createFiles("images/holiday.jpg", "package.json");
  recordUserFiles(dataDir);
  createFiles("membership.json", "kubeconfig", "runtime/a", "volumes/pvc-1/a", "notes.txt");
  expect(removeOwnFiles(dataDir, "node").toSorted()).toEqual([
    "images",
    "notes.txt",
    "package.json",
  ]);
  expect(readdirSync(dataDir)).toHaveLength(3);
});

it("the volumes of sagong dev are closed to other accounts, also if they were open", async () => {
  const volumes = `${dataDir}/volumes`;
  (await claimDataDir({ dataDir, members: 1 }))();
  claimToolFolder(dataDir, "volumes");
  expect(statSync(volumes).mode & 0o777).toBe(0o700);
  chmodSync(volumes, 0o755);
  (await claimDataDir({ dataDir, members: 1 }))();
  expect(statSync(volumes).mode & 0o777).toBe(0o700);
});
