/** The program for `sagong get` and `sagong apply`. Like kv-main.ts, it becomes one script. */
import { connectProcess } from "./connect-process.ts";
import { waitingTitle } from "./display/waiting-title.ts";
import { applyCommand } from "./objects/apply.ts";
import { getCommand } from "./objects/get.ts";

export async function main(name: "get" | "apply", args: readonly string[]): Promise<void> {
  const { runCommand, closeInput } = connectProcess();
  const command = name === "get" ? getCommand : applyCommand;
  await runCommand(command, args, waitingTitle(name, args, false));
  closeInput();
}
