import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { PersistentVolume } from "@sagong/api/gen/core-v1";
import { LOCAL_PROVISIONER, PROVISIONED_BY } from "@sagong/api/types";
import { ObjectCodec } from "@sagong/apiserver/storage";
import type { StoreContents } from "@sagong/kv/backup";
import { recordVolumeClaim } from "@sagong/node/left-folders";
import { afterEach, beforeEach, expect, it } from "vitest";
import { LocalVolumes } from "./own-volumes.ts";

const ROOT = "/registry/persistentvolumes/";
const codec = new ObjectCodec();

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "sagong-volumes-"));
});
afterEach(() => rmSync(dir, { recursive: true }));

const nodeFolder = (cluster: string, node = "node-1"): string => join(dir, cluster, node);
const open = (cluster: string): LocalVolumes =>
  new LocalVolumes((node) => (node.startsWith("node-") ? nodeFolder(cluster, node) : undefined));

/**
 * Builds the volume for the claim `default/<claim>`, as created by a node whose cluster is in the
 * folder `first`.
 */
function volumeOf(claim: string, node = "node-1"): PersistentVolume {
  const name = `pvc-${claim}`;
  const onNode = { key: "metadata.name", operator: "In", values: [node] };
  return {
    metadata: { name, annotations: { [PROVISIONED_BY]: LOCAL_PROVISIONER } },
    spec: {
      claimRef: { namespace: "default", name: claim },
      local: { path: join(nodeFolder("first", node), "volumes", name) },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchFields: [onNode] }] } },
    },
  };
}

function writeVolumeContent(volume: PersistentVolume, content: string): void {
  const path = volume.spec?.local?.path ?? "";
  mkdirSync(path, { recursive: true });
  writeFileSync(join(path, "file"), content);
}

type Write = readonly [key: string, value: Uint8Array];
const toVolumeWrite = (volume: PersistentVolume): Write => {
  const key = `${ROOT}${volume.metadata.name}`;
  return [key, codec.encode(key, volume)];
};

function contentsOf(writes: readonly Write[]): StoreContents {
  return {
    compactRevision: 0,
    *versions() {
      for (const [i, [key, value]] of writes.entries()) {
        const modRevision = i + 2;
        const version = value.length === 0 ? 0 : 1;
        yield {
          sub: 0,
          version: { key, value, modRevision, createRevision: modRevision, version, lease: 0n },
        };
      }
      return writes.length + 1;
    },
    leases: () => [],
    users: () => [],
    roles: () => [],
    authState: () => undefined,
  };
}

/** Returns the latest version of each volume in the restored store, by name. */
function restoreVolumes(
  volumes: LocalVolumes,
  writes: readonly Write[],
): Map<string, PersistentVolume> {
  const found = new Map<string, PersistentVolume>();
  for (const { version } of volumes.of(contentsOf(writes)).versions()) {
    if (version.value.length === 0) continue;
    const volume = codec.decode(version.key, version.value) as PersistentVolume; // Only volumes are written here.
    found.set(volume.metadata.name ?? "", volume);
  }
  return found;
}

it("a cluster's copy gets its own volume paths without folders, and the original files' location is reported", () => {
  const [data, logs] = [volumeOf("data"), volumeOf("logs", "node-2")];
  writeVolumeContent(data, "original");
  const volumes = open("second");
  const found = restoreVolumes(volumes, [toVolumeWrite(data), toVolumeWrite(logs)]);
  const path = join(nodeFolder("second"), "volumes", "pvc-data");
  expect(found.get("pvc-data")).toEqual({ ...data, spec: { ...data.spec, local: { path } } });
  expect(found.get("pvc-logs")?.spec?.local?.path).toBe(
    join(nodeFolder("second", "node-2"), "volumes", "pvc-logs"),
  );
  expect(volumes.describeMissingFiles()).toEqual([
    expect.stringContaining("wait for their files: default/data, default/logs. Restore them"),
    `Their former files can be copied while this cluster is stopped: from ${nodeFolder("first")}/volumes to ${nodeFolder("second")}/volumes.`,
  ]);
  expect(existsSync(path)).toBe(false);
  expect(readFileSync(join(data.spec?.local?.path ?? "", "file"), "utf8")).toBe("original");
});

