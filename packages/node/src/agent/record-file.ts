/**
 * JSON files in which an agent saves its state for the next agent. Each file is replaced by a
 * rename, so it is complete even if the agent dies.
 */
import { existsSync, readFileSync } from "node:fs";
import { replaceFile } from "@sagong/base/real";

/** Returns undefined if the file does not exist. */
export function readRecordFile<T>(path: string): T | undefined {
  return existsSync(path) ? (JSON.parse(readFileSync(path, "utf8")) as T) : undefined;
}

export function writeRecordFile(path: string, record: object): void {
  replaceFile(path, JSON.stringify(record), 0o600);
}
