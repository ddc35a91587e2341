/**
 * Records the containers that were stopped by a node shutdown. The next agent restarts them, even
 * if their restart policy says otherwise.
 */
import { join } from "node:path";
import { readRecordFile, writeRecordFile } from "../record-file.ts";
import type { ContainerState } from "../runtime/model/container-state.ts";

const FILE = "stopped-containers.json";

export function readStoppedContainers(dataDir: string): ReadonlySet<string> {
  return new Set(readRecordFile<readonly string[]>(join(dataDir, FILE)));
}

/**
 * Records the containers that have not ended. Entries from an earlier shutdown are kept as long as
 * their containers exist.
 */
export function saveStoppedContainers(dataDir: string, all: readonly ContainerState[]): void {
  const earlier = readStoppedContainers(dataDir);
  const stopped = all.filter(({ id, phase }) => phase !== "exited" || earlier.has(id));
  writeRecordFile(
    join(dataDir, FILE),
    stopped.map(({ id }) => id),
  );
}
