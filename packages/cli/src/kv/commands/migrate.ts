/** `sagong kv migrate`: copies all keys and leases of a store into an empty one, and prints the progress. */
import type { Command as Program } from "commander";
import { errorText } from "@sagong/base";
import { RpcError } from "@sagong/rpc";
import { parseEndpoints } from "../connection.ts";
import { KV_EXIT, KvError, refuseArguments } from "../kv-error.ts";
import { type CopyProgress, copyStore } from "../copy-store.ts";
import type { Session, WithSession } from "../session.ts";

const REPORT_MS = 2_000;

export function addMigrateCommand(program: Program, withSession: WithSession): void {
  program
    .command("migrate")
    .summary("copy all keys and leases from another store")
    .description(
      "Copy all keys and leases from the store at --from to the one at --endpoints, which must be empty. Either can " +
        "be an etcd. First stop all clients that write to the old store: changes during the copy are not copied. The new " +
        "store has new revisions. To keep revisions, history and users, use `sagong store --follow` or a snapshot instead.",
    )
    .usage("--from <url> [flags]")
    .option(
      "--from <url>",
      "client URL of the old store; the certificate flags apply to both stores",
    )
    .argument("[words...]")
    .addHelpText("after", EXAMPLES)
    .action((words: readonly string[], { from }: { readonly from?: string }) =>
      withSession(async (session) => {
        if (from === undefined || words.length > 0) {
          refuseArguments("migrate requires --from <url> and accepts no arguments");
        }
        await migrate(session, from);
      }),
    );
}

async function migrate(session: Session, source: string): Promise<void> {
  const [from, to] = [
    await session.clientOf(parseEndpoints(source, "the source")),
    await session.client(),
  ];
  let reportedMs = session.clock.monotonicMs();
  const onProgress = ({ keys, ofKeys }: CopyProgress): void => {
    const nowMs = session.clock.monotonicMs();
    if (nowMs - reportedMs < REPORT_MS) return;
    reportedMs = nowMs;
    session.io.err(`${keys} of ${ofKeys} keys\n`);
  };
  try {
    const copied = await copyStore({ from, to, call: session.callOptions, onProgress });
    const { keys, leases, revision } = copied;
    session.write([`copied ${keys} keys and ${leases} leases as of revision ${revision}\n`]);
  } catch (error) {
    if (error instanceof RpcError) throw error;
    throw new KvError(KV_EXIT.failure, errorText(error));
  }
}

const EXAMPLES = `
Examples:
  sagong kv migrate --from http://old-etcd:2379
  sagong kv migrate --from http://127.0.0.1:2379 --endpoints http://new-etcd:2379`;
