// @ts-check
/** Starts and stops the benchmark's project with both programs, and times each start. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { get } from "node:http";
import { setTimeout as delay } from "node:timers/promises";
import { findExecutable, toolFolders } from "@sagong/base/real";
import { root } from "../../lib/prepare.mjs";

/**
 * @typedef {object} Times
 * @property {number} answerMs until all published ports answer
 * @property {number} readyMs until the command, too, has ended or has said that the app is ready
 * @typedef {[name: string, times: Times]} Row
 */

/** The program as `npx sagong` runs it. */
const SAGONG = [process.execPath, `${root}dist/program.js`];
const PODMAN = ["podman-compose"];
const READY = "The app is ready";
const POLL_MS = 25;
const REQUEST_LIMIT_MS = 250;
const LIMIT_MS = 300_000;

export class StartupBenchmark {
  #project;
  #isVerbose;
  #hasPodman = findExecutable("podman-compose", toolFolders()) !== undefined;

  /** @param {import("./five-services.mjs").Project} project @param {{ isVerbose: boolean }} options */
  constructor(project, { isVerbose }) {
    this.#project = project;
    this.#isVerbose = isVerbose;
    if (!this.#hasPodman) console.error("skipped: the comparison needs podman-compose");
  }

  /**
   * Times the first start, which builds the images. Both programs share the builder's store, so
   * only Sagong's first start counts.
   */
  async measureFirstStart() {
    /** @type {Row[]} */
    const rows = [["sagong dev, first start with five builds", await this.#measureForeground()]];
    if (this.#hasPodman) {
      await this.#time([...PODMAN, "up", "-d"]);
      await this.#run([...PODMAN, "down"]);
    }
    return rows;
  }

  async measureRound() {
    /** @type {Row[]} */
    const rows = [["sagong dev, cluster stopped", await this.#measureForeground()]];
    const detached = [...SAGONG, "dev", "-d"];
    rows.push(["sagong dev -d, cluster stopped", await this.#time(detached)]);
    rows.push(["sagong dev -d, app runs", await this.#time(detached)]);
    await this.#run([...SAGONG, "dev", "down"]);
    await this.#run([...SAGONG, "start", "--detach", "--single"]);
    rows.push(["sagong dev, cluster runs", await this.#measureForeground()]);
    await this.#run([...SAGONG, "stop"]);
    if (!this.#hasPodman) return rows;
    const up = [...PODMAN, "up", "-d"];
    rows.push(["podman-compose up -d, after down", await this.#time(up)]);
    rows.push(["podman-compose up -d, app runs", await this.#time(up)]);
    await this.#run([...PODMAN, "stop"]);
    rows.push(["podman-compose up -d, after stop", await this.#time(up)]);
    await this.#run([...PODMAN, "down"]);
    return rows;
  }

  /** Stops what a failed round has left. The commands may fail if there is nothing to stop. */
  async close() {
    const podman = this.#hasPodman ? [["podman", "rm", "--all", "--force", "--time=0"]] : [];
    for (const command of [[...SAGONG, "dev", "down"], [...SAGONG, "stop"], ...podman])
      await this.#spawn(command).ended;
  }

  async #measureForeground() {
    const { child, ended, said, output, startMs } = this.#spawn([...SAGONG, "dev"]);
    try {
      const failed = ended.then(() => Promise.reject(new Error(`sagong dev ended:\n${output()}`)));
      return await this.#timesOf(Promise.race([said, failed]), startMs);
    } finally {
      child.kill("SIGINT");
      await ended;
    }
  }

  /** @param {readonly string[]} command */
  #time(command) {
    const startMs = performance.now();
    return this.#timesOf(this.#run(command), startMs);
  }

  /** @param {Promise<unknown>} done @param {number} startMs @returns {Promise<Times>} */
  async #timesOf(done, startMs) {
    const failed = new AbortController();
    const signal = AbortSignal.any([failed.signal, AbortSignal.timeout(LIMIT_MS)]);
    const answered = (async () => {
      for (const port of this.#project.ports)
        while (!(await isPortAnswering(port))) await delay(POLL_MS, undefined, { signal });
      return performance.now() - startMs;
    })();
    const [answerMs] = await Promise.all([answered, done]).finally(() => failed.abort());
    return { answerMs, readyMs: performance.now() - startMs };
  }

  /** @param {readonly string[]} command */
  async #run(command) {
    const { ended, output } = this.#spawn(command);
    const [code] = await ended;
    if (code !== 0) throw new Error(`${command.join(" ")}: exit code ${code}\n${output()}`);
  }

  /** @param {readonly string[]} command */
  #spawn([program = "", ...words]) {
    const { folder: cwd, env } = this.#project;
    if (this.#isVerbose) console.error(`$ ${program} ${words.join(" ")}`);
    const startMs = performance.now();
    const child = spawn(program, words, { cwd, env, stdio: ["ignore", "pipe", "pipe"] });
    let output = "";
    const said = new Promise((resolve) => {
      for (const stream of [child.stdout, child.stderr]) {
        stream.setEncoding("utf8").on("data", (/** @type {string} */ text) => {
          output += text;
          const atMs = (performance.now() - startMs).toFixed(0).padStart(6);
          if (this.#isVerbose) console.error(`${atMs} ${text.trimEnd()}`);
          if (output.includes(READY)) resolve(undefined);
        });
      }
    });
    return { child, startMs, said, ended: once(child, "exit"), output: () => output };
  }
}

/** @param {number} port @returns {Promise<boolean>} */
function isPortAnswering(port) {
  const signal = AbortSignal.timeout(REQUEST_LIMIT_MS);
  return new Promise((resolve) => {
    get({ host: "127.0.0.1", port, agent: false, signal }, (response) => {
      resolve(response.resume().statusCode === 200);
    }).on("error", () => resolve(false));
  });
}
