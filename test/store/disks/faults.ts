/**
 * The three faults, each with what must hold afterwards. Processes are paused while a fault
 * strikes, so that the reported phase is the one that it has met.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { bytesNeededToResume, randomBelow } from "@sagong/base";
import { MIB } from "./loop-disk.ts";
import { type Activity, BEGIN_PHASE, isMerging, type Scene } from "./phases.ts";
import { pick } from "../../support/pick.ts";
import type { Plan } from "./plan.ts";
import { isNoSpace } from "./writer.ts";

export interface Trial extends Scene {
  /** The current step, for the report of a failure. */
  step: string;
  /** The phase in which the fault has struck. */
  struck?: string;
}

export const RUN_FAULT: Readonly<Record<Plan["fault"], (trial: Trial) => Promise<void>>> = {
  "own writes": fillByOwnWrites,
  "foreign file": fillByForeignFile,
  "power cut": cutPower,
};

const AIM_POLL_MS = 4;
const AIM_LIMIT_MS = 60_000;
/** A fault waits for a random number of changes of the free space, which suits any machine's speed. */
const AIM_CHANGES_MAX = 8;
const TABLE_DID_NOT_FIT = /the member cannot continue .*\.ldb: No space left on device/;

async function fillByOwnWrites(trial: Trial): Promise<void> {
  const { store, disk, plan } = trial;
  const roomBytes = MIB * pick(plan.random, [12, 16, 24, 40]);
  await disk.occupy("ballast", bytesNeededToResume(disk.room) + roomBytes);
  await store.start();
  trial.step = "filling";
  await store.writeUntilFull(() => {
    trial.struck ??= isMerging(store.first) ? "during merge" : "during load";
  });
  const restartsFirst = pick(plan.random, [true, true, false]);
  await (restartsFirst ? restartOnFullDisk(trial) : store.verify());
  trial.step = "deleting";
  await store.deleteAll();
  if (!restartsFirst) await restartOnFullDisk(trial);
  trial.step = "compacting";
  await store.compact();
  await checkWritable(trial);
}

async function fillByForeignFile(trial: Trial): Promise<void> {
  const { store, disk, plan } = trial;
  const activity = await pauseInPhase(trial);
  trial.step = "filling";
  await disk.fill(plan.leftBytes);
  signalAll(trial, activity, "SIGCONT");
  if (activity.command) await activity.errors;
  else {
    await workOnFullDisk(trial, activity);
    await restartOnFullDisk(trial);
  }
  trial.step = "freeing the disk";
  disk.free();
  if (activity.command) {
    await activity.command.repeatIfFailed();
    await store.start();
  }
  await checkWritable(trial);
}

/** LevelDB repeats no failed write of a table. Its member may then stop once, as the guarantees say. */
async function workOnFullDisk(trial: Trial, activity: Activity): Promise<void> {
  const { store } = trial;
  try {
    for (const error of await activity.errors) if (!isNoSpace(error)) throw error;
    await store.writeUntilFull(() => {});
    store.requireRunning();
  } catch (error) {
    if (!store.members.some(({ output }) => TABLE_DID_NOT_FIT.test(output))) throw error;
    trial.struck += ", stopped once";
    trial.step = "starting after the stop";
    await store.end("SIGKILL");
    await store.start();
    await store.verify(store.members.slice(0, 2));
    await store.writeUntilFull(() => {});
  }
}

async function cutPower(trial: Trial): Promise<void> {
  const { store, disk } = trial;
  const activity = await pauseInPhase(trial);
  trial.step = "cutting the power";
  await disk.cutPower();
  signalAll(trial, activity, "SIGKILL");
  await store.end("SIGKILL");
  await activity.errors;
  await disk.unmount();
  await disk.mount();
  trial.step = "starting after the power cut";
  await activity.command?.repeatIfFailed();
  await store.start();
  await store.verify();
  await store.waitUntilWritable();
  // A repair from the peers or from the blocks would hide a missing sync.
  const repaired = store.members.find(({ output }) => /damaged|index cannot be used/.test(output));
  if (repaired) throw new Error(`${repaired.name} has found damage`);
}

async function pauseInPhase(trial: Trial): Promise<Activity> {
  const { plan, disk } = trial;
  const activity = await BEGIN_PHASE[plan.aim](trial);
  const endMs = performance.now() + AIM_LIMIT_MS;
  let changes = 1 + randomBelow(plan.random, AIM_CHANGES_MAX);
  let lastFreeBytes = 0;
  while (changes > 0 && performance.now() < endMs) {
    await sleep(AIM_POLL_MS);
    const progress = activity.progress();
    if (progress === "after") break;
    if (progress === "before") continue;
    const { freeBytes } = disk.room;
    if (freeBytes !== lastFreeBytes) changes--;
    lastFreeBytes = freeBytes;
  }
  signalAll(trial, activity, "SIGSTOP");
  // Lets the last output arrive.
  await sleep(AIM_POLL_MS);
  if (!activity.command) trial.store.requireRunning();
  trial.struck = `${activity.progress()} ${plan.aim}`;
  return activity;
}

function signalAll({ store }: Trial, { command }: Activity, name: NodeJS.Signals): void {
  for (const one of command ? [command] : store.members) one.signal(name);
}

async function restartOnFullDisk(trial: Trial): Promise<void> {
  const { store, plan } = trial;
  store.requireRunning();
  trial.step = "restarting on the full disk";
  await store.end(pick(plan.random, ["SIGTERM", "SIGKILL"]));
  await store.start();
  // The third member may have no room for its snapshot.
  await store.verify(store.members.slice(0, 2));
}

async function checkWritable({ store }: Trial): Promise<void> {
  await store.waitUntilWritable();
  await store.verify();
}
