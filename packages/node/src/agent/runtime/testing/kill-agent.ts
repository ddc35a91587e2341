/** Runs an agent in a process of its own and kills it at a given step. */
import { spawn } from "node:child_process";
import { fileURLToPath } from "node:url";
import { realClock } from "@sagong/base/real";
import { emitProgram } from "@sagong/network/testing";

export interface KilledAgentOptions {
  readonly rootDir: string;
  readonly podCidr: string;
  /** Set for the `oci` runtime: the machine's image store, and the container's image. */
  readonly images?: { readonly dir: string; readonly name: string };
  readonly command: readonly string[];
}

export interface KillPoint {
  /** `sandbox`, `starting` or `started`. */
  readonly step: string;
  /** Time between the step and the kill, or a condition to wait for. */
  readonly afterMs?: number;
  readonly after?: () => Promise<void>;
}

/** Writes the agent's program to `folder` and returns its path. */
export function emitAgent(folder: string): Promise<string> {
  return emitProgram(fileURLToPath(new URL("doomed-agent.ts", import.meta.url)), folder);
}

/** Runs the agent, and kills it when it has reached `step`. */
export function runAndKill(
  program: string,
  options: KilledAgentOptions,
  { step, afterMs, after }: KillPoint,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const agent = spawn(process.execPath, [program, JSON.stringify(options)], {
      stdio: ["ignore", "pipe", "inherit"],
    });
    const clock = realClock();
    let said = "";
    agent.stdout.setEncoding("utf8").on("data", (text: string) => {
      const before = said;
      said += text;
      const isNew = said.includes(`${step}\n`) && !before.includes(`${step}\n`);
      const kill = (): boolean => agent.kill("SIGKILL");
      if (isNew && after) after().then(kill, reject);
      else if (isNew) clock.schedule(afterMs ?? 0, kill);
    });
    agent.once("error", reject);
    agent.once("exit", (code, signal) => {
      if (signal === "SIGKILL") resolve();
      else reject(new Error(`The agent ended by itself with ${code}, having said ${said}`));
    });
  });
}
