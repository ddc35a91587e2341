import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CLUSTER_ROLE_BINDINGS, NAMESPACES } from "@sagong/api";
import { realClock } from "@sagong/base/real";
import { openMemoryCluster } from "@sagong/insight/fork";
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { writeRecord } from "../layout/cluster-record.ts";
import { lockDataDir } from "../layout/data-dir-lock.ts";
import { publishRestore } from "./publish-restore.ts";
import { replaceMemberData } from "./replace-member-data.ts";

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "sagong-replace-"));
  writeRecord(dir, { format: 1, members: 1, hasRun: true });
  write("store-1", "first");
});
afterEach(() => rmSync(dir, { recursive: true }));

function write(member: string, content: string): void {
  mkdirSync(join(dir, member));
  writeFileSync(join(dir, member, "data"), content);
}
const read = (member: string): string => readFileSync(join(dir, member, "data"), "utf8");

async function replace(content: string): Promise<void> {
  await replaceMemberData(dir, 0, () => {
    write("store-1.restored", content);
    return Promise.resolve(undefined);
  });
}

it("replaceMemberData() keeps the data of every earlier restore", async () => {
  await replace("second");
  await replace("third");
  expect(["store-1", "store-1.before-restore", "store-1.before-restore-2"].map(read)).toEqual([
    "third",
    "first",
    "second",
  ]);
});

it("replaceMemberData() changes nothing while the cluster runs, or if the backup is damaged", async () => {
  const release = lockDataDir(dir);
  await expect(replace("second")).rejects.toThrow("runs a cluster on it; stop that process first");
  release();
  const damaged = replaceMemberData(dir, 0, () => {
    write("store-1.restored", "half");
    return Promise.reject(new Error("the file is damaged"));
  });
  await expect(damaged).rejects.toThrow("the file is damaged");
  expect(readdirSync(dir).toSorted()).toEqual(["cluster.json", "store-1"]);
  expect(read("store-1")).toBe("first");
});

it("each start after a restore tells all users its time", async () => {
  const cluster = await openMemoryCluster({ clock: realClock() });
  onTestFinished(() => cluster.close());
  const { client } = cluster;
  const system = { name: "kube-system" };
  await client.create(NAMESPACES, { metadata: system });
  const readers = async () => (await client.list(CLUSTER_ROLE_BINDINGS)).items;
  await publishRestore(dir, client);
  expect(await readers()).toEqual([]);
  await replace("second");
  // A webhook whose pod does not run yet refuses writes, and must not keep the cluster from starting.
  const [patch, create] = [vi.spyOn(client, "patch"), vi.spyOn(client, "create")];
  await publishRestore(dir, client);
  await publishRestore(dir, client);
  expect(patch.mock.calls.map((call) => call[3])).toMatchObject([{ subresource: "status" }]);
  expect(create).toHaveBeenCalledTimes(2);
  expect((await client.get(NAMESPACES, system)).metadata.annotations).toEqual({
    "sagong.dev/restored-at": "1970-01-01T00:00:00Z",
  });
  expect(await readers()).toMatchObject([{ subjects: [{ name: "system:authenticated" }] }]);
});
