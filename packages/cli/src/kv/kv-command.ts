/**
 * `sagong kv`: the command line client of the store. Commands, flags, outputs and exit codes are
 * those of etcdctl 3.4 to 3.6, so that scripts only have to change the program's name. Errors are
 * one sentence.
 */
import { type Io, printError } from "@sagong/base/terminal";
import { isEtcdError } from "@sagong/kv/client";
import { RpcError, StatusCode } from "@sagong/rpc";
import type { Command as Program } from "commander";
import { createProgram, runProgram } from "./command-parser.ts";
import { addAboutCommands } from "./commands/about.ts";
import { addAuthCommands } from "./commands/auth.ts";
import { addBackupCommand } from "./commands/backup.ts";
import { addCheckCommands } from "./commands/check.ts";
import { addCompactionCommand } from "./commands/compaction.ts";
import { addConcurrencyCommands } from "./commands/concurrency.ts";
import { addDelCommand } from "./commands/del.ts";
import { addEndpointCommands } from "./commands/endpoint.ts";
import { addFollowCommands } from "./commands/follow.ts";
import { addGetCommand } from "./commands/get.ts";
import { makeCommandGroup } from "./commands/group.ts";
import { addLeaseCommands } from "./commands/lease.ts";
import { addMaintenanceCommands } from "./commands/maintenance.ts";
import { addMakeMirrorCommand } from "./commands/make-mirror.ts";
import { addMemberCommands } from "./commands/member.ts";
import { addMigrateCommand } from "./commands/migrate.ts";
import { addPutCommand } from "./commands/put.ts";
import { addRoleCommands } from "./commands/role.ts";
import { addSnapshotCommands } from "./commands/snapshot.ts";
import { addTxnCommand } from "./commands/txn.ts";
import { addUserCommands } from "./commands/user.ts";
import { addWatchCommand } from "./commands/watch.ts";
import { errorMessage } from "./error-message.ts";
import { addGlobalFlags, type GlobalFlags, normalizeArguments } from "./global-flags.ts";
import { KV_EXIT, KvError } from "./kv-error.ts";
import {
  clusterEnvironment,
  clusterHint,
  type Environment,
  hasEndpointsFlag,
} from "./local-cluster.ts";
import { Session, type WithSession } from "./session.ts";

export async function kvCommand(args: readonly string[], io: Io): Promise<number> {
  const cluster = clusterEnvironment(args, io.env);
  try {
    const program = kvProgram(args, io);
    await runProgram(program, normalizeArguments(program, args, { ...io.env, ...cluster }));
    return KV_EXIT.ok;
  } catch (error) {
    return reportError(error, { io, cluster });
  }
}

function kvProgram(args: readonly string[], io: Io): Program {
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
  addPutCommand(program, withSession);
  addGetCommand(program, withSession);
  addDelCommand(program, withSession);
  addTxnCommand(program, withSession);
  addWatchCommand(program, withSession, { wordsAfterDashes: wordsAfterDashes(args) });
  addCompactionCommand(program, withSession);
  addLeaseCommands(program, withSession);
  addEndpointCommands(program, withSession);
  addMemberCommands(program, withSession);
  addSnapshotCommands(program, withSession, { namesEndpoints: hasEndpointsFlag(args) });
  addBackupCommand(program, withSession);
  addMigrateCommand(program, withSession);
  addFollowCommands(program, withSession);
  addMaintenanceCommands(program, withSession);
  addConcurrencyCommands(program, withSession);
  addAuthCommands(program, withSession);
  addUserCommands(program, withSession);
  addRoleCommands(program, withSession);
  addMakeMirrorCommand(program, withSession);
  addCheckCommands(program, withSession);
  addAboutCommands(program, withSession);
  return program;
}

/**
 * Number of words after `--`. Commander drops the first `--`, but `watch` needs to know where it
 * was.
 */
function wordsAfterDashes(args: readonly string[]): number {
  const at = args.indexOf("--");
  return at < 0 ? 0 : args.length - at - 1;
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