it("a cluster keeps its volume files when it is restored into the folder that contains those files", () => {
  const data = volumeOf("data");
  writeVolumeContent(data, "kept");
  const volumes = open("first");
  expect(restoreVolumes(volumes, [toVolumeWrite(data)]).get("pvc-data")).toEqual(data);
  expect(volumes.describeMissingFiles()).toEqual([]);
  expect(readFileSync(join(data.spec?.local?.path ?? "", "file"), "utf8")).toBe("kept");
});

it("names the folders of volumes that the backup lacks, each with its claim", () => {
  const [data, newer, old] = [volumeOf("data"), volumeOf("newer"), volumeOf("old")];
  for (const volume of [data, newer, old]) writeVolumeContent(volume, "kept");
  const node = nodeFolder("first");
  mkdirSync(join(node, "volumes", "pvc-empty"));
  for (const volume of [data, newer]) recordVolumeClaim(node, volume);
  const volumes = open("first");
  restoreVolumes(volumes, [toVolumeWrite(data)]);
  expect(volumes.describeLeftFolders(join(dir, "first"))).toEqual([
    expect.stringContaining(`${node}/volumes/pvc-newer has files of the claim default/newer`),
    expect.stringContaining(`${node}/volumes/pvc-old has files of an unknown claim`),
  ]);
});

it("a volume keeps its path if the restore reaches the cluster's folder through a link", () => {
  const data = volumeOf("data");
  mkdirSync(join(dir, "first"));
  symlinkSync(join(dir, "first"), join(dir, "link"));
  const volumes = open("link");
  expect(restoreVolumes(volumes, [toVolumeWrite(data)]).get("pvc-data")).toEqual(data);
});

it("a lost volume folder is not created again, without a hint to copy files into it", () => {
  const data = volumeOf("data");
  const volumes = open("first");
  restoreVolumes(volumes, [toVolumeWrite(data)]);
  expect(volumes.describeMissingFiles()).toEqual([
    expect.stringContaining("wait for their files: default/data. Restore them"),
  ]);
  expect(existsSync(data.spec?.local?.path ?? "")).toBe(false);
});

it("leaves user-created volumes and volumes on other machines unchanged", () => {
  const data = volumeOf("data");
  const others: PersistentVolume[] = [
    { ...data, metadata: { name: "pvc-mine" } },
    { ...data, spec: { ...data.spec, local: { path: "/srv/node-1/other/pvc-data" } } },
    { metadata: { name: "pvc-nfs" }, spec: { nfs: { server: "nas", path: "/srv" } } },
    volumeOf("elsewhere", "machine-b"),
  ];
  for (const volume of others) {
    const volumes = open("second");
    const [found] = restoreVolumes(volumes, [toVolumeWrite(volume)]).values();
    expect(found).toEqual(volume);
    expect(volumes.describeMissingFiles()).toEqual([]);
  }
  expect(existsSync(join(dir, "second"))).toBe(false);
});

it("a volume that was deleted before the backup is not reported", () => {
  const write = toVolumeWrite(volumeOf("data"));
  const volumes = open("second");
  restoreVolumes(volumes, [write, [write[0], new Uint8Array()]]);
  expect(volumes.describeMissingFiles()).toEqual([]);
});

it("reports volumes that it cannot read because they are encrypted", () => {
  const volumes = open("second");
  const value = Buffer.from("k8s:enc:aesgcm:v1:key1:…");
  const contents = volumes.of(contentsOf([[`${ROOT}pvc-data`, value]]));
  expect([...contents.versions()].map(({ version }) => version.value)).toEqual([value]);
  const [sentence] = volumes.describeMissingFiles();
  expect(sentence).toContain("pvc-data");
  expect(sentence).toContain("may wait for their files");
});
