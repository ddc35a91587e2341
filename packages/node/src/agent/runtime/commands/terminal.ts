/**
 * Gives a process a terminal without a native module. Uses `script` from util-linux, which every
 * Debian-based system has. `script` runs a command on a terminal and forwards its data. The size is
 * set from outside, on the terminal device.
 */
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { type Clock, delay, shellQuoted } from "@sagong/base";
import { IS_LINUX } from "@sagong/base/real";
import type { TerminalSize } from "../model/container-streams.ts";
import { childrenOf, readProcLink } from "../proc-files.ts";

const SCRIPT = "/usr/bin/script";
/** Maximum time until `script` has started its command on the terminal. */
const START_LIMIT_MS = 5_000;
const POLL_MS = 10;

/** macOS has another program named `script`, which needs a terminal itself. */
export function supportsTerminals(): boolean {
  return IS_LINUX && existsSync(SCRIPT);
}

export const NO_TERMINAL: string = `there is no terminal: this node has no ${SCRIPT} of util-linux`;

/** Returns a command that runs `command` on a terminal and ends with its exit code. */
export function wrapInTerminal(command: readonly string[], shell: string | undefined): string[] {
  // `script` runs the command with $SHELL, which could be any program. The original value is
  // restored for the command itself.
  const restore = shell === undefined ? "unset SHELL" : `SHELL=${shellQuoted(shell)}; export SHELL`;
  const text = `${restore}; exec ${command.map((word) => shellQuoted(word)).join(" ")}`;
  return [SCRIPT, "--quiet", "--flush", "--return", "--command", text, "/dev/null"];
}

/** Returns the variables for the `wrapInTerminal` command, including the default terminal type. */
export function terminalEnvironment(
  env: Readonly<Record<string, string>>,
): Readonly<Record<string, string>> {
  return { TERM: env["TERM"] ?? "xterm", SHELL: "/bin/sh" };
}

/**
 * Sets the size of the terminal that the `script` process `pid` has created. Does nothing if the
 * process has ended.
 */
export async function resizeTerminal(pid: number, size: TerminalSize, clock: Clock): Promise<void> {
  const untilMs = clock.monotonicMs() + START_LIMIT_MS;
  while (existsSync(`/proc/${pid}`) && clock.monotonicMs() < untilMs) {
    const [child] = childrenOf(pid);
    const device = child === undefined ? undefined : readProcLink(`${child}/fd/0`);
    if (device?.startsWith("/dev/pts/")) return setTerminalSize(device, size);
    await delay(clock, POLL_MS);
  }
}

/** `device` is a path of the terminal. Does nothing if the terminal is gone. */
export function setTerminalSize(device: string, { columns, rows }: TerminalSize): Promise<void> {
  const size = ["rows", String(rows), "cols", String(columns)];
  return new Promise((done) => {
    execFile("stty", ["-F", device, ...size], () => done());
  });
}
