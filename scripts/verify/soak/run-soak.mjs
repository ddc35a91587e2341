// @ts-check
/**
 * The steps of `verify soak`. Each round has a fault, a recovery, a leap of the clock and a calm
 * period with samples. The leaps cause renewals, and let the history of one day level off.
 */
import { setTimeout as delay } from "node:timers/promises";
import { realClock } from "@sagong/base/real";
import { connectWithKubeconfig } from "@sagong/client";
import { ActionLoops } from "./action-loops.mjs";
import { checkBounds } from "./bounds.mjs";
import { BACKUP_FLAGS, startChurn } from "./churn.mjs";
import { Cluster, CONTROL_PLANE, waitUntil } from "./cluster.mjs";
import { chooseFaults } from "./faults.mjs";
import { Ledger } from "./ledger.mjs";
import {
  countDeadPeerConnections,
  headroomOf,
  measureMachine,
  trackExits,
} from "./machine-usage.mjs";
import { Renewals } from "./renewals.mjs";
import { proveHealth, startWorkloads, touchHolders } from "./workloads.mjs";

const LEAP_DAYS = 60;
const SAMPLES_PER_ROUND = 4;
const WRITE_EVERY_MS = 500;
/** Caches and heaps still fill during a shorter run. */
const JUDGED_MINUTES_MIN = 60;
/** An event lives for an hour, and a little longer for each new leader of the store. */
const EVENT_MINUTES_MAX = 80;

/**
 * @param {string} site @param {{ minutes: number, calm: number, seed: number }} flags
 * @param {import("./inside.mjs").Report} report
 */
export async function runSoak(site, { minutes, calm, seed }, report) {
  const cluster = await Cluster.start(site, BACKUP_FLAGS);
  await startWorkloads(cluster);
  const renewals = new Renewals(cluster);
  await renewals.check();
  const loops = new ActionLoops();
  const ledger = new Ledger(report.fail);
  const checkLedger = await startLedger(cluster, ledger, loops);
  await startChurn(cluster, loops);
  const firstEvents = await listEventVersions(cluster);
  const startedMs = performance.now();
  const readMinute = () => (performance.now() - startedMs) / 60_000;
  const samples = [];
  const faults = [];
  for (const { fault, inject, machine } of chooseFaults(seed)) {
    const minute = readMinute();
    if (minute >= minutes) break;
    console.log(`minute ${minute.toFixed(1)}, day ${cluster.clock.days}: ${fault} (${machine})`);
    const findOtherExits = trackExits(
      cluster,
      CONTROL_PLANE.filter((name) => name !== machine),
    );
    await loops.disturb(async () => {
      await inject(cluster, machine);
      await proveHealth(cluster);
      await checkLedger();
    });
    faults.push({ minute, fault, machine, seconds: Math.round((readMinute() - minute) * 60) });
    const findOwnExits = trackExits(cluster, [machine]);
    await loops.disturb(() => renewals.leap(LEAP_DAYS));
    await touchHolders(cluster);
    await renewals.check();
    for (let n = 0; n < SAMPLES_PER_ROUND; n++) {
      await delay((calm * 1_000) / SAMPLES_PER_ROUND);
      const usage = await Promise.all(CONTROL_PLANE.map((name) => measureMachine(cluster, name)));
      samples.push({ minute: readMinute(), values: Object.assign({}, ...usage) });
    }
    for (const component of [...findOtherExits(), ...findOwnExits()])
      report.fail(`${component} has exited by itself after minute ${minute.toFixed(1)}`);
    if (readMinute() >= EVENT_MINUTES_MAX) await checkExpiry(cluster, firstEvents, report);
    const work = { actions: loops.figures, ledger: ledger.figures };
    report.save({ minutes, seed, faults, ...work, ...renewals.figures, samples });
  }
  await checkLedger();
  for (const problem of loops.findProblems()) report.fail(problem);
  const dead = await countDeadPeerConnections(cluster, "a");
  if (dead > 0) report.fail(`the store of a keeps ${dead} dead connections of its peers`);
  console.table(loops.figures);
  judgeLevels(samples, minutes, report);
}

/**
 * @param {Cluster} cluster @param {readonly unknown[]} versions
 * @param {import("./inside.mjs").Report} report
 */
async function checkExpiry(cluster, versions, report) {
  const kept = (await listEventVersions(cluster)).filter((version) => versions.includes(version));
  const text = `${kept.length} of the first ${versions.length} events have not expired`;
  if (kept.length > 0) report.fail(text);
  else console.log(text);
}

/** @param {Cluster} cluster */
async function listEventVersions(cluster) {
  return (await cluster.client().events.list()).map(({ metadata }) => metadata.resourceVersion);
}

/**
 * Returns a function that waits until each server has all acknowledged writes.
 * @param {Cluster} cluster @param {Ledger} ledger @param {ActionLoops} loops
 */
async function startLedger(cluster, ledger, loops) {
  const servers = CONTROL_PLANE.map((name) => ({
    name,
    client: connectWithKubeconfig(cluster.kubeconfig(name), { clock: realClock() }).client,
  }));
  for (const { name, client } of servers) await ledger.createCounters(name, client);
  for (const { name, client } of servers) {
    loops.start(`write at ${name}`, WRITE_EVERY_MS, (round) => ledger.write(name, client, round));
    loops.start(`watch at ${name}`, WRITE_EVERY_MS, () => ledger.watch(name, client));
  }
  return async () => {
    const check = ledger.checkpoint();
    for (const { name, client } of servers)
      await waitUntil(`${name} has all writes`, () => check(name, client));
  };
}

/**
 * @param {readonly import("./bounds.mjs").Sample[]} samples @param {number} minutes
 * @param {import("./inside.mjs").Report} report
 */
function judgeLevels(samples, minutes, report) {
  const levels = checkBounds(samples, { learnMinutes: minutes / 2, room: headroomOf });
  report.save({ levels });
  if (minutes < JUDGED_MINUTES_MIN) return console.log("The run was too short to judge growth.");
  if (levels.length === 0) report.fail("too few samples to judge growth: lower --calm");
  for (const { name, end, bound, hasGrown } of levels)
    if (hasGrown) report.fail(`${name} is ${end.toFixed(1)}, expected at most ${bound.toFixed(1)}`);
}
