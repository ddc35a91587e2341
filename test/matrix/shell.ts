/** A shell of one user on a test machine. */
import { type Outcome, run, type RunOptions } from "../support/tools.ts";

/** Time for one command. An emulated machine needs minutes for some. */
export const COMMAND_MS = 300_000;

/**
 * Pause between attempts. Each attempt starts processes, so frequent attempts would starve an
 * emulated machine.
 */
export const POLL_MS = 400;

export class Shell {
  readonly #prefix: readonly string[];

  /** `prefix` is a command that runs its arguments on the machine, as the user. */
  constructor(prefix: readonly string[]) {
    this.#prefix = prefix;
  }

  /** The same shell with more variables. */
  withVariables(variables: Readonly<Record<string, string>>): Shell {
    const words = Object.entries(variables).map(([name, value]) => `${name}=${value}`);
    return this.through(["env", ...words]);
  }

  /** The same shell behind one more command that runs its arguments. */
  through(command: readonly string[]): Shell {
    return new Shell([...this.#prefix, ...command]);
  }

  /**
   * Runs a command line and stops at its first failure. Does not throw for a non-zero exit code.
   */
  run(line: string, options: RunOptions = {}): Promise<Outcome> {
    const [program, ...args] = [...this.#prefix, "sh", "-ec", line];
    return run(program, args, { timeoutMs: COMMAND_MS, ...options });
  }

  /** Returns the output of a command line. Throws with all its output if it fails. */
  async runOrThrow(line: string, options?: RunOptions): Promise<string> {
    const { code, stdout, stderr } = await this.run(line, options);
    if (code === 0) return stdout.trim();
    throw new Error(`${line}: exit code ${code}: ${stderr}${stdout}`);
  }
}
