import { execFile } from "node:child_process";
import { envWithToolPath } from "@sagong/base/real";

/** Default timeout. Most tools work without waiting, so only an overloaded machine can exceed it. */
const TIMEOUT_MS = 30_000;
const OUTPUT_BYTES_MAX = 16 * 1024 * 1024;

/** Runs a system tool. Resolves with its output, and rejects with its error message. */
export function runTool(
  program: string,
  args: readonly string[],
  input = "",
  timeoutMs: number = TIMEOUT_MS,
): Promise<string> {
  return new Promise((resolve, reject) => {
    const options = { env: envWithToolPath(), timeout: timeoutMs, maxBuffer: OUTPUT_BYTES_MAX };
    const child = execFile(program, args, options, (error, stdout, stderr) => {
      if (!error) return resolve(stdout);
      const late = `it has not ended within ${timeoutMs / 1_000} s`;
      const said = stderr.trim() || (error.killed === true ? late : error.message);
      reject(new Error(`${program} ${args.join(" ")}: ${said}`, { cause: error }));
    });
    child.stdin?.on("error", () => undefined); // The tool has ended and reported its error.
    child.stdin?.end(input);
  });
}
