// @ts-check
/** Takes pictures of the console and of commands, with a browser in the cluster's network. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { chromium } from "playwright-core";
import { SAGONG } from "../../test/support/sagong-program.ts";
import { terminalPage } from "./terminal-page.mjs";

/** @typedef {import("./demo-cluster.mjs").DemoCluster} DemoCluster */

const FONTS = fileURLToPath(new URL("fonts.conf", import.meta.url));
const VIEW = { viewport: { width: 1_440, height: 900 }, deviceScaleFactor: 1.5 };
/** Without these flags, Chromium looks for updates at every start. */
const QUIET = ["--disable-background-networking", "--disable-component-update", "--disable-sync"];
const PATIENCE_MS = 120_000;

export class Camera {
  #cluster;
  #folder;
  #browser;

  /** @param {DemoCluster} cluster @param {string} folder @param {import("playwright-core").Browser} browser */
  constructor(cluster, folder, browser) {
    this.#cluster = cluster;
    this.#folder = folder;
    this.#browser = browser;
  }

  /** @param {DemoCluster} cluster @param {string} folder for the pictures */
  static async open(cluster, folder) {
    const executablePath = `${cluster.folder}/chromium`;
    const script = `#!/bin/sh\nexec ${cluster.machine.prefix.join(" ")} chromium "$@"\n`;
    writeFileSync(executablePath, script, { mode: 0o755 });
    const env = { ...process.env, FONTCONFIG_FILE: FONTS };
    const browser = await chromium.launch({
      executablePath,
      env,
      args: [...QUIET, "--disable-gpu"],
    });
    return new Camera(cluster, folder, browser);
  }

  /**
   * Writes `NAME-light.png` and `NAME-dark.png` when the page shows `text`.
   * @param {string} name
   * @param {{ route: string, text: string }} subject
   */
  async photographConsole(name, { route, text }) {
    const [program = "", ...prefix] = this.#cluster.machine.prefix;
    const words = ["console", "--no-open", "--port=0", `--kubeconfig=${this.#cluster.kubeconfig}`];
    const server = spawn(program, [...prefix, process.execPath, SAGONG, ...words], {
      stdio: ["ignore", "pipe", "inherit"],
    });
    try {
      const signal = AbortSignal.timeout(PATIENCE_MS);
      const [address] = await once(createInterface(server.stdout), "line", { signal });
      const page = await this.#browser.newPage(VIEW);
      page.setDefaultTimeout(PATIENCE_MS);
      await page.goto(address);
      await page.getByRole("heading", { name: "Overview" }).waitFor();
      await page.evaluate(`location.hash = ${JSON.stringify(`#/${route}`)}`);
      await page.getByText(text).first().waitFor();
      await page.locator(".loading, [aria-busy=true]").first().waitFor({ state: "detached" });
      for (const colorScheme of /** @type {const} */ (["light", "dark"])) {
        await page.emulateMedia({ colorScheme });
        const path = `${this.#folder}/${name}-${colorScheme}.png`;
        await page.screenshot({ path, animations: "disabled" });
        console.log(`wrote ${path}`);
      }
      await page.close();
    } finally {
      server.kill("SIGINT");
    }
  }

  /** Runs the commands, and writes `NAME.png`. @param {string} name @param {readonly string[]} commands */
  async photographTerminal(name, commands) {
    const runs = [];
    for (const command of commands) {
      const output = await this.#cluster.shell(`export FORCE_COLOR=1 NO_COLOR=; ${command} 2>&1`);
      runs.push({ command, output });
    }
    const page = await this.#browser.newPage(VIEW);
    await page.setContent(terminalPage(runs));
    const path = `${this.#folder}/${name}.png`;
    await page.locator("main").screenshot({ path, omitBackground: true });
    console.log(`wrote ${path}`);
  }

  close() {
    return this.#browser.close();
  }
}
