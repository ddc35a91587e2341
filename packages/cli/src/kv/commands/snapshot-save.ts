/** `sagong kv snapshot save`, apart from the commands that need the store's own code. */
import { humanBytes } from "@sagong/base";
import { saveSnapshot } from "@sagong/kv/backup";
import type { Command as Program } from "commander";
import { KV_EXIT, KvError, refuseArguments } from "../kv-error.ts";
import { hasEndpointsFlag } from "../local-cluster.ts";
import type { Session, WithSession } from "../session.ts";
import { requireOneWord } from "./add-command.ts";
import { makeCommandGroup } from "./group.ts";

/** Returns the group `snapshot`. */
export function addSnapshotSave(
  program: Program,
  withSession: WithSession,
  args: readonly string[],
): Program {
  // Endpoints from a variable or from the cluster's folder may be several.
  const namesEndpoints = hasEndpointsFlag(args);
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
  return group;
}

async function save(session: Session, path: string, namesEndpoints: boolean): Promise<void> {
  const endpoints = await session.endpoints();
  if (endpoints.length !== 1 && namesEndpoints) {
    refuseArguments(
      `snapshot must be requested to one selected node, not multiple [${endpoints.join(" ")}]; ` +
        `choose with --endpoints`,
    );
  }
  // No time limit: --command-timeout is meant for short commands.
  const sizeBytes = await session
    .withWholeStoreClient(async (client) => {
      // With several endpoints, the client stays with the first one that answers this request.
      if (endpoints.length > 1) await client.status(session.callOptions);
      return await saveSnapshot(client.snapshot({ signal: session.io.signal }), path);
    })
    .catch((error: unknown) => {
      if (!(error instanceof Error && "syscall" in error)) throw error;
      throw new KvError(KV_EXIT.interrupted, error.message);
    });
  const source = endpoints.length > 1 ? `one of ${endpoints.join(", ")}` : endpoints.join();
  session.io.err(`fetched ${humanBytes(sizeBytes)} from ${source}\n`);
  session.write([`Snapshot saved at ${path}\n`]);
}

const EXAMPLES = `
Example:
  sagong kv snapshot save backup.db
  sagong kv snapshot status backup.db -w table
  sagong kv snapshot restore backup.db --data-dir .sagong
  sagong kv snapshot restore backup.db --data-dir restored
  sagong kv snapshot restore /var/backups/store --at 2026-12-20T10:00:00Z --data-dir restored
  sagong store --data-dir restored`;
