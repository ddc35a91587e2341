/**
 * Finds and runs third-party programs for tests. If a program is missing, its tests are skipped
 * with a message. In CI, those tests fail instead.
 */
import { execFile, spawnSync } from "node:child_process";

const TIMEOUT_MS = 25_000;
const OUTPUT_BYTES_MAX = 64 * 1024 * 1024;

export type Tool = "curl" | "nghttp" | "h2load" | "chromium";

/** Returns the program's path, or undefined if it is missing. In CI, a missing program throws. */
export function findTool(tool: Tool): string | undefined {
  const found = spawnSync("sh", ["-c", `command -v ${tool}`], { encoding: "utf8" });
  if (found.status === 0) return found.stdout.trim();
  if (process.env["CI"] === "true") {
    throw new Error(`${tool} is not installed: run node scripts/install-tools.mjs`);
  }
  console.log(`skipped: needs ${tool}`);
  return undefined;
}

export interface Outcome {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs to the end, whatever the exit code. */
export function run(program: string, args: readonly string[]): Promise<Outcome> {
  return new Promise((resolve) => {
    const options = { timeout: TIMEOUT_MS, maxBuffer: OUTPUT_BYTES_MAX };
    const child = execFile(program, args, options, (error, stdout, stderr) => {
      resolve({ code: child.exitCode ?? (error === null ? 0 : 1), stdout, stderr });
    });
    child.stdin?.end();
  });
}
