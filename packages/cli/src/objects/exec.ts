/** `sagong exec`: runs a command in a container, with its input, output and exit code. */
import { StringDecoder } from "node:string_decoder";
import { execInPod, findLogSources, type LogSource, type PodCommand } from "@sagong/client/objects";
import { EXEMPT, type Io } from "@sagong/base/terminal";
import * as common from "../session/common-options.ts";
import { CommandError, ExitCodeError, type Session } from "@sagong/client/session";
import { switchOption } from "../session/kubectl-flags.ts";
import { parsePodTarget } from "../session/resource-arguments.ts";
import { objectCommand } from "../session/session.ts";

interface ExecFlags {
  readonly container?: string;
  readonly stdin: boolean;
  readonly tty: boolean;
  readonly quiet: boolean;
}

export function execCommand(args: readonly string[], io: Io): Promise<number> {
  // Everything after `--` belongs to the command, including flags.
  const end = args.indexOf("--");
  const command = end < 0 ? [] : args.slice(end + 1);
  const run = objectCommand<ExecFlags>({
    name: "exec",
    description: "Run a command in a container.",
    usage: "(POD | TYPE/NAME) [-c CONTAINER] [-i] [-t] -- COMMAND [args...]",
    examples: [
      "sagong exec web-1 -- env",
      "sagong exec -it deployment/web -- sh",
      "sagong exec -i web-1 -c db -- psql <dump.sql",
    ],
    options: [
      common.container,
      switchOption("-i, --stdin", "connect standard input to the command"),
      switchOption("-t, --tty", "run the command in a terminal"),
      switchOption("-q, --quiet", "print only the output of the command"),
    ],
    check: (words) => {
      if (words.length === 0)
        throw new CommandError("pod, type/name or --filename must be specified");
      if (command.length === 0) {
        throw new CommandError("you must specify at least one command for the container");
      }
    },
    run: (session, words, flags) => exec(session, words, { ...flags, command }),
  });
  return run(end < 0 ? args : args.slice(0, end), io);
}

async function exec(
  session: Session,
  words: readonly string[],
  { command, ...flags }: ExecFlags & { readonly command: readonly string[] },
): Promise<void> {
  const { io } = session;
  const [source] = await findLogSources(session, {
    of: parsePodTarget(words, session.resources, "exec"),
    container: flags.container,
    note: (text) => {
      if (!flags.quiet) io.err(`${text}\n`);
    },
  });
  if (!source) throw new CommandError("there is no container to run it in");
  const output = containerOutput(io, flags.tty);
  const code = await execWithInput(session, source, { ...flags, ...output, command });
  if (code !== 0) throw new ExitCodeError(code);
}

type ContainerOutput = Pick<PodCommand, "stdout" | "stderr">;

/** Prints the streams of a program in a container. With `tty`, the program controls the terminal. */
export function containerOutput(io: Io, tty: boolean): ContainerOutput {
  const decoder = new StringDecoder("utf8");
  const exemption = tty ? EXEMPT.control : EXEMPT.log;
  return {
    stdout: (bytes) => {
      if (io.outBytes) io.outBytes(bytes, exemption);
      else io.out(Buffer.from(bytes).toString("utf8"), exemption);
    },
    stderr: (bytes) => io.err(decoder.write(Buffer.from(bytes)), exemption),
  };
}

/** Runs a command with the user's input and terminal. Resolves with its exit code. */
export async function execWithInput(
  session: Session,
  source: LogSource,
  { stdin, tty, ...run }: Pick<ExecFlags, "stdin" | "tty"> & Omit<PodCommand, "stdin" | "terminal">,
): Promise<number> {
  const { io } = session;
  const { terminal } = io;
  const hasTerminal = tty && stdin && terminal !== undefined;
  if (tty && !hasTerminal) {
    io.err("Unable to use a TTY - input is not a terminal or the right kind of file\n");
  }
  if (hasTerminal) terminal.setRaw(true);
  try {
    return await execInPod(session, source, {
      ...run,
      stdin: stdin ? io.stdin : undefined,
      terminal: hasTerminal ? (tell) => terminal.onSize(tell) : undefined,
    });
  } finally {
    if (hasTerminal) terminal.setRaw(false);
  }
}
