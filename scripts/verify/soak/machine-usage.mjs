// @ts-check
/** The processes of a machine, and the resources that it uses. */
import assert from "node:assert/strict";
import { bytesIn, entries, read } from "./measure.mjs";

/** @typedef {import("./cluster.mjs").Cluster} Cluster */

/** A process with several components has the name of the first one. */
const COMPONENT = /\.m?js\0(init|join|store|apiserver|controller-manager|dns|node)\0/;
/** Twice the time that the store needs to notice a lost peer. */
const PEER_SILENCE_MS_MAX = 180_000;
/** Commands that print one line per item. */
const LISTS = {
  "firewall rules": "nft list ruleset | tr , '\\n'", // Each element of a set counts, too.
  "network interfaces": "ip -o link",
  routes: "ip route show table all",
  "control groups": "find /sys/fs/cgroup -ignore_readdir_race -type d -printf '%f\\n' | sort -u",
};

/** Returns the oldest process of each component. @param {Cluster} cluster @param {string} name */
export function findComponents(cluster, name) {
  const newestFirst = listProcesses(cluster, name).toSorted((a, b) => b.startTick - a.startTick);
  return new Map(newestFirst.flatMap((one) => (one.component ? [[one.component, one]] : [])));
}

/** @param {Cluster} cluster @param {string} name @param {string} component */
export async function signalComponent(cluster, name, component, signal = "KILL") {
  const found = findComponents(cluster, name).get(component);
  assert(found, `${name} runs no ${component}`);
  await cluster.node(name).machine.runOrThrow(`kill -${signal} ${found.pid}`);
}

/**
 * Returns a function that names the components whose process has ended since this call.
 * @param {Cluster} cluster @param {readonly string[]} names
 */
export function trackExits(cluster, names) {
  const before = names.flatMap((name) =>
    [...findComponents(cluster, name)].map(([component, { pid }]) => ({ name, component, pid })),
  );
  return () =>
    before
      .filter(
        ({ name, component, pid }) => findComponents(cluster, name).get(component)?.pid !== pid,
      )
      .map(({ name, component }) => `${component} of ${name}`);
}

/** @param {Cluster} cluster @param {string} name @returns {Promise<Record<string, number>>} */
export async function measureMachine(cluster, name) {
  const all = listProcesses(cluster, name);
  /** @type {Record<string, number>} */
  const values = {
    processes: all.length,
    "all memory MiB": all.reduce((sum, { folder }) => sum + readMemoryMiB(folder), 0),
  };
  for (const [component, { folder }] of findComponents(cluster, name)) {
    values[`${component} memory MiB`] = readMemoryMiB(folder);
    values[`${component} open files`] = entries(`${folder}/fd`).length;
    values[`${component} threads`] = entries(`${folder}/task`).length;
    if (component === "node") values["mounts"] = read(`${folder}/mounts`)?.split("\n").length ?? 0;
  }
  for (const entry of entries(cluster.dataDir(name))) {
    const path = `${cluster.dataDir(name)}/${entry}`;
    values[`${entry} on disk MiB`] = bytesIn(path) / 2 ** 20;
  }
  for (const [what, line] of Object.entries(LISTS))
    values[what] = (await cluster.node(name).machine.runOrThrow(line)).split("\n").length;
  return Object.fromEntries(Object.entries(values).map(([what, n]) => [`${name}: ${what}`, n]));
}

/** Counts the connections that lost peers have left in the store. @param {Cluster} cluster @param {string} name */
export async function countDeadPeerConnections(cluster, name) {
  const list = await cluster
    .node(name)
    .machine.runOrThrow("ss -tni state established sport = :2380");
  return [...list.matchAll(/lastrcv:(\d+)/g)].filter(([, ms]) => Number(ms) > PEER_SILENCE_MS_MAX)
    .length;
}

/** Growth that is always allowed. @param {string} resource */
export function headroomOf(resource) {
  // The store frees its space in files of this size.
  if (/store\S* on disk/.test(resource)) return 64;
  return resource.endsWith("memory MiB") ? 16 : 8;
}

/** @param {Cluster} cluster @param {string} name */
function listProcesses(cluster, name) {
  const proc = `/proc/${cluster.node(name).machine.pid}/root/proc`;
  const pids = entries(proc).filter((entry) => /^\d+$/.test(entry));
  return pids.flatMap((pid) => {
    const folder = `${proc}/${pid}`;
    const component = COMPONENT.exec(read(`${folder}/cmdline`) ?? "")?.[1];
    const startTick = read(`${folder}/stat`)?.split(") ").at(-1)?.split(" ")[19];
    return startTick ? [{ pid, folder, component, startTick: Number(startTick) }] : [];
  });
}

/** Omits mapped files, whose share depends on the computer's other work. @param {string} folder */
function readMemoryMiB(folder) {
  const sizes = (read(`${folder}/status`) ?? "").matchAll(/^(?:RssAnon|VmSwap):\s+(\d+)/gm);
  return [...sizes].reduce((sum, [, kib]) => sum + Number(kib) / 1024, 0);
}
