/** Passes a backup to a user-defined shell command, such as an upload. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { open } from "node:fs/promises";
import { withPipefail } from "@sagong/api/extensions";
import type { Clock } from "@sagong/base";
import { signalProcess } from "@sagong/base/real";

interface CommandDependencies {
  readonly clock: Clock;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly signal: AbortSignal;
}

const LIMIT_MS = 3_600_000;
/** Number of trailing stderr characters to include in an error. */
const OUTPUT_CHARACTERS = 500;

/** Rejects with the command's error output if it fails. */
export async function runBackupCommand(
  command: string,
  path: string,
  { clock, env, signal }: CommandDependencies,
): Promise<void> {
  const file = await open(path, "r");
  try {
    // The command may contain credentials, so it is neither an argument nor a part of an error.
    const script = withPipefail(["sh", "-c", command]).at(-1);
    const child = spawn("sh", ["-c", 'eval "$SAGONG_SCRIPT"'], {
      stdio: [file.fd, "ignore", "pipe"],
      env: { ...env, SAGONG_BACKUP: path, SAGONG_SCRIPT: script },
      detached: true, // Creates a process group.
    });
    let output = "";
    child.stderr?.on("data", (text: Buffer) => {
      output = `${output}${text.toString()}`.slice(-OUTPUT_CHARACTERS);
    });
    let reason: string | undefined;
    // Kill all programs in a pipeline at once. Otherwise an upload would see its input end and
    // treat the partial backup as complete.
    const kill = (why: string): void => {
      reason = why;
      if (child.pid !== undefined) signalProcess(-child.pid, "SIGKILL");
    };
    const limit = clock.schedule(LIMIT_MS, () =>
      kill(`did not end within ${LIMIT_MS / 60_000} min`),
    );
    const abort = (): void => kill("was stopped");
    signal.addEventListener("abort", abort, { once: true });
    try {
      const [code, killedBy] = await once(child, "close");
      if (code === 0) return;
      const what = `--backup-command ${reason ?? `ended with ${code ?? killedBy}`}`;
      throw new Error(output === "" ? what : `${what}: ${output.trim()}`);
    } finally {
      limit.cancel();
      signal.removeEventListener("abort", abort);
    }
  } finally {
    await file.close();
  }
}
