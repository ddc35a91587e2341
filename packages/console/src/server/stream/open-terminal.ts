/** The connection between the terminal on a page and its shell. */
import type { ShellRequest } from "../../protocol/terminal.ts";
import { DISCONNECTED, type Part } from "./part.ts";

export async function followTerminal(
  request: ShellRequest,
  { cluster, signal, messages, send }: Part<"terminal">,
): Promise<void> {
  const shell = await cluster.shells.open(request, cluster);
  try {
    shell.attach(send, request.resumed?.received ?? 0);
    for await (const [message] of messages) {
      if ("text" in message) shell.write(message.text, message.index);
      else shell.resize(message);
    }
  } finally {
    if (signal.reason === DISCONNECTED) cluster.shells.scheduleClose(shell, send, cluster);
    else cluster.shells.end(shell);
  }
}
