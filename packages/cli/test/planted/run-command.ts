/** Runs a command in the test's process, and records its output both for a terminal and for a pipe. */
import { escapedOutput, type EscapeExemption, type Io } from "@sagong/base/terminal";
import { COMMANDS } from "../../src/commands.ts";

export interface CommandOutput {
  readonly code: number;
  /** Standard output and standard error, as a terminal gets them. */
  readonly terminal: string;
  readonly pipe: string;
  /** Standard output alone, as a terminal gets it. */
  readonly out: string;
}

export interface RunOptions {
  readonly env?: Io["env"];
  readonly stdin?: string | undefined;
  /** Whether to stop the command after its first output. */
  readonly follows?: boolean | undefined;
}

export async function runCommand(
  [name = "", ...args]: readonly string[],
  { env = {}, stdin = "", follows = false }: RunOptions = {},
): Promise<CommandOutput> {
  const texts = { terminal: "", pipe: "", out: "" };
  const stop = new AbortController();
  const printer = (...names: readonly (keyof typeof texts)[]) => {
    const outputs = names.map((to) =>
      escapedOutput({
        isTerminal: to !== "pipe",
        write: (chunk) => (texts[to] += Buffer.from(chunk).toString()),
      }),
    );
    return (chunk: string | Uint8Array, exemption?: EscapeExemption): void => {
      for (const { text, bytes } of outputs) {
        if (typeof chunk === "string") text(chunk, exemption);
        else bytes(chunk, exemption);
      }
      if (follows) stop.abort();
    };
  };
  const out = printer("terminal", "pipe", "out");
  const command = await COMMANDS.get(name)?.();
  if (!command) throw new Error(`there is no command ${name}`);
  const code = await command(args, {
    out,
    outBytes: out,
    err: printer("terminal", "pipe"),
    env,
    stdin: (async function* () {
      yield Buffer.from(stdin);
    })(),
    program: [""],
    isTerminal: false,
    columns: 1_000,
    signal: stop.signal,
  });
  return { code, ...texts };
}

/**
 * The help text of each command that has no subcommands, keyed by the command's words:
 * `kv lease grant`.
 */
export async function helpOfAllCommands(): Promise<ReadonlyMap<string, string>> {
  const found = new Map<string, string>();
  const visit = async (path: string): Promise<void> => {
    const { out } = await runCommand([...path.split(" "), "--help"]);
    const [, list = ""] = /^[\w ]*[Cc]ommands.*:\n((?: .*\n)+)/m.exec(out) ?? [];
    const names = [...list.matchAll(/^ {2}((?:secret |service )?[a-z][-\w]*)/gm)].map(
      ([, name]) => name,
    );
    if (names.length === 0) found.set(path, out);
    for (const name of names) if (name !== "help") await visit(`${path} ${name}`);
  };
  for (const name of COMMANDS.keys()) await visit(name);
  return found;
}
