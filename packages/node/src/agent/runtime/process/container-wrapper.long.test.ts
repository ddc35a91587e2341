import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { CONTAINER_WRAPPER } from "./container-wrapper.ts";

const PROCESSES = 30;
const AT_ONCE = 10;

/**
 * A signal and the process's exit often coincide, because the signal to the wrapper makes the
 * process exit.
 */
describe("CONTAINER_WRAPPER", () => {
  it.each([
    ["its input ends", "read a; exit 4", "SIGUSR1", "004"],
    [
      "its input ends, with the code that the shell uses for a missing child",
      "read a; exit 127",
      "SIGUSR1",
      "127",
    ],
    ["its input ends and it kills itself with a signal", "read a; kill -USR1 $$", "SIGUSR1", "138"],
    [
      "its group is asked to stop",
      "trap 'exit 0' TERM; echo >ready; read a; read a",
      "SIGTERM",
      "000",
    ],
    ["its group is asked to stop and it has no handler", "echo >ready; read a", "SIGTERM", "143"],
  ] as const)(
    "records the exit code of a process that exits when %s",
    async (_when, script, signal, code) => {
      const codes: string[] = [];
      while (codes.length < PROCESSES) {
        codes.push(
          ...(await Promise.all(
            Array.from({ length: AT_ONCE }, () => runAndSignal(script, signal)),
          )),
        );
      }
      expect([...new Set(codes)]).toEqual([code]);
    },
  );

  it("loses no signal that arrives before the program starts", async () => {
    for (let count = 0; count < PROCESSES; count += AT_ONCE) {
      const codes = await Promise.all(
        Array.from({ length: AT_ONCE }, () => runAndSignal("read a", "SIGTERM", "child")),
      );
      expect([...new Set(codes)]).toEqual(["143"]);
    }
  });
});

/**
 * Runs a container and sends it a signal. With `to: "child"`, the signal goes to the process as
 * soon as its id is known. By default it goes to the wrapper. SIGTERM goes to both by default.
 */
async function runAndSignal(
  script: string,
  signal: "SIGUSR1" | "SIGTERM",
  to?: "child",
): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "sagong-wrapper-"));
  try {
    execFileSync("mkfifo", ["stdout", "stderr", "stdin"], { cwd: folder });
    const words = ["-c", CONTAINER_WRAPPER, "wrapper", folder, "/bin/sh", "-c", script];
    const wrapper = spawn("/bin/sh", words, { cwd: folder, detached: true, stdio: "ignore" });
    const ended = once(wrapper, "exit");
    const { pid = 0 } = wrapper;
    const isOfAll = signal === "SIGTERM" && !to;
    // Like the agent, wait for "pid": the program can be ready before the wrapper has set its traps.
    const files = isOfAll ? ["pid", "ready"] : ["pid"];
    while (!files.every((name) => existsSync(join(folder, name)))) await sleep(to ? 0 : 2);
    const child = Number(to && readFileSync(join(folder, "pid"), "utf8").split(" ")[1]);
    process.kill(child || (isOfAll ? -pid : pid), signal);
    await ended;
    return readFileSync(join(folder, "exit"), "utf8").trim();
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
