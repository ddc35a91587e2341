/** The decisions about a claim's backups, without restic. */
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Resource } from "@sagong/api";
import { parseBackupSettings } from "@sagong/api/extensions";
import { localVolume } from "@sagong/api/types";
import { silentLogger, VirtualClock } from "@sagong/base";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { ClaimBackups, type ClaimBackupsDependencies } from "./claim-backups.js";
import { ClaimRepository } from "./claim-repository.js";
import { VolumeBackups, type VolumeBackupsDependencies } from "./volume-backups.js";

const KEY = { namespace: "shop", name: "data" };
const USER = { claimName: "data", volumeName: "data", secretName: "keys", pod: { metadata: {} } };
const ENTRIES = { repository: "/backups", RESTIC_PASSWORD: "secret" };
const NEVER = new AbortController().signal;

let dataDir = "";
beforeEach(() => void (dataDir = mkdtempSync(join(tmpdir(), "sagong-claim-backups-"))));
afterEach(() => rmSync(dataDir, { recursive: true }));

/** The claim has the uid `own`, and names a volume that is bound to the claim with `boundUid`. */
function openBackups(boundUid: string) {
  const clock = new VirtualClock();
  const creationTimestamp = new Date(clock.wallMs()).toISOString();
  const data = Object.entries(ENTRIES).map(([key, text]) => [key, btoa(text)]);
  const objects: Readonly<Record<string, object>> = {
    PersistentVolumeClaim: {
      metadata: { ...KEY, uid: "own", creationTimestamp },
      spec: { volumeName: "pvc-1" },
    },
    PersistentVolume: localVolume({
      name: "pvc-1",
      path: join(dataDir, "volumes", "pvc-1"),
      nodeName: "a",
      claim: { metadata: { uid: boundUid } },
      reclaimPolicy: "Delete",
    }),
    Secret: { metadata: {}, data: Object.fromEntries(data) },
  };
  const get = ({ kind }: Resource) => Promise.resolve(objects[kind]);
  const repository = {
    address: "/backups",
    isOnDiskOf: () => false,
    createIfMissing: () => Promise.resolve(),
    save: vi.fn<ClaimRepository["save"]>().mockResolvedValue("4bba301e"),
    removeOldSnapshots: vi.fn<ClaimRepository["removeOldSnapshots"]>().mockResolvedValue(),
  };
  const dependencies = {
    nodeName: "a",
    dataDir,
    clock,
    signal: NEVER,
    client: { get, patch: get, update: get },
    events: { record: () => {} },
    openRepository: () => repository,
  };
  // These claims have no hooks, so the other dependencies are not used.
  const backups = new ClaimBackups(KEY, dependencies as unknown as ClaimBackupsDependencies);
  return { backups, repository, clock };
}

it("a claim that only names the volume of another claim gets no backup of it", async () => {
  const { backups, repository } = openBackups("other");
  await expect(backups.step(USER, { isForced: true })).rejects.toThrow("has no volume");
  expect(repository.save).not.toHaveBeenCalled();
});

it("a failed retention is retried without new backups, which would push out the old ones", async () => {
  const { backups, repository, clock } = openBackups("own");
  repository.removeOldSnapshots.mockRejectedValueOnce(new Error("cannot prune"));
  await backups.step(USER, { isForced: true });
  expect(backups.state).toMatchObject({ reason: "BackupFailed", detail: "cannot prune" });
  clock.advance(60_000);
  await backups.step(USER, { isForced: false });
  expect(backups.state).toMatchObject({ reason: "Saved", detail: "saved as 4bba301e in /backups" });
  expect(repository.save).toHaveBeenCalledTimes(1);
  expect(repository.removeOldSnapshots).toHaveBeenCalledTimes(2);
});

it("a snapshot with unreadable files is removed, so that no restore chooses it", async () => {
  // The script stands for restic, and for `unshare` before it.
  const script = `#!/bin/sh
case "$*" in
*" backup "*) echo "snapshot 4bba301e saved"; echo "error: read rows: input/output error" >&2; exit 3;;
*) echo "$*" > ../called;;
esac`;
  for (const name of ["restic", "unshare"]) {
    writeFileSync(join(dataDir, name), script);
    chmodSync(join(dataDir, name), 0o755);
  }
  const repository = new ClaimRepository({
    settings: parseBackupSettings({ ...ENTRIES, repository: dataDir }),
    namespace: KEY.namespace,
    claim: KEY.name,
    dataDir,
    nodeName: "a",
    allowedFolders: [dataDir],
    searchPath: dataDir,
    clock: new VirtualClock(),
    signal: NEVER,
  });
  await expect(repository.save("pvc-1", "own", false)).rejects.toThrow("input/output error");
  expect(readFileSync(join(dataDir, "called"), "utf8")).toMatch(/ forget 4bba301e$/m);
});

it("the folders are not swapped after the caller has left, because the pod may run again", async () => {
  for (const folder of ["pvc-1", ".backup-pvc-1/files"])
    mkdirSync(join(dataDir, "volumes", folder), { recursive: true });
  // A swap uses no other dependency.
  const dependencies = { clock: new VirtualClock(), logger: silentLogger } as unknown;
  const options = { dataDir, nodeName: "a", hostEnv: {} };
  const backups = new VolumeBackups(options, dependencies as VolumeBackupsDependencies);
  const request = { action: "commit", namespace: "shop", claim: "data", volume: "pvc-1" } as const;
  const gone = AbortSignal.abort(new Error("the client is gone"));
  await expect(backups.handle(request, gone)).rejects.toThrow("the client is gone");
  await expect(backups.handle(request, NEVER)).resolves.toMatchObject({
    previous: expect.stringContaining("pvc-1.before-restore-"),
  });
  await backups.close();
});
