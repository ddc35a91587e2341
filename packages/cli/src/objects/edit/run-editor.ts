/** Opens a file in the user's editor: $KUBE_EDITOR, $EDITOR or vi. */
import { spawn } from "node:child_process";
import type { Io } from "@sagong/base/terminal";
import { CommandError } from "@sagong/client/session";

/** Resolves when the editor is closed. Rejects with `CommandError` if it fails. */
export async function runEditor({ env }: Io, file: string): Promise<void> {
  const editor = env["KUBE_EDITOR"] || env["EDITOR"] || "vi";
  // By convention the variable may contain arguments ("code --wait"). The file name is passed
  // separately, so that the shell does not interpret it.
  const child = spawn("sh", ["-c", `${editor} "$1"`, "sh", file], { stdio: "inherit", env });
  const code = await new Promise<number | string>((resolve, reject) => {
    child.once("error", reject);
    child.once("close", (status, signal) => resolve(status ?? signal ?? ""));
  });
  if (code !== 0)
    throw new CommandError(`there was a problem with the editor "${editor}": exit status ${code}`);
}
