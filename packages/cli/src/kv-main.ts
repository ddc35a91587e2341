/**
 * The program for the commands of `sagong kv` that scripts call in loops. The bundler makes one
 * script of it, which starts in half the time of main.ts.
 */
import { connectProcess } from "./connect-process.ts";
import { waitingTitle } from "./display/waiting-title.ts";
import { addDelCommand } from "./kv/commands/del.ts";
import { addEndpointCommands } from "./kv/commands/endpoint.ts";
import { addGetCommand } from "./kv/commands/get.ts";
import { addPutCommand } from "./kv/commands/put.ts";
import { addSnapshotSave } from "./kv/commands/snapshot-save.ts";
import { addTxnCommand } from "./kv/commands/txn.ts";
import { type AddCommands, runKv } from "./kv/run-kv.ts";
import type { ShortKvCommand } from "./short-command.ts";

const COMMANDS: Readonly<Record<ShortKvCommand, AddCommands>> = {
  get: addGetCommand,
  put: addPutCommand,
  del: addDelCommand,
  txn: addTxnCommand,
  snapshot: addSnapshotSave,
  endpoint: addEndpointCommands,
};

/** `args` are the words after `kv`. */
export async function main(name: ShortKvCommand, args: readonly string[]): Promise<void> {
  const { runCommand, closeInput } = connectProcess();
  const activity = waitingTitle("kv", args, false);
  await runCommand((words, io) => runKv(words, io, COMMANDS[name]), args, activity);
  closeInput();
}
