/** Runs the programs with which long runs compare our parsers. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { repositoryRoot } from "../support/repository-root.ts";
import { type Comparison, type Difference, CheckFailure } from "./target.ts";

export interface ProgramResult {
  readonly isOk: boolean;
  readonly output: string;
  readonly error: string;
}

/** Runs the program in an empty folder that has these files. A known crash counts as a refusal. */
export type RunProgram = (
  args: readonly string[],
  files: Readonly<Record<string, Uint8Array | string>>,
  knownCrash?: RegExp,
) => ProgramResult;

const TIMEOUT_MS = 60_000;
const PATH = `${join(repositoryRoot(), ".tools")}:${process.env["PATH"]}`;

/**
 * Builds a target's `compare` function. `check` throws a `Fault` for a difference. If the program
 * is missing, the function reports that and compares nothing.
 */
export function compareWith(
  program: string,
  check: (input: Buffer, run: RunProgram) => void | Promise<void>,
): (inputs: readonly Buffer[]) => Promise<Comparison> {
  let isMissing: boolean | undefined;
  return async (inputs) => {
    isMissing ??= !isInstalled(program);
    const differences: Difference[] = [];
    let compared = 0;
    const run: RunProgram = (args, files, knownCrash) => {
      compared++;
      return runInFolder([program, ...args], files, knownCrash);
    };
    for (const input of isMissing ? [] : inputs) {
      try {
        await check(input, run);
      } catch (error) {
        if (!(error instanceof CheckFailure)) throw error;
        differences.push({ input, fault: error });
      }
    }
    return { compared, differences };
  };
}

function isInstalled(program: string): boolean {
  const isFound = spawnSync(program, ["--help"], { env: { PATH } }).error === undefined;
  if (!isFound) console.log(`skipped: the comparison needs ${program}`);
  return isFound;
}

function runInFolder(
  [program = "", ...args]: readonly string[],
  files: Parameters<RunProgram>[1],
  knownCrash: RegExp | undefined,
): ProgramResult {
  const cwd = mkdtempSync(join(tmpdir(), "sagong-fuzz-"));
  try {
    for (const [name, content] of Object.entries(files)) writeFileSync(join(cwd, name), content);
    // Nothing listens on this socket, so docker-compose cannot reach the machine's Docker.
    const DOCKER_HOST = `unix://${join(cwd, "docker.sock")}`;
    const env = { PATH, HOME: cwd, LC_ALL: "C", TZ: "UTC", DOCKER_HOST };
    const { status, signal, stdout, stderr } = spawnSync(program, args, {
      cwd,
      env,
      encoding: "utf8",
      timeout: TIMEOUT_MS,
    });
    // A crash or a timeout must not look like a refusal. Go's runtime reports a "fatal error".
    if (signal !== null || (/^fatal error: /m.test(stderr) && !knownCrash?.test(stderr)))
      throw new CheckFailure(`gets no answer from ${program}`, signal ?? stderr.slice(0, 200));
    return { isOk: status === 0, output: stdout, error: stderr };
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}
