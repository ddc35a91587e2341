/**
 * Monitors containers with `conmon` of CRI-O and Podman, one process per container. Used for
 * containers that Sagong 0.1 has started, and on machines where `NodeMonitor` does not work. Files
 * in the container's folder: conmon.pid, pid, attach, ctl, winsz.
 */
import { spawn } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Writable } from "node:stream";
import { type Clock, delay } from "@sagong/base";
import { identifyProcess, isSameProcess, type ProcessIdentity } from "@sagong/base/real";
import type { TerminalSize } from "../../model/container-streams.ts";
import { RuntimeError } from "../../runtime.ts";
import { findTool, type Runc, startError, TOOL_ENVIRONMENT } from "../runc.ts";
import type { ContainerMonitor, StartedContainer, StartOptions } from "./container-monitor.ts";

export interface ConmonDependencies {
  readonly clock: Clock;
  readonly runc: Runc;
  /** Folder for exit codes, one file per container. */
  readonly exitDir: string;
}

const PID_FILE = "conmon.pid";
const POLL_MS = 20;
const CREATION_MS_MAX = 10_000;
/** The command that tells conmon to reopen the log file. */
const REOPEN_LOG = "2 0 0\n";

/** Whether conmon has started the container in this folder. */
export function hasConmon(folder: string): boolean {
  return existsSync(join(folder, PID_FILE));
}

export class Conmon implements ContainerMonitor {
  readonly #dependencies: ConmonDependencies;

  constructor(dependencies: ConmonDependencies) {
    this.#dependencies = dependencies;
  }

  async start(options: StartOptions): Promise<Pick<StartedContainer, "child" | "monitor">> {
    const { id, folder } = options;
    const pid = await this.#create(options);
    const monitor = Number(readFileSync(join(folder, PID_FILE), "utf8"));
    const processes = { monitor: identifyProcess(monitor), child: identifyProcess(pid) };
    await this.#dependencies.runc.start(id);
    return processes;
  }

  async awaitStart({ folder }: Pick<StartedContainer, "id" | "folder">): Promise<void> {
    const { clock } = this.#dependencies;
    const untilMs = clock.monotonicMs() + CREATION_MS_MAX;
    while (hasConmon(folder) && !existsSync(join(folder, "pid")) && clock.monotonicMs() < untilMs) {
      if (!identifyProcess(Number(readFileSync(join(folder, PID_FILE), "utf8")))) return;
      await delay(clock, POLL_MS);
    }
  }

  async watch({ monitor }: StartedContainer): Promise<ProcessIdentity | undefined> {
    return monitor && isSameProcess(monitor) ? monitor : undefined;
  }

  /** Uses `socat`, because Node does not support the type of conmon's socket. */
  openInput({ folder }: StartedContainer): Writable {
    const socat = findTool("socat");
    if (socat === undefined) {
      throw new RuntimeError(
        "NoInput",
        "its input cannot be opened: conmon has started this container, and this node has no socat, expected the package of that name",
      );
    }
    // Socket paths have a small maximum length, so a relative path is used.
    const child = spawn(socat, ["-", "UNIX-CONNECT:attach,type=5"], {
      cwd: folder,
      stdio: ["pipe", "ignore", "ignore"],
    });
    child.stdin.on("error", () => undefined); // The container has ended, which its output shows.
    return child.stdin;
  }

  async resize({ folder }: StartedContainer, { rows, columns }: TerminalSize): Promise<void> {
    writeFileSync(join(folder, "winsz"), `${rows} ${columns}\n`);
  }

  async reopenLog({ folder }: StartedContainer): Promise<void> {
    writeFileSync(join(folder, "ctl"), REOPEN_LOG);
  }

  async close(): Promise<void> {}

  /** Creates the container and returns the id of its first process. */
  async #create(options: StartOptions): Promise<number> {
    const { id, folder, logPath, stdin, tty, entrance } = options;
    const { runc, exitDir } = this.#dependencies;
    const words = ["--api-version", "1", "--cid", id, "--cuuid", id, "--name", id];
    const [runtime = "", ...more] = [...entrance, ...runc.command];
    words.push("--runtime", runtime);
    words.push(...more.flatMap((word) => ["--runtime-arg", word]));
    words.push("--bundle", folder, "--persist-dir", folder, "--exit-dir", exitDir);
    words.push("--container-pidfile", join(folder, "pid"));
    words.push("--conmon-pidfile", join(folder, PID_FILE));
    words.push("--log-path", `k8s-file:${logPath}`, "--log-level", "error", "--full-attach");
    words.push("--no-sync-log");
    if (stdin) words.push("--stdin");
    if (stdin === "open") words.push("--leave-stdin-open");
    if (tty) words.push("--terminal");
    const monitor = spawn("conmon", words, {
      cwd: folder,
      env: { ...TOOL_ENVIRONMENT, _OCI_SYNCPIPE: "3" },
      stdio: ["ignore", "ignore", "ignore", "pipe"],
      detached: true,
    });
    const answer = await new Promise<string>((resolve, reject) => {
      let said = "";
      monitor.once("error", reject);
      monitor.stdio[3]?.on("data", (text: Buffer) => {
        said += text.toString("utf8");
        if (said.includes("\n")) resolve(said);
      });
      monitor.stdio[3]?.once("close", () => resolve(said));
    }).finally(() => {
      monitor.stdio[3]?.destroy();
      monitor.unref();
    });
    const { data = -1, message = "conmon has ended" } = (
      answer === "" ? {} : JSON.parse(answer)
    ) as { data?: number; message?: string };
    if (data > 0) return data;
    throw startError(message);
  }
}
