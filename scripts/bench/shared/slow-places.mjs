// @ts-check
/**
 * Machines with slow links and disks, for the members of a benchmark. The network is that of the
 * chaos runs. This code needs root, and runs only inside the namespaces of `runInNamespaces()`.
 */
import { execFileSync } from "node:child_process";
import { mkdirSync, rmSync } from "node:fs";
import { ChaosNetwork } from "../../../test/store/chaos/network.ts";
import { compileC } from "../../../test/store/chaos/surroundings/compile-c.ts";

/**
 * @typedef {object} Conditions
 * @property {number} [roundTripMs] between members; clients have half of it
 * @property {number} [megabits] per second, for each member and direction
 * @property {number} [syncMs] delay of each flush of a disk
 * @property {number} [readMs] delay of each read that misses the file cache
 */

/** The images are sparse. */
const DISK_SIZE = "32G";

/**
 * @param {Conditions} conditions
 * @param {{ members: number, folder: string }} options
 * @returns {{ places: import("./clusters.mjs").Place[], remove: () => void }}
 */
export function createSlowPlaces(conditions, { members, folder }) {
  const { roundTripMs = 0, megabits = Infinity, syncMs = 0, readMs = 0 } = conditions;
  const names = Array.from({ length: members }, (_, i) => `m${i + 1}`);
  mkdirSync(folder, { recursive: true });
  const cables = { roundTripMs, megabitsPerSecond: megabits, lossShare: 0, folder };
  const hasSlowLinks = roundTripMs > 0 || megabits < Infinity;
  const network = new ChaosNetwork(names, hasSlowLinks ? cables : undefined);
  const places = names.map((name) => ({
    host: network.address(name),
    folder: `${folder}/${name}`,
    launcher: network.launchPrefix(name),
  }));
  const disks = syncMs + readMs > 0 ? places.map((place) => place.folder) : [];
  for (const disk of disks) mountSlowDisk(disk, buildSlowDisk(folder), [readMs, syncMs]);
  const remove = () => {
    for (const disk of disks) run("umount", "--lazy", disk, `${disk}.image`);
    network.remove();
    rmSync(folder, { recursive: true, force: true });
  };
  return { places, remove };
}

/** @param {string} folder */
function buildSlowDisk(folder) {
  const flags = ["-Wno-unused-parameter", "-D_FILE_OFFSET_BITS=64", "-lfuse3"];
  return compileC("scripts/bench/shared/slow-disk.c", folder, flags);
}

/** @param {string} folder @param {string} program @param {readonly number[]} delaysMs */
function mountSlowDisk(folder, program, delaysMs) {
  const image = `${folder}.image`;
  mkdirSync(folder);
  run("mkfs.ext4", "-q", "-E", "assume_storage_prezeroed=1", image, DISK_SIZE);
  run("nice", "-n", "-20", program, image, ...delaysMs.map(String));
  // Direct I/O lets the device have several reads in flight.
  const device = run("losetup", "--find", "--show", "--direct-io=on", image).trim();
  try {
    run("mount", device, folder);
  } finally {
    // The kernel keeps a mounted device until it is unmounted.
    run("losetup", "--detach", device);
  }
}

/** @param {string} program @param {string[]} args */
function run(program, ...args) {
  return execFileSync(program, args, { encoding: "utf8", stdio: ["ignore", "pipe", "pipe"] });
}
