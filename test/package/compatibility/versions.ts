/** The two kinds of versions whose interface is read: a release, and this clone. */
import { repositoryRoot } from "../../support/repository-root.ts";
import { type Outcome, run } from "../../support/tools.ts";

export interface Version {
  /** The file `bin/sagong.mjs`. */
  readonly program: string;
  /** Runs `sagong WORDS` to its end. */
  readonly type: (
    words: readonly string[],
    env?: Readonly<Record<string, string>>,
  ) => Promise<Outcome>;
}

export function versionAt(program: string): Version {
  return {
    program,
    type: (words, env = {}) => run(process.execPath, [program, ...words], { env }),
  };
}

/**
 * The clone's commands run in this process, because hundreds of starts without a bundle would take
 * minutes.
 */
export async function versionOfClone(): Promise<Version> {
  const cli = `${repositoryRoot()}/packages/cli`;
  const { program, type } = versionAt(`${cli}/bin/sagong.mjs`);
  const { COMMANDS } = await import(`${cli}/src/commands.ts`);
  const { typeCommand } = await import(`${cli}/src/testing/type-command.ts`);
  return {
    program,
    type: async (words, env = {}) => {
      const command = await COMMANDS.get(words[0])?.();
      if (!command) return type(words, env);
      const { signal } = new AbortController();
      const { code, out, err } = await typeCommand(command, words.slice(1), signal, env);
      return { code, stdout: out, stderr: err };
    },
  };
}
