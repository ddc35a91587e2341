/**
 * `sagong kv`: the command line client of the store. Commands, flags, outputs and exit codes are
 * those of etcdctl 3.7, so that scripts only have to change the program's name. Errors are
 * one sentence.
 */
import type { Io } from "@sagong/base/terminal";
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
import { runKv } from "./run-kv.ts";

export function kvCommand(args: readonly string[], io: Io): Promise<number> {
  return runKv(args, io, (program, withSession) => {
    addPutCommand(program, withSession);
    addGetCommand(program, withSession);
    addDelCommand(program, withSession);
    addTxnCommand(program, withSession);
    addWatchCommand(program, withSession, { wordsAfterDashes: wordsAfterDashes(args) });
    addCompactionCommand(program, withSession);
    addLeaseCommands(program, withSession);
    addEndpointCommands(program, withSession);
    addMemberCommands(program, withSession);
    addSnapshotCommands(program, withSession, args);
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
  });
}

/**
 * Number of words after `--`; undefined without it. Commander drops the first `--`, but `watch` needs to know where it
 * was.
 */
function wordsAfterDashes(args: readonly string[]): number | undefined {
  const at = args.indexOf("--");
  return at < 0 ? undefined : args.length - at - 1;
}
