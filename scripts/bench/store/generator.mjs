// @ts-check
/**
 * Sagong's load generator in its own process, so that the benchmark's other work (output of h2load,
 * clients, reports) does not slow it down.
 */
import { fork } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";

/**
 * Share of one core that the client used, at most 1. Near 1, the client is the bottleneck.
 * @typedef {{ clientCpu: number }} ClientCpu
 */

const PROGRAM = fileURLToPath(new URL("load/main.mjs", import.meta.url));
const DEFAULT_LIMIT_MS = 300_000;

export class LoadGeneratorProcess {
  #child;
  #jobs = 0;

  /** @param {readonly string[]} launcher words before its command, to run it on a member's machine */
  constructor(launcher = []) {
    const [execPath, ...execArgv] = [...launcher, process.execPath, ...process.execArgv];
    this.#child = fork(PROGRAM, {
      execPath,
      execArgv,
      stdio: ["ignore", "inherit", "inherit", "ipc"],
    });
  }

  /**
   * Runs a job. Rejects if the job fails, the process ends, or the timeout expires.
   * @template {keyof import("./load/main.mjs").Jobs} Type
   * @param {import("./load/main.mjs").Jobs[Type]["job"] & { type: Type }} job
   * @param {number} [limitMs]
   * @returns {Promise<import("./load/main.mjs").Jobs[Type]["result"] & ClientCpu>}
   */
  run(job, limitMs = DEFAULT_LIMIT_MS) {
    const id = this.#jobs++;
    const child = this.#child;
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        finish();
        // The process cannot cancel a job, so the next job starts a new process.
        child.kill("SIGKILL");
        reject(new Error(`the load took more than ${limitMs / 1_000} s`));
      }, limitMs);
      /** @param {any} message what main.mjs sends */
      const onMessage = (message) => {
        if (message.id !== id) return;
        finish();
        if ("error" in message) reject(new Error(message.error));
        else resolve(message.result);
      };
      const onExit = () => {
        finish();
        reject(new Error("the load generator ended"));
      };
      const finish = () => {
        clearTimeout(timer);
        child.off("message", onMessage).off("exit", onExit);
      };
      child.on("message", onMessage).on("exit", onExit);
      if (child.connected) child.send({ id, job });
      else onExit();
    });
  }

  get hasEnded() {
    return this.#child.exitCode !== null || this.#child.signalCode !== null;
  }

  async stop() {
    if (this.hasEnded) return;
    const exited = once(this.#child, "exit");
    if (this.#child.connected) this.#child.disconnect();
    else this.#child.kill("SIGKILL");
    await exited;
  }
}
