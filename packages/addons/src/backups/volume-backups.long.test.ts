/** Backups with the real restic, in a folder. */
import { spawnSync } from "node:child_process";
import {
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { basename, dirname, join } from "node:path";
import {
  NODES,
  PERSISTENT_VOLUME_CLAIMS as CLAIMS,
  PODS,
  SECRETS,
  STORAGE_CLASSES,
} from "@sagong/api";
import { DATA_FOLDERS } from "@sagong/api/extensions";
import type { Pod } from "@sagong/api/gen/core-v1";
import { LOCAL_PROVISIONER } from "@sagong/api/types";
import { realClock } from "@sagong/base/real";
import { type AgentCluster, eventually, openAgentCluster } from "@sagong/fixtures/agent-cluster";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import {
  BACKUP,
  BACKUP_DUMP,
  BACKUP_PAUSE,
  BACKUP_RESTORE,
  withBackupConditions,
  backupStateOf,
  parseBackupSettings,
} from "../annotations/index.ts";
import { ClaimRepository } from "./claim-repository.ts";
import { commitRestore, stageRestore } from "./restore-volume.ts";

const canRun = process.getuid?.() === 0 && spawnSync("restic", ["version"]).status === 0;
if (!canRun && process.env["CI"] === "true") throw new Error("needs restic and root");
const title = `backups of a volume${canRun ? "" : " (skipped: needs restic and root)"}`;
const KEY = { namespace: "default", name: "data" };
const MERGE = { type: "merge" } as const;

let cluster: AgentCluster;
let backups = "";
let folder = "";

describe.skipIf(!canRun)(title, { timeout: 90_000 }, () => {
  beforeAll(async () => {
    cluster = await openAgentCluster({ podCidr: "127.163.0.0/16" });
    const { client, dataDir } = cluster;
    backups = join(dataDir, "repository");
    mkdirSync(backups);
    await client.create(STORAGE_CLASSES, {
      metadata: { name: "local" },
      provisioner: LOCAL_PROVISIONER,
    });
    const resources = { requests: { storage: "1Gi" } };
    const spec = { storageClassName: "local", accessModes: ["ReadWriteOnce"], resources };
    const claim = await client.create(CLAIMS, { metadata: KEY, spec });
    folder = join(dataDir, "volumes", `pvc-${claim.metadata.uid}`);
    const stringData = { repository: backups, RESTIC_PASSWORD: "right" };
    await client.create(SECRETS, { metadata: KEY, stringData });
    await startPod();
  }, 30_000);
  afterAll(() => cluster.close());

  it("fail in a folder that no administrator has allowed", async () => {
    await waitForState("BackupFailed", "is not allowed for backups");
    expect(readdirSync(backups)).toEqual([]);
  });

  it("are made by a new agent after a failure, with the dump", async () => {
    writeFileSync(join(folder, "rows"), "1 2 3");
    symlinkSync("/etc/passwd", join(folder, "link"));
    chownSync(join(folder, "rows"), 999, 998);
    chmodSync(folder, 0o2750);
    const metadata = { annotations: { [DATA_FOLDERS]: backups } };
    await cluster.client.patch(NODES, { name: "node-1" }, { metadata }, MERGE);
    chownSync(folder, 999, 998);
    await cluster.restart();
    await waitForState("Saved", "on the same disk as the volume");
    expect(readdirSync(dirname(folder))).toHaveLength(1);
  });

  it("have the format that restic before 0.14 reads", () => {
    const env = { ...process.env, RESTIC_PASSWORD: "right" };
    const args = ["--no-cache", "--no-lock", "-r", openRepository("right").address];
    const { stdout } = spawnSync("restic", [...args, "cat", "config"], { env, encoding: "utf8" });
    expect(stdout).toContain('"version": 1');
  });

  it("come back with owners, modes and links, and keep the previous data", async () => {
    writeFileSync(join(folder, "rows"), "later");
    await stage("files");
    expect(readFileSync(join(folder, "rows"), "utf8")).toBe("later");
    const { previous = "" } = await commitRestore(folder, 0);
    expect(readFileSync(join(previous, "rows"), "utf8")).toBe("later");
    expect(readFileSync(join(folder, "rows"), "utf8")).toBe("1 2 3");
    expect(statSync(folder)).toMatchObject({ uid: 999, gid: 998, mode: 0o42750 });
    expect(statSync(join(folder, "rows"))).toMatchObject({ uid: 999, gid: 998 });
    expect(readlinkSync(join(folder, "link"))).toBe("/etc/passwd");
    await expect(commitRestore(folder, 0)).rejects.toThrow("no restored data waits");
  });

  it("come back as a dump, which the pod loads before it is ready", async () => {
    await stage("dump");
    await cluster.remove("db", 0);
    await cluster.waitUntilGone("db");
    await commitRestore(folder, 1_000);
    await startPod();
    await waitForState("LoadFailed", "exit code 1: still starting");
    await cluster.until("db", (pod) =>
      expect(readyOf(pod)).toMatchObject({ reason: "LoadingDump" }),
    );
    await cluster.restart(async () => writeFileSync(join(folder, "started"), ""));
    await cluster.until("db", (pod) => expect(readyOf(pod)).toMatchObject({ status: "True" }));
    expect(readFileSync(join(folder, "loaded"), "utf8")).toBe("the dump\n");
    expect(existsSync(join(folder, "rows"))).toBe(false);
  });

  it("work with a mount that ignores nosymfollow, as util-linux before 2.38 does", async () => {
    const script = '#!/bin/sh\nexec /bin/mount "$1" "$2" "${3%,nosymfollow}" "$4" "$5"';
    writeFileSync(join(cluster.dataDir, "mount"), script, { mode: 0o755 });
    const repository = openRepository("right", `${cluster.dataDir}:${process.env["PATH"]}`);
    const snapshot = { claimUid: "uid", folderId: "1", hasDump: false, isScheduled: true };
    expect(await repository.save(basename(folder), snapshot)).toMatch(/^\w{8}$/);
  });

  it("by hand or of another folder outlast the retention, and push out no scheduled one", async () => {
    const repository = openRepository("right");
    const claimUid = "mixed";
    const ids: string[] = [];
    const save = async (folderId: string, isScheduled: boolean) =>
      ids.push(
        await repository.save(basename(folder), {
          claimUid,
          folderId,
          hasDump: false,
          isScheduled,
        }),
      );
    await save("lost", true);
    for (const isScheduled of [false, true, true, false]) await save("present", isScheduled);
    await repository.removeOldSnapshots("present");
    const kept = (await repository.list()).filter((one) => one.claimUid === claimUid);
    expect(kept.map(({ id }) => id)).toEqual(ids.toSpliced(2, 1));
  });

  it("of one pod are from one moment beside a writer without hooks, which then continues", async () => {
    const { spec } = await cluster.client.get(CLAIMS, KEY);
    const conditions = withBackupConditions({ reason: "BackupFailed", detail: "a retry is due" });
    const names = ["busy", "other"];
    const folders: string[] = [];
    for (const name of names) {
      const key = { ...KEY, name };
      const claim = await cluster.client.create(CLAIMS, {
        metadata: key,
        spec: { ...spec, volumeName: undefined },
      });
      folders.push(join(dirname(folder), `pvc-${claim.metadata.uid}`));
      await cluster.client.patch(
        CLAIMS,
        key,
        { status: { conditions } },
        { ...MERGE, subresource: "status" },
      );
    }
    // At any moment, `a` is at most one step ahead of both files `z`. restic reads `m` between them.
    const script = `head -c 50000000 /dev/urandom >busy/m
      while :; do echo >>busy/a; echo >>busy/z; echo >>other/z; sleep 0.01; done`;
    const volumeMounts = names.map((name) => ({ name, mountPath: `/${name}` }));
    await cluster.run(
      "busy",
      [{ name: "main", image: "none", command: ["sh", "-c", script], volumeMounts }],
      { volumes: names.map((name) => ({ name, persistentVolumeClaim: { claimName: name } })) },
    );
    const sizeOf = (...path: readonly string[]): number => statSync(join(...path)).size;
    const [busy = ""] = folders;
    await eventually(() => expect(sizeOf(busy, "z")).toBeGreaterThan(0));
    const metadata = { annotations: { [BACKUP]: KEY.name, [BACKUP_PAUSE]: "1m" } };
    await cluster.client.patch(PODS, { ...KEY, name: "busy" }, { metadata }, MERGE);
    const restored: string[] = [];
    for (const [at, name] of names.entries()) {
      await expect
        .poll(async () => backupStateOf(await cluster.client.get(CLAIMS, { ...KEY, name })), {
          timeout: 80_000,
        })
        .toMatchObject({ reason: "Saved" });
      const repository = openRepository("right", undefined, name);
      const snapshots = await repository.list();
      expect(snapshots).toHaveLength(1);
      const choice = {
        folder: folders[at] ?? "",
        snapshot: snapshots[0]?.id ?? "",
        part: "files",
      } as const;
      restored.push(join((await stageRestore(repository, choice)).path, "files"));
    }
    const size = sizeOf(busy, "z");
    await eventually(() => expect(sizeOf(busy, "z")).toBeGreaterThan(size));
    for (const path of restored)
      expect([0, 1]).toContain(sizeOf(restored[0] ?? "", "a") - sizeOf(path, "z"));
  });

  it("accept a new password beside the old one, only from someone who knows that", async () => {
    await expect(openRepository("new").addKey(["wrong"])).rejects.toThrow("wrong password");
    await openRepository("new").addKey(["wrong", "right"]);
    expect(await openRepository("new").list()).toEqual(await openRepository("right").list());
  });

  it("name a wrong password and a missing restic", async () => {
    await expect(openRepository("wrong").createIfMissing()).rejects.toThrow("wrong password");
    await expect(openRepository("right", backups).list()).rejects.toThrow(
      "restic is not installed",
    );
  });
});

async function startPod(): Promise<void> {
  const annotations = {
    [BACKUP]: KEY.name,
    [BACKUP_DUMP]: "echo the dump",
    [BACKUP_RESTORE]:
      "[ -f data/started ] || { echo still starting >&2; exit 1; }; cat > data/loaded",
  };
  const volumeMounts = [{ name: "data", mountPath: "/data" }];
  await cluster.client.create(PODS, {
    metadata: { ...KEY, name: "db", annotations },
    spec: {
      nodeName: "node-1",
      containers: [{ name: "db", image: "none", command: ["sleep", "600"], volumeMounts }],
      volumes: [{ name: "data", persistentVolumeClaim: { claimName: KEY.name } }],
    },
  });
}

function waitForState(reason: string, detail: string): Promise<void> {
  return eventually(async () => {
    const state = backupStateOf(await cluster.client.get(CLAIMS, KEY));
    expect(state).toMatchObject({ reason, detail: expect.stringContaining(detail) });
  });
}

function readyOf({ status }: Pod): object | undefined {
  return status?.conditions?.find(({ type }) => type === "Ready");
}

async function stage(part: "files" | "dump"): Promise<void> {
  const { detail = "" } = backupStateOf(await cluster.client.get(CLAIMS, KEY)) ?? {};
  const snapshot = /saved as (\w+)/.exec(detail)?.[1] ?? "";
  await stageRestore(openRepository("right"), { folder, snapshot, part });
}

function openRepository(
  password: string,
  searchPath = process.env["PATH"],
  claim = KEY.name,
): ClaimRepository {
  return new ClaimRepository({
    settings: parseBackupSettings({ repository: backups, RESTIC_PASSWORD: password, keep: "1" }),
    namespace: KEY.namespace,
    claim,
    dataDir: cluster.dataDir,
    nodeName: "node-1",
    allowedFolders: [backups],
    searchPath,
    clock: realClock(),
    signal: new AbortController().signal,
  });
}
