import { expect, it } from "vitest";
import { parseBackupHook, savedClaimsOf } from "./backup-annotations.ts";
import { withBackupConditions, backupStateOf } from "./backup-condition.ts";
import { parseBackupSettings } from "./backup-settings.ts";

const FOLDER = { repository: "/mnt/backups/", RESTIC_PASSWORD: "hunter2" };
const SSH = { RESTIC_PASSWORD: "hunter2", SSH_PRIVATE_KEY: "key", SSH_KNOWN_HOSTS: "hosts" };

it("parseBackupSettings() has a daily schedule and a retention by default", () => {
  const { repository, times, keepFlags } = parseBackupSettings(FOLDER);
  expect(repository).toEqual({ kind: "folder", text: "/mnt/backups" });
  expect(times.nextMs(0)).toBe(3 * 3_600_000);
  expect(keepFlags).toContain("--keep-daily=7");
  expect(parseBackupSettings({ ...FOLDER, keep: "5" }).keepFlags).toEqual(["--keep-last=5"]);
});

it.each([
  ["sftp:me@box.example:backups", { user: "me", host: "box.example", port: 22, path: "backups" }],
  ["sftp://me@[fd00::1]:23//srv", { user: "me", host: "fd00::1", port: 23, path: "/srv" }],
])("parseBackupSettings() reads %s", (repository, expected) => {
  expect(parseBackupSettings({ ...SSH, repository }).repository).toMatchObject(expected);
});

it.each([
  "",
  "backups",
  "local:/etc",
  "/mnt/backups/../../etc",
  "rclone:remote:path",
  "rest:https://me:hunter2@box.example/",
  "s3:https://me:hunter2@box.example/bucket",
  "sftp:box.example:/no-user",
  "sftp:me@-oProxyCommand=id:/x",
  "sftp:-oProxyCommand=id@box:/x",
  "sftp:me@box -v:/x",
])("parseBackupSettings() refuses the repository %j without showing a password", (repository) => {
  const parse = () => parseBackupSettings({ ...SSH, repository });
  expect(parse).toThrow(/^repository is .*, expected \/FOLDER/);
  expect(parse).not.toThrow("hunter2");
});

it.each([
  [{ RESTIC_PASSWORD_COMMAND: "id" }, "RESTIC_PASSWORD_COMMAND is not allowed"],
  [{ LD_PRELOAD: "/x.so" }, "LD_PRELOAD is not allowed"],
  [{ RESTIC_PASSWORD: "" }, "RESTIC_PASSWORD is missing"],
  [{ repository: "s3:box.example/bucket" }, "AWS_ACCESS_KEY_ID is missing"],
  [{ schedule: "nightly" }, 'schedule is "nightly", expected a cron schedule'],
  [{ schedule: "0 0 30 2 *" }, "it never happens"],
  [{ keep: "0" }, 'keep is "0", expected a number above 0'],
  [{ keep: "tag=x" }, 'keep is "tag=x"'],
])("parseBackupSettings() refuses %j", (entries, message) => {
  expect(() => parseBackupSettings({ ...FOLDER, ...entries })).toThrow(message);
});

it("parseBackupHook() reads a list of words or a line for the shell", () => {
  expect(parseBackupHook('["pg_dump", "shop"]')).toEqual(["pg_dump", "shop"]);
  expect(parseBackupHook("[ -f x ] && cat x")).toEqual(["sh", "-c", "[ -f x ] && cat x"]);
  expect(() => parseBackupHook('["pg_dump", 1]')).toThrow(
    "expected a shell command or a JSON list",
  );
});

it("savedClaimsOf() gives the hooks to the first mounted claim", () => {
  const annotations = { "sagong.dev/backup": "keys", "sagong.dev/backup-dump": "dump" };
  const volumes = ["logs", "data"].map((name) => ({
    name,
    persistentVolumeClaim: { claimName: name },
  }));
  const volumeMounts = ["config", "data", "logs"].map((name) => ({ name, mountPath: `/${name}` }));
  const spec = { volumes, containers: [{ name: "db", volumeMounts }] };
  expect(savedClaimsOf({ metadata: { annotations }, spec })).toEqual([
    { claimName: "logs", volumeName: "logs", secretName: "keys" },
    { claimName: "data", volumeName: "data", secretName: "keys", dump: "dump" },
  ]);
  expect(savedClaimsOf({ metadata: {}, spec })).toEqual([]);
});

it("backupStateOf() reads what withBackupConditions() writes", () => {
  const state = {
    reason: "BackupFailed",
    detail: "a; b",
    savedAtMs: 1_000,
    dueAtMs: 9_000,
  } as const;
  const status = { conditions: withBackupConditions(state) };
  expect(backupStateOf({ metadata: {}, status })).toEqual(state);
  const later = withBackupConditions({ reason: "Scheduled", detail: "" }, status.conditions);
  expect(later).toMatchObject([{ reason: "Scheduled" }]);
});
