/**
 * `sagong kv snapshot …`: backups as files that etcd's tools can also read. `save` is like etcdctl;
 * `status` and `restore` are like etcdutl and need no running store.
 */
import { errorText, humanBytes } from "@sagong/base";
import type { Command as Program } from "commander";
import { KV_EXIT, KvError, refuseArguments } from "../kv-error.ts";
import type { Session, WithSession } from "../session.ts";
import { requireOneWord } from "./add-command.ts";
import { isFolder, withFile } from "./backup-source.ts";
import { makeCommandGroup } from "./group.ts";
import { addRestoreFlags, restore, type RestoreFlags } from "./restore.ts";

/**
 * `hasEndpointsFlag` is true if the endpoints come from a flag, and false if they come from a
 * variable or the cluster's folder.
 */
export function addSnapshotCommands(
  program: Program,
  withSession: WithSession,
  { namesEndpoints }: { readonly namesEndpoints: boolean },
): void {
  const group = makeCommandGroup(program.command("snapshot"), "sagong kv snapshot")
    .description("Manage backup files of the store. etcd can restore them, too.")
    .usage("<command>")
    .addHelpText("after", EXAMPLES);
  group
    .command("save")
    .description("Save a consistent snapshot of the whole store while it is running.")
    .usage("[flags] <file>")
    .argument("[words...]")
    .action((words: readonly string[]) =>
      withSession((session) =>
        save(session, requireOneWord(words, "snapshot save expects one argument"), namesEndpoints),
      ),
    );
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

async function save(session: Session, path: string, namesEndpoints: boolean): Promise<void> {
  const endpoints = await session.endpoints();
  if (endpoints.length !== 1 && namesEndpoints) {
    refuseArguments(
      `snapshot must be requested to one selected node, not multiple [${endpoints.join(" ")}]; ` +
        `choose with --endpoints`,
    );
  }
  const { saveSnapshot } = await import("@sagong/kv/backup");
  // No time limit: --command-timeout is meant for short commands.
  const sizeBytes = await session.withWholeStoreClient(async (client) => {
    // With several endpoints, the client stays with the first one that answers this request.
    if (endpoints.length > 1) await client.status(session.callOptions);
    return await saveSnapshot(client.snapshot({ signal: session.io.signal }), path);
  });
  const source = endpoints.length > 1 ? `one of ${endpoints.join(", ")}` : endpoints.join();
  session.io.err(`fetched ${humanBytes(sizeBytes)} from ${source}\n`);
  session.write([`Snapshot saved at ${path}\n`]);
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

const EXAMPLES = `
Example:
  sagong kv snapshot save backup.db
  sagong kv snapshot status backup.db -w table
  sagong kv snapshot restore backup.db --data-dir .sagong
  sagong kv snapshot restore backup.db --data-dir restored
  sagong kv snapshot restore /var/backups/store --at 2026-12-20T10:00:00Z --data-dir restored
  sagong store --data-dir restored`;
