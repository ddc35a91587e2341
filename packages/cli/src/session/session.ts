/**
 * Common code of all commands about objects: parses the command line, connects according to flags
 * and kubeconfig, runs the command, and prints its error.
 */
import { ApiError, STORE_UNAVAILABLE } from "@sagong/api";
import { isRecord, quoteIfNeeded } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import {
  type Command,
  EXIT_FAILURE,
  EXIT_INTERRUPTED,
  EXIT_OK,
  type Io,
  printError,
} from "@sagong/base/terminal";
import {
  ForeignDocumentError,
  openPastSession,
  startDeadline,
  UnknownTypeError,
} from "@sagong/client/objects";
import {
  ConnectionError,
  findKubeconfig,
  type Kubeconfig,
  RestConnection,
} from "@sagong/client/rest";
import {
  CommandErrors,
  type ConnectionFlags,
  errorLine,
  ExitCodeError,
  openSession,
  printContext,
  type Session,
  withImpersonation,
} from "@sagong/client/session";
import type { Command as Program, Option } from "commander";
import { createProgram, parseArguments } from "../command-line.ts";
import { similarCommand } from "../similar-command.ts";
import { addOptions, collectUnsplit, goDurationMs, kubectlArguments } from "./kubectl-flags.ts";

const COMPOSE_ADVICE =
  "This looks like a Compose file: sagong deploy -f FILE shows its changes and asks before it makes them";
const STORE_ADVICE =
  "The store needs a majority of its members. To check them, run `sagong doctor` on one of their machines.";

export interface ObjectCommand<F> {
  /** Name after `sagong`: `get` or `rollout status`. */
  readonly name: string;
  readonly description: string;
  readonly usage: string;
  readonly examples: readonly string[];
  readonly options?: readonly Option[];
  /** Flags with an optional value after `=`; see `kubectlArguments`. */
  readonly optionals?: Readonly<Record<string, string>>;
  /** Whether the command only reads, and can also show a past state. */
  readonly hasPast?: boolean;
  /** Whether the command changes the cluster. It then names its context. */
  readonly writes?: boolean;
  /** Exit code after an error. Default: 1. */
  readonly failureCode?: number;
  /** Checks the command line before the client connects. */
  readonly check?: (words: readonly string[], flags: F) => void;
  /**
   * Runs a command line that needs no API server, and resolves with the exit code. Returns
   * undefined for a command line that needs the server.
   */
  readonly runOffline?: (flags: F, io: Io) => Promise<number> | undefined;
  readonly run: (
    session: Session,
    words: readonly string[],
    flags: F & ConnectionFlags,
  ) => Promise<void>;
}

export function objectCommand<F>(command: ObjectCommand<F>): Command {
  return (args, io) => runObjectCommand(command, args, io);
}

async function runObjectCommand<F>(
  command: ObjectCommand<F>,
  args: readonly string[],
  io: Io,
): Promise<number> {
  const program = addConnectionFlags(
    addOptions(createProgram(`sagong ${command.name}`, io), command.options ?? []),
    command,
  );
  const exit = parseArguments(program, kubectlArguments(args, command.optionals));
  if (exit !== undefined) return exit;
  const flags = program.opts<F & ConnectionFlags>();
  try {
    const offline = command.runOffline?.(flags, io);
    if (offline) return await offline;
    command.check?.(program.args, flags);
    return await connectAndRun(command, program.args, { flags, io });
  } catch (error) {
    if (io.signal.aborted) return EXIT_INTERRUPTED;
    const lines = (error instanceof CommandErrors ? error.errors : [error]).map(lineWithHint);
    for (const line of lines) if (line !== "") printError(io, line, clusterFlagsText(flags));
    return error instanceof ExitCodeError ? error.code : (command.failureCode ?? EXIT_FAILURE);
  }
}

function lineWithHint(error: unknown): string {
  if (error instanceof ApiError && isStoreSilent(error))
    return `${errorLine(error)}\n${STORE_ADVICE}`;
  if (error instanceof ForeignDocumentError && isComposeFile(error.document))
    return `${errorLine(error)}. ${COMPOSE_ADVICE}`;
  const similar =
    error instanceof UnknownTypeError && similarCommand(error.word.toLowerCase(), error.known);
  return `${errorLine(error)}${similar ? ` (did you mean ${similar}?)` : ""}`;
}

