/**
 * `sagong kv snapshot …`: backups as files that etcd's tools can also read. `save` is like etcdctl;
 * `status` and `restore` are like etcdutl and need no running store.
 */
import { errorText } from "@sagong/base";
import type { BackupSource } from "@sagong/kv/backup";
import type { Command as Program } from "commander";
import { identityOption } from "../../identity-option.ts";
import { KV_EXIT, KvError } from "../kv-error.ts";
import type { Session, WithSession } from "../session.ts";
import { requireOneWord } from "./add-command.ts";
import { openContinuous, type SourceFlags, withFile } from "./backup-source.ts";
import { addRestoreFlags, restore, type RestoreFlags } from "./restore.ts";
import { addSnapshotSave } from "./snapshot-save.ts";

export function addSnapshotCommands(
  program: Program,
  withSession: WithSession,
  args: readonly string[],
): void {
  const group = addSnapshotSave(program, withSession, args);
  group
    .command("status")
    .description(
      "Show the hash, revision, number of keys and size of a snapshot file. For a folder or bucket of " +
        '"sagong kv backup", checks all changes, and shows the period that can be restored.',
    )
    .addOption(identityOption())
    .usage("[flags] <file, folder or s3://bucket/path>")
    .argument("[words...]")
    .action((words: readonly string[], flags: SourceFlags) =>
      withSession(async (session) => {
        const path = requireOneWord(words, "snapshot status requires exactly one argument");
        const source = await openContinuous(path, flags, session.io);
        if (source) return await showBackup(session, source);
        const print = session.printer("snapshot status");
        const { statusOf } = await import("@sagong/kv/backup");
        await withFile(path, async (file) => print(statusOf(file)));
      }),
    );
  addRestoreFlags(group.command("restore"))
    .description(
      'Restore a snapshot file, or a folder or bucket of "sagong kv backup", into a data directory. If --data-dir is the folder ' +
        "of a stopped cluster of sagong start, all of its members are restored. Otherwise a data directory for one " +
        "member of a new cluster is created: restore each member from the same source, with the same " +
        "--initial-cluster and its own --name.",
    )
    .usage("[flags] <file, folder or s3://bucket/path>")
    .argument("[words...]")
    .action((words: readonly string[], flags: RestoreFlags, command: Program) =>
      withSession((session) =>
        restore(session, requireOneWord(words, "snapshot restore requires exactly one argument"), {
          flags,
          isGiven: (flag) => command.getOptionValueSource(flag) === "cli",
        }),
      ),
    );
}

async function showBackup(session: Session, source: BackupSource): Promise<void> {
  const print = session.printer("backup status");
  const { readBackup } = await import("@sagong/kv/backup");
  try {
    const status = await readBackup(source);
    print(status);
    if (status.problems.length > 0) throw new Error(status.problems.join("\n"));
  } catch (error) {
    throw new KvError(KV_EXIT.failure, errorText(error));
  }
}
