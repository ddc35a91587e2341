/**
 * Collects the logs of a test file's processes in `$TEST_LOGS/PATH OF THE FILE`. The runner keeps
 * them if the run fails.
 *
 * - `processes.log` has the command, the output and the end of each child process.
 * - Files named `*.log` are copied from each temporary folder before the test deletes it.
 */
import type { ChildProcess } from "node:child_process";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { afterAll, afterEach, beforeEach, expect } from "vitest";

/** Later output of a process is dropped. Some tests stream much data. */
const OUTPUT_BYTES_MAX = 4 * 1024 * 1024;
/** LevelDB's data files have names such as `000003.log`. */
const LOG_NAME = /^(?!\d{6}\.).*\.log$/;

const logs = process.env["TEST_LOGS"];
if (logs !== undefined) keepLogs(join(logs, relative(".", expect.getState().testPath ?? "")));

function keepLogs(folder: string): void {
  fs.mkdirSync(folder, { recursive: true });
  const log = (source: string, text: string): void => {
    const prefix = `${new Date().toISOString()} [${source}] `;
    fs.appendFileSync(join(folder, "processes.log"), `${text.trimEnd().replace(/^/gm, prefix)}\n`);
  };
  const onChild = (message: unknown): void => {
    const child = (message as { process: ChildProcess }).process; // Node documents this message.
    child.once("spawn", () => followChild(child, (text) => log(String(child.pid), text)));
  };
  subscribe("child_process", onChild);
  // Tests delete their folders before any hook of this file can learn of a failure.
  const { rmSync } = fs;
  replaceRmSync((path, options) => {
    const name = relative(tmpdir(), String(path));
    if (options?.recursive && !name.startsWith(".."))
      copyLogs(String(path), join(folder, name), (text) => log("test", text));
    rmSync(path, options);
  });
  beforeEach(({ task }) => log("test", `start: ${task.name}`));
  afterEach(({ task }) => log("test", `${task.result?.state}: ${task.name}`));
  afterAll(() => {
    unsubscribe("child_process", onChild);
    replaceRmSync(rmSync);
  });
}

function replaceRmSync(rmSync: typeof fs.rmSync): void {
  fs.rmSync = rmSync;
  syncBuiltinESMExports();
}

function followChild(child: ChildProcess, log: (text: string) => void): void {
  log(`$ ${child.spawnargs.join(" ")}`);
  let leftBytes = OUTPUT_BYTES_MAX;
  for (const stream of [child.stdout, child.stderr]) {
    // Unlike `on`, this method does not start the flow, so a later reader loses nothing.
    stream?.prependListener("data", (chunk: Buffer | string) => {
      if (leftBytes < 0) return;
      leftBytes -= chunk.length;
      log(leftBytes < 0 ? "further output is dropped" : chunk.toString());
    });
  }
  child.once("exit", (code, signal) => log(`ended with ${signal ?? code}`));
}

function copyLogs(from: string, to: string, log: (text: string) => void): void {
  try {
    if (!fs.lstatSync(from, { throwIfNoEntry: false })?.isDirectory()) return;
    for (const entry of fs.readdirSync(from, { withFileTypes: true })) {
      if (entry.isDirectory()) copyLogs(join(from, entry.name), join(to, entry.name), log);
      if (!entry.isFile() || !LOG_NAME.test(entry.name)) continue;
      fs.mkdirSync(to, { recursive: true });
      fs.copyFileSync(join(from, entry.name), join(to, entry.name));
    }
  } catch (error) {
    log(`Cannot keep the logs in ${from}: ${String(error)}`);
  }
}
