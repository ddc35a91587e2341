// @ts-check
/** Installs, upgrades and removes one project with helm and kubectl, through a mirror. */
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { basename } from "node:path";
import { run } from "../../../../test/support/tools.ts";
import { root } from "../../../lib/prepare.mjs";
import { DEFINITIONS } from "./mirror.mjs";

const COMMAND_LIMIT_MS = 600_000;
const APPLY = ["apply", "--server-side", "--force-conflicts"];
const DELETE = ["delete", "--wait=false", "--ignore-not-found"];

export class Project {
  /** Number of examples that both servers hold after the upgrade. */
  storedExamples = 0;
  #options;
  #name;

  /**
   * @param {{ path: string, home: string, helm: string, mirror: import("./mirror.mjs").Mirror }} options
   *   `home`: a folder for the files of helm and kubectl
   */
  constructor(options) {
    this.#options = options;
    this.#name = basename(options.path);
  }

  /** Throws if a release cannot be installed or removed, or if no example is stored. */
  async compare() {
    const { mirror } = this.#options;
    this.#writeKubeconfig(await mirror.listen());
    try {
      await this.#kubectl(["create", "namespace", this.#name]);
      await this.#kubectl(["create", "serviceaccount", "default"]);
      await this.#install("old");
      await this.#applyExamples(["apply"]);
      await this.#install("new");
      await this.#applyExamples(APPLY);
      await mirror.compareStored();
      await this.#remove();
    } finally {
      await this.#deleteWebhooks();
      await this.#deleteWritten(DEFINITIONS);
      await mirror.compareStored();
      mirror.close();
    }
  }

  /** @param {string} release */
  async #install(release) {
    if (!this.#has(`${release}/Chart.yaml`)) return this.#kubectl([...APPLY, "-Rf", release]);
    // Helm does not upgrade the folder `crds`.
    if (release === "new") await this.#pipe(["show", "crds", release], APPLY);
    const values = this.#has("values.yaml") ? ["--values=values.yaml"] : [];
    // Helm would wait forever for the jobs of hooks, so kubectl creates and deletes the hooks.
    await this.#helm(["upgrade", "--install", "--no-hooks", this.#name, release, ...values]);
    await this.#pipe(["get", "hooks", this.#name], APPLY);
    return this.#pipe(["get", "hooks", this.#name], DELETE);
  }

  /** Examples may be refused: the mirror compares the refusals. @param {string[]} command */
  async #applyExamples(command) {
    if (!this.#has("examples")) return this.#options.mirror.compareStored();
    const words = [...command, "-Rf", "examples", "--output=name"];
    // No webhook answers. The dry run compares which requests need one.
    await this.#kubectl([...words, "--dry-run=server"], { mayFail: true });
    await this.#deleteWebhooks();
    await this.#options.mirror.compareStored();
    const names = await this.#kubectl(words, { mayFail: true });
    this.storedExamples = names.split("\n").length - 1;
  }

  async #remove() {
    const hasExamples = this.#has("examples");
    if (hasExamples) await this.#kubectl([...DELETE, "-Rf", "examples"], { mayFail: true });
    if (this.#has("new/Chart.yaml")) await this.#helm(["uninstall", "--no-hooks", this.#name]);
    else await this.#kubectl([...DELETE, "-Rf", "new"]);
    if (hasExamples && this.storedExamples === 0) throw new Error("no example was stored");
  }

  #deleteWebhooks() {
    return this.#deleteWritten("webhookconfigurations/");
  }

  /** @param {string} part of the objects' paths */
  async #deleteWritten(part) {
    const { mirror } = this.#options;
    for (const path of mirror.written)
      if (path.includes(part)) await mirror.compare({ method: "DELETE", path });
  }

  /** Gives the manifests that helm prints to kubectl. @param {string[]} helm @param {string[]} kubectl */
  async #pipe(helm, kubectl) {
    const input = await this.#helm(helm);
    if (input.trim() !== "") await this.#kubectl([...kubectl, "-f", "-"], { input });
  }

  /** @param {string[]} words */
  #helm(words) {
    return this.#run(this.#options.helm, words);
  }

  /** @param {string[]} words */
  #kubectl(words, options = {}) {
    return this.#run(`${root}.tools/kubectl`, words, options);
  }

  /** @param {string} program @param {string[]} words */
  async #run(program, words, { input = "", mayFail = false } = {}) {
    const { home, path: cwd } = this.#options;
    const env = { HOME: home, KUBECONFIG: `${home}/kubeconfig` };
    const result = await run(program, words, { cwd, env, input, timeoutMs: COMMAND_LIMIT_MS });
    if (result.code === 0 || mayFail) return result.stdout;
    throw new Error(`${basename(program)} ${words.join(" ")}: ${result.stderr}`);
  }

  /** @param {string} file */
  #has(file) {
    return existsSync(`${this.#options.path}/${file}`);
  }

  /** @param {string} server */
  #writeKubeconfig(server) {
    const name = this.#name;
    const config = {
      clusters: [{ name, cluster: { server } }],
      contexts: [{ name, context: { cluster: name, namespace: name } }],
      "current-context": name,
    };
    mkdirSync(this.#options.home, { recursive: true });
    writeFileSync(`${this.#options.home}/kubeconfig`, JSON.stringify(config), { mode: 0o600 });
  }
}
