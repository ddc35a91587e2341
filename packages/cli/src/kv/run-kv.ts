/** Parses the arguments of `sagong kv`, runs one of the given commands, and reports its error. */
import { type Io, printError } from "@sagong/base/terminal";
import { isEtcdError } from "@sagong/kv/client";
import { RpcError, StatusCode } from "@sagong/rpc";
import type { Command as Program } from "commander";
import { createProgram, runProgram } from "./command-parser.ts";
import { makeCommandGroup } from "./commands/group.ts";
import { errorMessage } from "./error-message.ts";
import { addGlobalFlags, type GlobalFlags, normalizeArguments } from "./global-flags.ts";
import { KV_EXIT, KvError } from "./kv-error.ts";
import { clusterEnvironment, clusterHint, type Environment } from "./local-cluster.ts";
import { Session, type WithSession } from "./session.ts";

export type AddCommands = (
  program: Program,
  withSession: WithSession,
  args: readonly string[],
) => unknown;

export async function runKv(
  args: readonly string[],
  io: Io,
  addCommands: AddCommands,
): Promise<number> {
  const cluster = clusterEnvironment(args, io.env);
  try {
    const program = kvProgram(args, io, addCommands);
    await runProgram(program, normalizeArguments(program, args, { ...io.env, ...cluster }));
    return KV_EXIT.ok;
  } catch (error) {
    return reportError(error, { io, cluster });
  }
}

function kvProgram(args: readonly string[], io: Io, addCommands: AddCommands): Program {
  const program = addGlobalFlags(makeCommandGroup(createProgram("sagong kv", io), "sagong kv"))
    .description(
      "Use the store from the command line. Commands, flags and output are the same as etcdctl's.",
    )
    .usage("[flags] <command>")
    .helpCommand("help [command]", "show the flags of a command")
    .addHelpText("after", EXAMPLES);
  const withSession: WithSession = async (action) => {
    const session = new Session(program.opts<GlobalFlags>(), io);
    try {
      await action(session);
    } finally {
      await session.close();
    }
  };
  addCommands(program, withSession, args);
  return program;
}

function reportError(
  error: unknown,
  { io, cluster }: { readonly io: Io; readonly cluster: Environment | undefined },
): number {
  if (error instanceof KvError) {
    if (error.isPrinted) printError(io, `Error: ${error.message}`);
    return error.exitCode;
  }
  // The client rejects with the signal's reason while it waits between two attempts.
  if (io.signal.aborted && error === io.signal.reason) {
    return reportError(new KvError(KV_EXIT.interrupted, "context canceled"), { io, cluster });
  }
  // A file that is missing or forbidden is no bug, so it gets no stack trace.
  if (error instanceof Error && "syscall" in error)
    return reportError(new KvError(KV_EXIT.failure, error.message), { io, cluster });
  if (!(error instanceof RpcError)) throw error;
  const hint = cluster && clusterHint(error.code, cluster);
  printError(io, `Error: ${errorMessage(error)}${hint === undefined ? "" : `\n${hint}`}`);
  if (error.code === StatusCode.cancelled && io.signal.aborted) return KV_EXIT.interrupted;
  // Authentication is part of connecting.
  return isEtcdError(error, "authFailed") ? KV_EXIT.badConnection : KV_EXIT.failure;
}

const EXAMPLES = `
Environment:
  ETCDCTL_ENDPOINTS, ETCDCTL_WRITE_OUT, …: values for flags that are not set.
  In a folder with .sagong (created by sagong start), the default endpoints are those of its cluster.

Examples:
  sagong kv put greeting hello
  sagong kv get greeting -w json
  sagong kv get greet --prefix --keys-only
  sagong kv watch greeting
  sagong kv endpoint status --cluster -w table
  sagong kv snapshot save backup.db

Use "sagong kv <command> --help" for the flags of a command.`;
