import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { VirtualClock } from "@sagong/base";
import { advanceClock } from "@sagong/insight/fork";
import { afterEach, beforeEach, expect, it } from "vitest";
import { startBackups } from "./scheduled-backups.ts";

const HOUR_MS = 3_600_000;

let dir: string;
let clock: VirtualClock;
let said: string[];
let fault: string | undefined;
let attempts: number;
let end: () => Promise<void>;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "sagong-backups-"));
  clock = new VirtualClock();
  said = [];
  fault = undefined;
  attempts = 0;
});
afterEach(async () => {
  await end();
  rmSync(dir, { recursive: true });
});

function start(command?: string): void {
  const schedule = { command, everyMs: HOUR_MS, keep: 2 };
  end = startBackups(
    { machine: "a", dir: join(dir, "kept"), schedule, metricsFile: join(dir, "metrics.prom") },
    {
      clock,
      env: process.env,
      say: (sentence) => said.push(sentence),
      save: (path) => {
        attempts++;
        if (fault !== undefined) return Promise.reject(new Error(fault));
        writeFileSync(path, "a backup");
        return Promise.resolve();
      },
    },
  );
}
const listKeptBackups = (): string[] =>
  existsSync(join(dir, "kept")) ? readdirSync(join(dir, "kept")) : [];
const metrics = (): string => readFileSync(join(dir, "metrics.prom"), "utf8");
/** Waits for a condition in real time, because file writes do not follow the virtual clock. */
async function waitUntil(condition: () => void): Promise<void> {
  const check = async (): Promise<void> => {
    await advanceClock(clock, 0);
    condition();
  };
  await expect.poll(() => check().then(() => true), { timeout: 30_000 }).toBe(true);
}

it("startBackups() backs up immediately and at each interval, and keeps the newest", async () => {
  start();
  for (const hour of ["00", "01", "02"]) {
    if (hour !== "00") await advanceClock(clock, HOUR_MS);
    await waitUntil(() => expect(listKeptBackups()).toContain(`a-20260101T${hour}0000Z.tar`));
    const seconds = clock.wallMs() / 1_000;
    await waitUntil(() => expect(metrics()).toContain(`_last_timestamp_seconds ${seconds}\n`));
  }
  expect(listKeptBackups()).toEqual(["a-20260101T010000Z.tar", "a-20260101T020000Z.tar"]);
  expect(said).toEqual([]);
  await end();
  start(); // The next backup is due in an hour.
  await advanceClock(clock, HOUR_MS - 1);
  expect(attempts).toBe(3);
});

it("startBackups() reports failures in the log and the metrics, and retries five times", async () => {
  fault = "no space left on device";
  start();
  await waitUntil(() => expect(metrics()).toContain("\nsagong_backup_failures 1\n"));
  expect(said).toEqual(["The backup failed; next attempt in 5 min: no space left on device"]);
  for (let failures = 2; failures <= 6; failures++) {
    await advanceClock(clock, HOUR_MS / 12);
    await waitUntil(() => expect(metrics()).toContain(`\nsagong_backup_failures ${failures}\n`));
  }
  expect(said.at(-1)).toContain("next attempt in 60 min");
  fault = undefined;
  await advanceClock(clock, HOUR_MS);
  await waitUntil(() => expect(metrics()).toContain("\nsagong_backup_failures 0\n"));
  expect(said.at(-1)).toMatch(/^The backup works again: .*\/a-20260101T012500Z.tar$/);
});

it("startBackups() passes each backup to a command, and reports its stderr", async () => {
  start(
    `cat > ${dir}/copy && cat "$SAGONG_BACKUP" >> ${dir}/copy; echo no such bucket >&2; exit 3`,
  );
  await waitUntil(() => expect(said).toHaveLength(1));
  expect(readFileSync(join(dir, "copy"), "utf8")).toBe("a backupa backup");
  expect(said[0]).toMatch(/^The backup failed; .* --backup-command ended with 3: no such bucket$/);
});

it("startBackups() kills the command and its children when the machine stops", async () => {
  start(`cat | (sleep 60; cat) > ${dir}/copy`);
  await waitUntil(() => expect(existsSync(join(dir, "copy"))).toBe(true));
  await end();
  expect(readFileSync(join(dir, "copy"), "utf8")).toBe("");
  expect(said).toEqual([]);
});

it("startBackups() pushes out no backup while it retries a failed pipeline", async () => {
  start("false | cat");
  for (let failures = 1; failures <= 6; failures++) {
    await waitUntil(() => expect(metrics()).toContain(`\nsagong_backup_failures ${failures}\n`));
    await advanceClock(clock, HOUR_MS / 12);
  }
  expect(listKeptBackups()).toEqual(["a-20260101T000000Z.tar"]);
  await advanceClock(clock, HOUR_MS);
  await waitUntil(() => expect(listKeptBackups()).toHaveLength(2));
});
