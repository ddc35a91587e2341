/**
 * A user in another project who installs and runs `sagong`. The empty project folder has its own
 * home and temporary folder, so that all files outside of the project are detected.
 */
import { mkdirSync, mkdtempSync, readdirSync, realpathSync, writeFileSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import { removeTreeSync } from "@sagong/base/real";
import type { SagongProgram } from "../../support/local-cluster.ts";
import { type Outcome, run } from "../../support/tools.ts";

/** An installation from a git URL builds the package, while other tests run. */
const INSTALL_LIMIT_MS = 400_000;

export class FreshInstall {
  readonly #folder: string = realpathSync(mkdtempSync(join(tmpdir(), "sagong-stranger-")));
  readonly project: string = join(this.#folder, "project");
  readonly #env = {
    HOME: join(this.#folder, "home"),
    TMPDIR: join(this.#folder, "tmp"),
    // npm uses the real user's configuration and cache.
    npm_config_userconfig: join(homedir(), ".npmrc"),
    npm_config_cache: join(homedir(), ".npm"),
    // The tests need no advice from the registry.
    npm_config_audit: "false",
    npm_config_fund: "false",
    // Only the registry may be contacted.
    YARN_ENABLE_TELEMETRY: "0",
    DENO_NO_UPDATE_CHECK: "1",
    DO_NOT_TRACK: "1",
    KUBECACHEDIR: join(this.#folder, "kubectl"),
  };

  constructor() {
    for (const folder of [this.project, this.#env.HOME, this.#env.TMPDIR]) mkdirSync(folder);
    writeFileSync(join(this.project, "package.json"), JSON.stringify({ type: "module" }));
  }

  /** Command for `sagong` in this project. */
  get sagong(): SagongProgram {
    return {
      command: ["npx", "--offline", "--no-install", "sagong"],
      cwd: this.project,
      env: this.#env,
      isGroup: true,
    };
  }

  /** Installs a package. Rejects with npm's output. */
  async install(...words: readonly string[]): Promise<void> {
    await this.shell(`npm install ${words.map((word) => `'${word}'`).join(" ")}`);
  }

  /** Runs a shell command in the project, and returns its output. Rejects with the output. */
  async shell(command: string): Promise<string> {
    const { code, stdout, stderr } = await this.run("sh", ["-c", command], INSTALL_LIMIT_MS);
    if (code !== 0) throw new Error(`${command} failed:\n${stdout}${stderr}`);
    return `${stdout}${stderr}`;
  }

  run(program: string, args: readonly string[], timeoutMs?: number): Promise<Outcome> {
    return run(program, args, {
      cwd: this.project,
      env: this.#env,
      ...(timeoutMs === undefined ? {} : { timeoutMs }),
    });
  }

  /** All files in the home and temporary folders, except the cache that npm keeps since Node 22. */
  leftovers(): readonly string[] {
    return [this.#env.HOME, this.#env.TMPDIR]
      .flatMap((folder) => readdirSync(folder))
      .filter((name) => name !== "node-compile-cache");
  }

  remove(): void {
    removeTreeSync(this.#folder);
  }
}
