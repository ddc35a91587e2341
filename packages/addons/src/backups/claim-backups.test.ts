/** The decisions about a claim's backups, without restic. */
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Resource } from "@sagong/api";
import { localVolume } from "@sagong/api/types";
import { silentLogger, VirtualClock } from "@sagong/base";
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { BACKUP, BACKUP_PAUSE, parseBackupSettings } from "../annotations/index.ts";
import { ClaimBackups, type ClaimBackupsDependencies } from "./claim-backups.ts";
import { ClaimRepository } from "./claim-repository.ts";
import { type ClaimUser, withOneMoment } from "./save-volume.ts";
import { VolumeBackups, type VolumeBackupsDependencies } from "./volume-backups.ts";

const KEY = { namespace: "shop", name: "data" };
const USER = {
  claimName: "data",
  volumeName: "data",
  secretName: "keys",
  pod: { metadata: { annotations: { [BACKUP_PAUSE]: "false" } } },
};
const ENTRIES = { repository: "/backups", RESTIC_PASSWORD: "secret" };
const DAY_MS = 86_400_000;
const NO_CLAIMS = { get: () => undefined, onChange: () => {} };
const NEVER = new AbortController().signal;

let dataDir = "";
beforeEach(() => void (dataDir = mkdtempSync(join(tmpdir(), "sagong-claim-backups-"))));
afterEach(() => rmSync(dataDir, { recursive: true }));

/** The claim has the uid `own`, and names a volume that is bound to the claim with `boundUid`. */
function openBackups(boundUid: string) {
  mkdirSync(join(dataDir, "volumes", "pvc-1"), { recursive: true });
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
    publishDraft: (id: string) => Promise.resolve(id),
    removeDrafts: () => Promise.resolve(),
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
    listWriters: () => [],
  };
  // These claims have no hooks, so the other dependencies are not used.
  const typed = dependencies as unknown as ClaimBackupsDependencies;
  const backups = new ClaimBackups(KEY, typed);
  const step = async (isForced: boolean, user: ClaimUser = USER): Promise<void> => {
    const [result] = await withOneMoment(
      [(joinMoment) => backups.step(user, { isForced, nowMs: clock.wallMs(), joinMoment })],
      typed,
    );
    if (result?.status === "rejected") throw result.reason;
  };
  return { backups, step, repository, clock };
}

it("a claim that only names the volume of another claim gets no backup of it", async () => {
  const { step, repository } = openBackups("other");
  await expect(step(true)).rejects.toThrow("has no volume");
  expect(repository.save).not.toHaveBeenCalled();
});

it.each([true, false])(
  "missing files get no backup and no retention, forced: %s",
  async (isForced) => {
    const { backups, step, repository, clock } = openBackups("own");
    rmSync(join(dataDir, "volumes", "pvc-1"), { recursive: true });
    clock.advance(DAY_MS);
    await step(isForced);
    expect(backups.state).toMatchObject({ reason: "FilesMissing" });
    expect(repository.save).not.toHaveBeenCalled();
    expect(repository.removeOldSnapshots).not.toHaveBeenCalled();
  },
);

it.each([0, DAY_MS])("a backup by hand after %i ms removes nothing", async (ageMs) => {
  const { step, repository, clock } = openBackups("own");
  clock.advance(ageMs);
  await step(true);
  await step(false);
  expect(repository.save.mock.calls).toMatchObject([["pvc-1", { isScheduled: false }]]);
  expect(repository.removeOldSnapshots).not.toHaveBeenCalled();
});

it.each([true, false])(
  "a retry keeps isScheduled: %s of the failed backup",
  async (isScheduled) => {
    const { backups, step, repository, clock } = openBackups("own");
    repository.save.mockRejectedValueOnce(new Error("cannot write"));
    clock.advance(isScheduled ? DAY_MS : 0);
    await step(!isScheduled);
    expect(backups.state?.savedAtMs).toBeUndefined();
    expect(repository.removeOldSnapshots).not.toHaveBeenCalled();
    clock.advance(60_000);
    await step(false);
    expect(repository.save.mock.calls[1]).toMatchObject(["pvc-1", { isScheduled }]);
    expect(repository.removeOldSnapshots).toHaveBeenCalledTimes(isScheduled ? 1 : 0);
  },
);

it("files that change without a pause give no backup, and no early retry", async () => {
  const { backups, step, repository, clock } = openBackups("own");
  repository.save.mockImplementation(async () => {
    const [file, later] = [join(dataDir, "volumes", "pvc-1", "rows"), Date.now() + 20];
    await vi.waitUntil(() => (writeFileSync(file, "1"), Date.now() > later));
    return "4bba301e";
  });
  await step(true, { claimName: "data", secretName: "keys" });
  expect(backups.state).toMatchObject({
    reason: "BackupFailed",
    detail: expect.stringContaining("cannot pause"),
  });
  expect(backups.nextAtMs).toBeGreaterThan(clock.wallMs() + 3_600_000);
});

