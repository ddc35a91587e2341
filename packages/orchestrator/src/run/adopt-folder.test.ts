import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readlinkSync,
  symlinkSync,
  writeFileSync,
  rmSync,
} from "node:fs";
import { cp, rename } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { PersistentVolume } from "@sagong/api/gen/core-v1";
import { LOCAL_PROVISIONER, PROVISIONED_BY } from "@sagong/api/types";
import { ObjectCodec } from "@sagong/apiserver/storage";
import { encodeUtf8 } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { createEtcdClient, type EtcdClient } from "@sagong/kv/client";
import { afterEach, beforeEach, expect, it } from "vitest";
import { startStore, type Store } from "../store.ts";
import { formerFolder, moveVolumes } from "./adopt-folder.ts";

const KEY = "/persistentvolumes/pvc-1";
const codec = new ObjectCodec();

let dir: string;
let from: string;
let to: string;
let store: Store;
let client: EtcdClient;
beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), "sagong-adopt-"));
  [from, to] = [join(dir, "first"), join(dir, "second")];
  const pod = join(from, "node-1/pods/uid/volumes");
  for (const folder of [pod, join(from, "node-1/volumes/pvc-1")])
    mkdirSync(folder, { recursive: true });
  writeFileSync(join(from, "node-1/volumes/pvc-1/file"), "kept");
  writeFileSync(join(from, "env"), `export KUBECONFIG='${from}/kubeconfig'\n`);
  symlinkSync(join(from, "node-1/volumes/pvc-1"), join(pod, "data"));
  store = await startStore();
  client = createEtcdClient({ endpoints: store.endpoints }, { clock: realClock() });
  await putVolume(join(from, "node-1/volumes/pvc-1"));
});
afterEach(async () => {
  await client.close();
  await store.stop();
  rmSync(dir, { recursive: true });
});

async function putVolume(path: string): Promise<void> {
  const volume: PersistentVolume = {
    metadata: { name: "pvc-1", annotations: { [PROVISIONED_BY]: LOCAL_PROVISIONER } },
    spec: { claimRef: { namespace: "shop", name: "orders" }, local: { path } },
  };
  await client.put({ key: encodeUtf8(`/registry${KEY}`), value: codec.encode(KEY, volume) });
}

async function volumePath(): Promise<string | undefined> {
  const { kvs } = await client.range({ key: encodeUtf8(`/registry${KEY}`) });
  const volume = codec.decode(KEY, kvs[0]?.value ?? new Uint8Array(0)) as PersistentVolume;
  return volume.spec?.local?.path;
}

it("a moved folder keeps its volumes, even for pods that are restarted", async () => {
  await rename(from, to);
  expect(formerFolder(to)).toBe(from);
  expect(await moveVolumes(client, { from, to })).toEqual([]);
  expect(await volumePath()).toBe(join(to, "node-1/volumes/pvc-1"));
  expect(readFileSync(join(to, "node-1/pods/uid/volumes/data/file"), "utf8")).toBe("kept");
});

it("a copied folder gets volumes of its own", async () => {
  await cp(from, to, { recursive: true, verbatimSymlinks: true });
  expect([formerFolder(from), formerFolder(to)]).toEqual([undefined, from]);
  await moveVolumes(client, { from, to });
  expect(await volumePath()).toBe(join(to, "node-1/volumes/pvc-1"));
  expect(readlinkSync(join(to, "node-1/pods/uid/volumes/data"))).toBe(
    join(to, "node-1/volumes/pvc-1"),
  );
  expect(existsSync(join(from, "node-1/volumes/pvc-1/file"))).toBe(true);
});

it("a copy without volume files gets no empty volumes, and lists the affected claims", async () => {
  mkdirSync(to);
  expect(await moveVolumes(client, { from, to })).toEqual(["shop/orders"]);
  expect(existsSync(join(to, "node-1/volumes/pvc-1"))).toBe(false);
});

it("volumes in other folders, and on other machines, keep their paths", async () => {
  await rename(from, to);
  await moveVolumes(client, { from, to, node: "b" });
  expect(await volumePath()).toBe(join(from, "node-1/volumes/pvc-1"));
  const elsewhere = join(dir, "third/node-1/volumes/pvc-1");
  await putVolume(elsewhere);
  await moveVolumes(client, { from, to });
  expect(await volumePath()).toBe(elsewhere);
});

it("a copy with unreadable volumes is rejected, to protect the original's files", async () => {
  await cp(from, to, { recursive: true });
  await client.put({
    key: encodeUtf8(`/registry${KEY}`),
    value: encodeUtf8("k8s:enc:aescbc:v1:x"),
  });
  await expect(moveVolumes(client, { from, to })).rejects.toThrow(
    `Cannot start the cluster in ${to}: it is a copy of ${from}`,
  );
  rmSync(from, { recursive: true });
  expect(await moveVolumes(client, { from, to })).toEqual([]);
});

it("a folder that is reached through a symlink does not count as moved", () => {
  symlinkSync(from, to);
  expect([formerFolder(from), formerFolder(to), formerFolder(dir)]).toEqual([
    undefined,
    undefined,
    undefined,
  ]);
});
