/**
 * Leads a store into the phase at which a fault is aimed. Each phase is recognised from outside,
 * by the members' files and output.
 */
import { once } from "node:events";
import { appendFileSync, existsSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { randomBelow } from "@sagong/base";
import { removeTreeSync } from "@sagong/base/real";
import { SAGONG } from "../../support/sagong-program.ts";
import { spawnDaemon } from "../../support/spawn-daemon.ts";
import type { StoreProcess } from "../../support/store-process.ts";
import { findRelease } from "../../support/tools.ts";
import type { LoadedStore } from "./loaded-store.ts";
import { execute, type LoopDisk, MIB } from "./loop-disk.ts";
import { pick } from "../../support/pick.ts";
import type { Phase, Plan } from "./plan.ts";

export interface Scene {
  readonly plan: Plan;
  readonly store: LoadedStore;
  readonly disk: LoopDisk;
}

export interface Activity {
  readonly progress: () => "before" | "during" | "after";
  /** Resolves with the errors of the work when it has ended. */
  readonly errors: Promise<readonly unknown[]>;
  /** Set if the work is a command that runs while the members are down. */
  readonly command?: {
    readonly signal: (name: NodeJS.Signals) => void;
    readonly repeatIfFailed: () => Promise<void>;
  };
}

export const BEGIN_PHASE: Readonly<Record<Phase, (scene: Scene) => Promise<Activity>>> = {
  load: beginLoad,
  merge: beginMerge,
  snapshot: beginSnapshot,
  migration: beginMigration,
  restore: beginRestore,
};

const LOAD_BYTES_MAX = 40 * MIB;

/** Whether four runs that are due for a merge (`countRunsToMerge`) have a newer file beside them. */
export function isMerging(member: StoreProcess): boolean {
  const sizes = readdirSync(databaseOf(member))
    .filter((name) => name.endsWith(".keys"))
    .toSorted()
    .map((name) => statSync(join(databaseOf(member), name), { throwIfNoEntry: false })?.size ?? 0);
  return sizes
    .slice(0, -4)
    .some((size, i) => 2 * size <= sizes.slice(i + 1, i + 4).reduce((a, b) => a + b));
}

async function beginLoad(scene: Scene): Promise<Activity> {
  await startWithData(scene, 3 * MIB);
  return { progress: () => "during", errors: scene.store.tryToWrite(LOAD_BYTES_MAX) };
}

async function beginMerge(scene: Scene): Promise<Activity> {
  const { store } = scene;
  await startWithData(scene, 6 * MIB);
  let hasBegun = false;
  return {
    errors: store.tryToWrite(LOAD_BYTES_MAX),
    progress: () => {
      if (!isMerging(store.first)) return hasBegun ? "after" : "before";
      hasBegun = true;
      return "during";
    },
  };
}

async function beginSnapshot(scene: Scene): Promise<Activity> {
  const { store } = scene;
  const late = store.members.at(-1) ?? store.first;
  await startWithData(scene, MIB / 2);
  await late.end("SIGTERM");
  await store.write(2 * MIB);
  const database = databaseOf(late);
  const oldInode = statSync(database).ino;
  return {
    errors: late.start().then(
      () => store.tryToWrite(MIB / 4),
      (error: unknown) => [error],
    ),
    progress: () => {
      if (existsSync(`${database}.new`) || existsSync(`${database}.ready`)) return "during";
      return statSync(database).ino === oldInode ? "before" : "after";
    },
  };
}

async function beginMigration(scene: Scene): Promise<Activity> {
  const { store, plan } = scene;
  const member = store.first;
  const release = findRelease("ade8ad53");
  if (release === undefined) throw new Error("the release ade8ad53 is not installed");
  member.program = release;
  await startWithData(scene, 5 * MIB);
  await store.end(pick(plan.random, ["SIGTERM", "SIGKILL"]));
  member.program = SAGONG;
  const stoppedMs = statSync(databaseOf(member)).mtimeMs;
  // The first start rewrites LevelDB's tables, and then builds the index.
  const hasBegun = pick(plan.random, [
    () => statSync(databaseOf(member)).mtimeMs !== stoppedMs,
    () => member.output.includes("building the index"),
  ]);
  return {
    errors: member.start().then(
      () => [],
      (error: unknown) => [error],
    ),
    progress: () => {
      if (/index built|data directory opened/.test(member.output)) return "after";
      return hasBegun() ? "during" : "before";
    },
  };
}

async function beginRestore(scene: Scene): Promise<Activity> {
  const { store, disk } = scene;
  const { dataDir, flags } = store.first;
  const backup = `${disk.path}.db`;
  await startWithData(scene, 3 * MIB);
  await store.withClient(store.first, async (client) => {
    for await (const { blob } of client.snapshot()) appendFileSync(backup, blob);
  });
  await store.end("SIGKILL");
  removeTreeSync(dataDir);
  await execute("sync", "--file-system", disk.path);
  const names = ["name", "data-dir", "initial-cluster", "initial-advertise-peer-urls"];
  const settings = names.map((name) => `--${name}=${flags[name]}`);
  const args = [SAGONG, "kv", "snapshot", "restore", backup, ...settings];
  const child = spawnDaemon(process.execPath, args);
  return {
    errors: once(child, "close").then(() => []),
    progress: () => {
      if (child.exitCode !== null) return "after";
      return existsSync(`${dataDir}.restoring`) || existsSync(dataDir) ? "during" : "before";
    },
    command: {
      signal: (name) => void child.kill(name),
      // A data directory that exists must be complete, even if the command was interrupted.
      repeatIfFailed: async () => {
        if (child.exitCode !== 0 && !existsSync(dataDir)) await execute(process.execPath, ...args);
      },
    },
  };
}

async function startWithData({ store, plan }: Scene, bytesMax: number): Promise<void> {
  await store.start();
  await store.write(bytesMax / 2 + randomBelow(plan.random, bytesMax / 2));
  if (pick(plan.random, [true, false])) await store.compact();
}

function databaseOf(member: StoreProcess): string {
  return join(member.dataDir, "member", "store");
}
