/**
 * The containers that a shutdown of the node has stopped. The next agent starts them again, even if
 * their restart policy would leave them ended.
 */
import { join } from "node:path";
import { readRecordFile, writeRecordFile } from "../record-file.js";
import type { ContainerState } from "../runtime/runtime.js";

const FILE = "stopped-containers.json";

export function readStoppedContainers(dataDir: string): ReadonlySet<string> {
  return new Set(readRecordFile<readonly string[]>(join(dataDir, FILE)));
}

/** Records the containers that have not ended. Those of an earlier shutdown stay while they exist. */
export function saveStoppedContainers(dataDir: string, all: readonly ContainerState[]): void {
  const earlier = readStoppedContainers(dataDir);
  const stopped = all.filter(({ id, phase }) => phase !== "exited" || earlier.has(id));
  writeRecordFile(
    join(dataDir, FILE),
    stopped.map(({ id }) => id),
  );
}