function isComposeFile({ services, include }: ForeignDocumentError["document"]): boolean {
  return isRecord(services) || Array.isArray(include);
}

function isStoreSilent({ message, details }: ApiError): boolean {
  if (message.startsWith("etcdserver: request timed out")) return true;
  return details?.causes?.some(({ reason }) => reason === STORE_UNAVAILABLE) ?? false;
}

/** The flags that a suggested command needs to reach the same objects. Each begins with a space. */
export function clusterFlagsText(
  flags: Readonly<Partial<Record<"namespace" | "context" | "kubeconfig", string | undefined>>>,
): string {
  const { namespace, context, kubeconfig } = flags;
  return Object.entries({ "-n": namespace, "--context": context, "--kubeconfig": kubeconfig })
    .map(([flag, value]) => (value === undefined ? "" : ` ${flag} ${quoteIfNeeded(value)}`))
    .join("");
}

/** Help text of `--at`. */
export const AT =
  "use the state at an earlier time: 10m (ago), 2026-01-31T14:00:00Z, or a revision of `sagong history`";

function addConnectionFlags<F>(program: Program, command: ObjectCommand<F>): Program {
  if (command.hasPast) program.option("--at <when>", AT);
  return program
    .description(command.description)
    .usage(command.usage)
    .argument("[words...]")
    .configureHelp({ ...program.configureHelp(), visibleArguments: () => [] })
    .option("-n, --namespace <name>", "namespace (default: that of the kubeconfig's context)")
    .option(
      "--kubeconfig <file>",
      "kubeconfig file (default: $KUBECONFIG, ./.sagong/kubeconfig, then ~/.kube/config)",
    )
    .option("--context <name>", "context of the kubeconfig (default: its current context)")
    .option(
      "--request-timeout <duration>",
      "timeout for the command's requests; 0: no timeout",
      goDurationMs,
      0,
    )
    .option("--as <user>", "user to impersonate")
    .option(
      "--as-group <group>",
      "group to impersonate, with --as; may be repeated",
      collectUnsplit,
    )
    .option("--as-uid <uid>", "uid to impersonate, with --as")
    .addHelpText(
      "after",
      `\nExamples:\n${command.examples.map((example) => `  ${example}`).join("\n")}`,
    );
}

async function connectAndRun<F>(
  command: ObjectCommand<F>,
  words: readonly string[],
  { flags, io }: { readonly flags: F & ConnectionFlags; readonly io: Io },
): Promise<number> {
  const { kubeconfig, context, as } = flags;
  const config = withImpersonation(findKubeconfig({ kubeconfig, context, as, env: io.env }), flags);
  if (command.writes) printContext(config, io);
  if (!config.sshServers) return runInSession(command, words, { config, flags, io });
  const { openApiTunnel } = await import("@sagong/apps/servers"); // Most clusters need no ssh.
  const { ssh, access } = await openApiTunnel(config, io);
  try {
    const signal = AbortSignal.any([io.signal, ssh.lost]);
    return await runInSession(command, words, { config: access, flags, io: { ...io, signal } });
  } finally {
    await ssh.close();
    ssh.lost.throwIfAborted(); // A cut is the cause of the command's error, or of its early end.
  }
}

async function runInSession<F>(
  command: ObjectCommand<F>,
  words: readonly string[],
  {
    config,
    flags,
    io,
  }: { readonly config: Kubeconfig; readonly flags: F & ConnectionFlags; readonly io: Io },
): Promise<number> {
  using limit = startDeadline(realClock(), { ms: flags.requestTimeout, signal: io.signal });
  using connection = new RestConnection(config, { statusLine: io.statusLine });
  try {
    const session = await openSession(connection, config, {
      io,
      signal: limit.signal,
      namespace: flags.namespace,
    });
    const isPast = command.hasPast === true && flags.at !== undefined;
    await command.run(isPast ? await openPastSession(session, flags.at) : session, words, flags);
    return EXIT_OK;
  } catch (error) {
    if (!(error instanceof ConnectionError)) throw error;
    const { explainStoppedCluster } = await import("@sagong/apps/project"); // Rarely needed.
    throw explainStoppedCluster(error, config, io.env) ?? error;
  }
}