it("a failed retention is retried without new backups, which would push out the old ones", async () => {
  const { backups, step, repository, clock } = openBackups("own");
  repository.removeOldSnapshots.mockRejectedValueOnce(new Error("cannot prune"));
  clock.advance(DAY_MS);
  await step(false);
  expect(backups.state).toMatchObject({ reason: "BackupFailed", detail: "cannot prune" });
  clock.advance(60_000);
  await step(false);
  expect(backups.state).toMatchObject({ reason: "Saved", detail: "saved as 4bba301e in /backups" });
  expect(repository.save).toHaveBeenCalledTimes(1);
  expect(repository.removeOldSnapshots).toHaveBeenCalledTimes(2);
});

/** The script stands for restic, and for `unshare` before it. */
function openWithScript(script: string, repository = dataDir): ClaimRepository {
  for (const name of ["restic", "unshare"]) {
    writeFileSync(join(dataDir, name), script);
    chmodSync(join(dataDir, name), 0o755);
  }
  return new ClaimRepository({
    settings: parseBackupSettings({ ...ENTRIES, repository }),
    namespace: KEY.namespace,
    claim: KEY.name,
    dataDir,
    nodeName: "a",
    allowedFolders: [repository],
    searchPath: dataDir,
    clock: new VirtualClock(),
    signal: NEVER,
  });
}

/** Retries without end, with the output of restic 0.18.1 against MinIO. */
function openRetrying(reason: string): ClaimRepository {
  return openWithScript(`#!/bin/sh
case "$*" in *" init"*) echo init > ../called; exit;; esac
for n in 1 2 3; do echo "Stat(<config/>) returned error, retrying after $n.095s: Stat: ${reason}" >&2; done
exec /bin/sleep 600`);
}

it("a missing bucket is created, although restic keeps retrying", async () => {
  await openRetrying("The specified bucket does not exist").createIfMissing();
  expect(readFileSync(join(dataDir, "called"), "utf8")).toBe("init\n");
});

it("the mount point of a missing disk gets no new repository, until the user asks for it", async () => {
  const disk = join(dataDir, "disk");
  mkdirSync(disk);
  const open = () =>
    openWithScript(
      `#!/bin/sh
case "$*" in *" init"*) exec /bin/mkdir ${disk}/shop;; esac
echo "unable to open config file: no such file" >&2; exit 1`,
      disk,
    );
  await open().createIfMissing();
  rmSync(join(disk, "shop"), { recursive: true });
  writeFileSync(join(disk, "NOT-MOUNTED"), "");
  expect(open).toThrow(`mount their disk, or start new backups there with mkdir ${disk}/`);
  mkdirSync(join(disk, "shop"));
  expect(open).not.toThrow();
});

it("restic 0.11 creates a repository, although it cannot choose the version", async () => {
  await openWithScript(`#!/bin/sh
case "$*" in
  *--repository-version*) echo "unknown flag: --repository-version" >&2; exit 1;;
  *" init") echo init > ../called;;
  *) echo "unable to open config file: no such file" >&2; exit 1;;
esac`).createIfMissing();
  expect(readFileSync(join(dataDir, "called"), "utf8")).toBe("init\n");
});

it("the reason of restic's retries is reported without waiting for the timeout", async () => {
  await expect(openRetrying("wrong signature").list()).rejects.toThrow(
    /data: Stat: wrong signature$/,
  );
});

it("hanging hooks of many claims do not delay another claim", async () => {
  const pods = Array.from({ length: 40 }, (_, at) => ({
    metadata: { namespace: "shop", annotations: { [BACKUP]: "keys" } },
    spec: {
      containers: [],
      volumes: [{ name: "v", persistentVolumeClaim: { claimName: `c${at}` } }],
    },
  }));
  const step = vi.spyOn(ClaimBackups.prototype, "step").mockReturnValue(new Promise(() => {}));
  onTestFinished(() => step.mockRestore());
  const dependencies: unknown = {
    clock: new VirtualClock(),
    claims: NO_CLAIMS,
    assignedPods: () => pods,
  };
  const options = { dataDir, nodeName: "a", hostEnv: {} };
  const backups = new VolumeBackups(options, dependencies as VolumeBackupsDependencies); // Only the queue runs.
  for (const pod of pods) backups.onPodChange(pod);
  await vi.waitFor(() => expect(step).toHaveBeenCalledTimes(pods.length));
});

it("a snapshot with unreadable files is removed, so that no restore chooses it", async () => {
  const script = `#!/bin/sh
case "$*" in
*" backup "*) echo "snapshot 4bba301e saved"; echo "error: read rows: input/output error" >&2; exit 3;;
*) echo "$*" > ../called;;
esac`;
  const repository = openWithScript(script);
  await expect(
    repository.save("pvc-1", { claimUid: "own", folderId: "1", hasDump: false, isScheduled: true }),
  ).rejects.toThrow("input/output error");
  expect(readFileSync(join(dataDir, "called"), "utf8")).toMatch(/ forget 4bba301e$/m);
});

it("the folders are not swapped after the caller has left, because the pod may run again", async () => {
  for (const folder of ["pvc-1", ".backup-pvc-1/files"])
    mkdirSync(join(dataDir, "volumes", folder), { recursive: true });
  // A swap uses no other dependency.
  const dependencies = {
    clock: new VirtualClock(),
    logger: silentLogger,
    claims: NO_CLAIMS,
  } as unknown;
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
