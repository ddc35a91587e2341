/**
 * Passes the supervisor's reports of crashes to the command that waits for a start in the
 * background. The file exists only while that command waits.
 */
import { closeSync, constants, openSync, readFileSync, rmSync } from "node:fs";
import { appendFile } from "node:fs/promises";
import { join } from "node:path";
import type { Clock } from "@sagong/base";

const FILE = join("log", "start-reports");
const POLL_MS = 200;

export function passOnReport(dataDir: string, report: string): void {
  const flag = constants.O_WRONLY | constants.O_APPEND;
  // The write fails if no command waits. Other errors lose nothing: the start's log has the report.
  appendFile(join(dataDir, FILE), `${report}\n`, { flag }).catch(() => {});
}

/** Says each report, until the returned function is called. */
export function relayReports(
  dataDir: string,
  { clock, say }: { readonly clock: Clock; readonly say: (message: string) => void },
): () => void {
  const path = join(dataDir, FILE);
  const file = openSync(path, "w+", 0o600);
  const poll = (): void => {
    const added = readFileSync(file, "utf8"); // Continues where the last read has ended.
    if (added !== "") say(added.trimEnd());
    timer = clock.schedule(POLL_MS, poll);
  };
  let timer = clock.schedule(POLL_MS, poll);
  return () => {
    timer.cancel();
    closeSync(file);
    rmSync(path, { force: true });
  };
}
