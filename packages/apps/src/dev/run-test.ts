/** Runs the command of `sagong dev --test`. */
import { spawn } from "node:child_process";
import { EXEMPT, EXIT_FAILURE, type Io, waitForExit } from "@sagong/base/terminal";
import type { CommandContext } from "@sagong/orchestrator/parts";
import type { UpResponse } from "./project-host.ts";
import type { ProjectLocation } from "./projects/project-process.ts";
import { writeProjectKubeconfig } from "./projects/project-session.ts";

/** Resolves with the exit code. The command does not run if the app has failed. */
export async function runTest(
  test: string,
  { place, answer }: { readonly place: ProjectLocation; readonly answer: UpResponse },
  { io, progress }: CommandContext,
): Promise<number> {
  if (!answer.isReady) return EXIT_FAILURE;
  if (answer.shortfall !== undefined) progress.say(answer.shortfall);
  return runInShell(test, { ...io, env: { ...io.env, KUBECONFIG: writeProjectKubeconfig(place) } });
}

/** Runs a command line in a shell, with the output of this program. Resolves with its exit code. */
function runInShell(line: string, { env, signal, out, err }: Io): Promise<number> {
  const child = spawn("/bin/sh", ["-c", line], {
    env,
    signal,
    killSignal: "SIGTERM",
    stdio: ["ignore", "pipe", "pipe"],
  });
  child.stdout.setEncoding("utf8").on("data", (text: string) => out(text, EXEMPT.control));
  child.stderr.setEncoding("utf8").on("data", (text: string) => err(text, EXEMPT.control));
  return waitForExit(child);
}
