import { resolve } from "node:path";
import { findExecutable, isExecutable } from "@sagong/base/real";
import type { ContainerConfig } from "../model/container-config.ts";
import { RuntimeError } from "../runtime.ts";

interface ProgramSearch {
  readonly config: Pick<ContainerConfig, "env">;
  readonly workingDir: string;
}

/** Throws `RuntimeError` with runc's message after `prefix` if the program does not exist. */
export function requireProgram(program: string, search: ProgramSearch): void {
  if (isProgram(program, search)) return;
  const where = program.includes("/")
    ? "no such file or directory"
    : "executable file not found in $PATH";
  throw new RuntimeError("RunContainerError", `exec: "${program}": ${where}`);
}

export function isProgram(program: string, { config, workingDir }: ProgramSearch): boolean {
  if (program.includes("/")) return isExecutable(resolve(workingDir, program));
  const path = config.env.find(({ name }) => name === "PATH")?.value ?? "";
  return findExecutable(program, path.split(":")) !== undefined;
}
