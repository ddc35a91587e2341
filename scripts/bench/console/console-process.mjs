// @ts-check
/** `sagong console` as a process of its own. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { root } from "../../lib/prepare.mjs";
import { residentBytes } from "../shared/clusters.mjs";

export class ConsoleProcess {
  #child;
  /** Address that signs in one browser. */
  address;

  /** @param {import("node:child_process").ChildProcess} child @param {string} address */
  constructor(child, address) {
    this.#child = child;
    this.address = address;
  }

  /** @param {string} kubeconfig */
  static async start(kubeconfig) {
    const words = ["console", "--no-open", "--port=0", `--kubeconfig=${kubeconfig}`];
    const child = spawn(process.execPath, [`${root}packages/cli/bin/sagong.mjs`, ...words], {
      // The console stops when this process is gone, because its standard input ends.
      stdio: ["pipe", "pipe", "inherit"],
      env: { ...process.env, SAGONG_SUPERVISED: "1" },
    });
    const exited = once(child, "exit").then(([code]) => {
      throw new Error(`sagong console ended with exit code ${code}`);
    });
    const [line] = await Promise.race([once(createInterface(child.stdout), "line"), exited]);
    exited.catch(() => {}); // From here on, the page notices.
    return new ConsoleProcess(child, String(line));
  }

  get residentBytes() {
    return this.#child.pid === undefined ? Number.NaN : residentBytes(this.#child.pid);
  }

  async stop() {
    if (this.#child.exitCode !== null || this.#child.signalCode !== null) return;
    const exited = once(this.#child, "exit");
    this.#child.kill("SIGINT");
    await exited;
  }
}
