/**
 * `sagong kv snapshot …`: backups as files that etcd's tools can also read. `save` is like etcdctl;
 * `status` and `restore` are like etcdutl and need no running store.
 */
import { errorText } from "@sagong/base";
import type { Command as Program } from "commander";
import { KV_EXIT, KvError } from "../kv-error.ts";
import type { Session, WithSession } from "../session.ts";
import { requireOneWord } from "./add-command.ts";
import { isFolder, withFile } from "./backup-source.ts";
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
      "Show the hash, revision, number of keys and size of a snapshot file. For a folder of " +
        '"sagong kv backup", shows the period that can be restored.',
    )
    .usage("[flags] <file or folder>")
    .argument("[words...]")
    .action((words: readonly string[]) =>
      withSession(async (session) => {
        const path = requireOneWord(words, "snapshot status requires exactly one argument");
        if (await isFolder(path)) return await showBackup(session, path);
        const print = session.printer("snapshot status");
        const { statusOf } = await import("@sagong/kv/backup");
        await withFile(path, async (file) => print(statusOf(file)));
      }),
    );
  addRestoreFlags(group.command("restore"))
    .description(
      'Restore a snapshot file, or a folder of "sagong kv backup", into a data directory. If --data-dir is the folder ' +
        "of a stopped cluster of sagong start, all of its members are restored. Otherwise a data directory for one " +
        "member of a new cluster is created: restore each member from the same source, with the same " +
        "--initial-cluster and its own --name.",
    )
    .usage("[flags] <file or folder>")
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

async function showBackup(session: Session, dir: string): Promise<void> {
  const print = session.printer("backup status");
  const { readBackup } = await import("@sagong/kv/backup");
  try {
    print(await readBackup(dir));
  } catch (error) {
    throw new KvError(KV_EXIT.failure, errorText(error));
  }
}
