/**
 * Simulates a power loss for a process that was killed. Either all unsynced writes are removed, or
 * only the most recent ones. File names stay as they are.
 */
import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Random, randomBelow } from "@sagong/base";
import type { SystemFaultControl } from "./surroundings.ts";
import { type UnsyncedFile, unsyncedFiles, withoutUnsynced } from "./unsynced-writes.ts";

export interface PowerLoss {
  readonly files: number;
  readonly writes: number;
}

/**
 * Removes unsynced writes below `dir` and returns how many were lost. The process that wrote them
 * must have ended.
 */
export function losePower(
  dir: string,
  surroundings: SystemFaultControl,
  random: Random,
): PowerLoss {
  const files = unsyncedFiles(readFileSync(surroundings.journal));
  const lost: number[] = [];
  for (const path of filesBelow(dir)) {
    const file = files.get(statSync(path, { bigint: true }).ino);
    if (!file) continue;
    const cut = chooseLostWrites(file, random);
    writeFileSync(path, withoutUnsynced(readFileSync(path), file, cut));
    lost.push(file.writes.length - cut.kept);
  }
  surroundings.clearJournal();
  return { files: lost.length, writes: lost.reduce((sum, count) => sum + count, 0) };
}

/** Chooses the writes to remove. In half of the cases all unsynced writes are lost. */
function chooseLostWrites(
  { writes }: UnsyncedFile,
  random: Random,
): { readonly kept: number; readonly tornBytes: number } {
  if (randomBelow(random, 2) === 0) return { kept: 0, tornBytes: 0 };
  const kept = randomBelow(random, writes.length + 1);
  return { kept, tornBytes: randomBelow(random, (writes[kept]?.length ?? 0) + 1) };
}

function filesBelow(dir: string): readonly string[] {
  return readdirSync(dir, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name));
}
