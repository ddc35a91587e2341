/** Starts the process of a project in the background. */
import { spawn } from "node:child_process";
import { closeSync, openSync, readFileSync } from "node:fs";
import { delay } from "@sagong/base";
import { CommandError } from "@sagong/client/session";
import type { CommandContext } from "@sagong/orchestrator/parts";
import { projectFile } from "../../project/project-records.ts";
import {
  findProjectProcess,
  type ProjectLocation,
  type ProjectProcess,
} from "./project-process.ts";

const POLL_MS = 20;

/** Resolves when the process accepts requests. The process does nothing until its first request. */
export async function startInBackground(
  place: ProjectLocation,
  { io, clock }: Pick<CommandContext, "io" | "clock">,
): Promise<ProjectProcess> {
  const { dataDir, namespace } = place;
  const log = projectFile(dataDir, namespace, "log");
  const output = openSync(log, "w", 0o600);
  const [program, ...words] = io.program;
  // Either of these two variables would make the process end together with its parent.
  const { npm_command: _npm, SAGONG_SUPERVISED: _supervisor, ...env } = io.env;
  const child = spawn(program, [...words, "dev", `--data-dir=${dataDir}`, `--serve=${namespace}`], {
    detached: true,
    env,
    stdio: ["ignore", output, output],
  });
  closeSync(output);
  const state = { hasEnded: false };
  const end = (): void => void (state.hasEnded = true);
  child.once("exit", end).once("error", end).unref();
  for (;;) {
    // If another command started its process first, that process works just as well.
    const found = findProjectProcess(place);
    if (found) return found;
    if (state.hasEnded)
      throw new CommandError(`the background process has ended: ${readFileSync(log, "utf8")}`);
    await delay(clock, POLL_MS, io.signal);
  }
}
