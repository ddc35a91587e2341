/** Runs another program and collects its output. */
import { execFile } from "node:child_process";
import { type Io, isInstalled } from "@sagong/base/terminal";
import { CommandError } from "./errors.ts";

const MAX_OUTPUT_BYTES = 64 * 1024 * 1024;

/** Runs the first command whose program is installed, and resolves with its output. */
export function runForOutput(
  commands: readonly (readonly [string, ...string[]])[],
  need: string,
  { env, signal }: Pick<Io, "env" | "signal">,
): Promise<string> {
  const found = commands.find(([name]) => isInstalled(name, { env }));
  if (!found) return Promise.reject(new CommandError(`${need}: install it, or add it to PATH`));
  const [program, ...args] = found;
  return new Promise((resolve, reject) => {
    const options = { env, signal, maxBuffer: MAX_OUTPUT_BYTES };
    execFile(program, args, options, (error, stdout, stderr) => {
      if (error === null) resolve(stdout);
      else reject(new CommandError(`${found.join(" ")}: ${stderr.trim() || error.message}`));
    });
  });
}
