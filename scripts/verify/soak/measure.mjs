// @ts-check
/** Memory, open files and disk space of a running `sagong start`, by component. Linux only. */
import { lstatSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

const KIB = 1024;
const MIB = 1024 * KIB;

/**
 * Measures the process, all processes below it, and the cluster's folder.
 * @param {number} pid @param {string} dataDir
 * @returns {Record<string, number>}
 */
export function measure(pid, dataDir) {
  /** @type {Record<string, number>} */
  const values = {};
  const components = [pid, ...childrenOf(pid)];
  for (const process of components) {
    const name = componentOf(process);
    const memory = read(`/proc/${process}/smaps_rollup`);
    // The process has exited since its parent listed it.
    if (name === undefined || memory === undefined) continue;
    // Proportional set size: a page that several processes share counts once in the sum.
    values[`${name} memory MiB`] = (Number(/^Pss:\s+(\d+) kB/m.exec(memory)?.[1]) * KIB) / MIB;
    values[`${name} open files`] = entries(`/proc/${process}/fd`).length;
  }
  values["all processes"] = descendantsOf(pid).length + 1;
  for (const folder of entries(dataDir)) {
    values[`${folder} on disk MiB`] = bytesIn(join(dataDir, folder)) / MIB;
  }
  return values;
}

/**
 * Returns the component's name from a process's command line, or the first name if several
 * components share the process. Returns undefined if the process is not a component.
 * @param {number} pid
 */
export function componentOf(pid) {
  const words = (read(`/proc/${pid}/cmdline`) ?? "").split("\0");
  const at = words.findIndex((word) => /\/(?:sagong\.mjs|program\.js)$/.test(word));
  if (at === -1) return undefined;
  const name = words.map((word) => /^--(?:node-)?name=(.*)/.exec(word)?.[1]).find(Boolean);
  return name ?? words[at + 1];
}

/** @param {number} pid @returns {number[]} */
export function childrenOf(pid) {
  const text = entries(`/proc/${pid}/task`).map((task) =>
    read(`/proc/${pid}/task/${task}/children`),
  );
  return text.join(" ").split(" ").filter(Boolean).map(Number);
}

/** @param {number} pid @returns {number[]} */
function descendantsOf(pid) {
  return childrenOf(pid).flatMap((child) => [child, ...descendantsOf(child)]);
}

/** @param {string} path @returns {number} 0 if the file was removed meanwhile */
export function bytesIn(path) {
  const stat = lstatSync(path, { throwIfNoEntry: false });
  if (!stat?.isDirectory()) return stat?.isFile() ? stat.blocks * 512 : 0;
  return entries(path).reduce((sum, name) => sum + bytesIn(join(path, name)), 0);
}

/**
 * Returns the names in a folder, or an empty list if the folder was removed meanwhile.
 * @param {string} folder
 */
export function entries(folder) {
  try {
    return readdirSync(folder);
  } catch (error) {
    return ignoreGone(error) ?? [];
  }
}

/** @param {string} path @returns {string | undefined} undefined if it was removed meanwhile */
export function read(path) {
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    return ignoreGone(error);
  }
}

/** @param {unknown} error @returns {undefined} */
export function ignoreGone(error) {
  const code = /** @type {NodeJS.ErrnoException} */ (error).code;
  if (code !== "ENOENT" && code !== "ESRCH") throw error;
}
