/**
 * A container's record on disk (`container.json`). The next agent uses the record to recover the
 * container.
 */
import { join } from "node:path";
import { readRecordFile, writeRecordFile } from "../../record-file.ts";
import type { ContainerConfig } from "../model/container-config.ts";
import type { ContainerState, ProcessUser } from "../model/container-state.ts";

export interface ContainerRecord {
  readonly id: string;
  readonly sandboxId: string;
  readonly config: ContainerConfig;
  readonly logPath: string;
  readonly createdAtMs: number;
  readonly startedAtMs?: number | undefined;
  readonly finishedAtMs?: number | undefined;
  readonly exitCode?: number | undefined;
  readonly reason?: string | undefined;
  readonly message?: string | undefined;
  readonly user?: ProcessUser | undefined;
}

export function phaseOf(record: ContainerRecord): ContainerState["phase"] {
  if (record.finishedAtMs !== undefined) return "exited";
  return record.startedAtMs === undefined ? "created" : "running";
}

export function stateOf(record: ContainerRecord): ContainerState {
  const { id, sandboxId, config, logPath, createdAtMs, user } = record;
  const { name, attempt, image, annotations } = config;
  const { startedAtMs, finishedAtMs, exitCode, reason, message } = record;
  return {
    id,
    sandboxId,
    name,
    attempt,
    image,
    annotations,
    logPath,
    createdAtMs,
    user,
    startedAtMs,
    finishedAtMs,
    exitCode,
    reason,
    message,
    phase: phaseOf(record),
  };
}

export function saveRecord(folder: string, record: ContainerRecord): void {
  writeRecordFile(join(folder, RECORD), record);
}

/** Returns undefined if there is no record, because the container was not completely created. */
export function readRecord<R extends ContainerRecord>(folder: string): R | undefined {
  return readRecordFile(join(folder, RECORD));
}

const RECORD = "container.json";
