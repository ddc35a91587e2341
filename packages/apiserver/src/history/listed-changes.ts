/**
 * Decides which writes are in the list of recent changes: those of people and programs, but not
 * what the cluster derives from them. Pure.
 */
import type { KeyRange } from "./follow-changes.ts";
import { LEFT_OUT } from "./history-keys.ts";

/**
 * Folders that the cluster writes all the time. They are only searched where an author note says
 * that somebody else wrote to them, so the number of pods does not matter.
 */
export const BUSY_FOLDERS: ReadonlySet<string> = new Set([
  "controllerrevisions",
  "endpointslices",
  "minions",
  "pods",
  "replicasets",
  "services/endpoints",
]);

/** Folders that are never listed. */
const UNLISTED_FOLDERS: readonly string[] = [...LEFT_OUT, "events", "ipaddresses"];

const NOT_QUIET = [...BUSY_FOLDERS, ...UNLISTED_FOLDERS].map(rangeOfFolder);

export function isListedFolder(folder: string): boolean {
  return !UNLISTED_FOLDERS.includes(folder);
}

/** Whether the key is in a folder that is always searched. */
export function isQuietKey(key: string): boolean {
  return !NOT_QUIET.some(({ from }) => key.startsWith(from));
}

/** The ranges that contain all quiet keys. */
export function quietRanges(): readonly KeyRange[] {
  const others = NOT_QUIET.toSorted((a, b) => (a.from < b.from ? -1 : 1));
  const starts = ["/", ...others.map(({ until }) => until)];
  return starts.map((from, at) => ({ from, until: others[at]?.from ?? "0" }));
}

export function rangeOfFolder(folder: string): KeyRange {
  return { from: `/${folder}/`, until: `/${folder}0` }; // "0" follows "/".
}
