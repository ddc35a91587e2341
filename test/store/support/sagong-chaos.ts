/** Runs `sagong chaos` in a folder of its own, which is also its folder for temporary files. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import type { ChaosReport } from "../../../packages/cli/src/chaos/report.ts";
import { SAGONG } from "../../support/sagong-program.ts";
import { TEST_SEED } from "../../support/test-seed.ts";
import type { Outcome } from "../../support/tools.ts";

export interface ChaosEnd extends Outcome {
  readonly folder: string;
  /** The names in the folder after the run. */
  readonly files: readonly string[];
  /** The document of `-o json`. */
  readonly report: () => ChaosReport;
}

export const TIMELINE: string = `sagong-chaos-${TEST_SEED}.html`;

/** Sends SIGINT when the progress first contains `interruptAt`. */
export async function sagongChaos(
  args: readonly string[],
  interruptAt?: string,
): Promise<ChaosEnd> {
  const folder = mkdtempSync(join(tmpdir(), "sagong-chaos-test-"));
  const child = spawn(process.execPath, [SAGONG, "chaos", `--seed=${TEST_SEED}`, ...args], {
    cwd: folder,
    env: { ...process.env, TMPDIR: folder, NO_COLOR: "1" },
    stdio: ["ignore", "pipe", "pipe"],
  });
  onTestFinished(() => {
    child.kill("SIGKILL");
    rmSync(folder, { recursive: true, force: true });
  });
  const output = { stdout: "", stderr: "" };
  child.stdout.setEncoding("utf8").on("data", (text) => (output.stdout += text));
  child.stderr.setEncoding("utf8").on("data", (text) => {
    output.stderr += text;
    if (interruptAt && !child.killed && output.stderr.includes(interruptAt)) child.kill("SIGINT");
  });
  const [code] = await once(child, "close");
  console.log(output.stderr + output.stdout);
  const files = readdirSync(folder);
  return { ...output, code, folder, files, report: () => JSON.parse(output.stdout) };
}
