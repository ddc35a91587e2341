/**
 * Runs the pages for operators as they are written. The `sh` blocks of a page are typed into one
 * shell, one after another, in a separate folder. A `text` block directly after one is the expected
 * output (`…` as in scenario.ts). The ports are replaced by the test's own. A command that needs
 * another running program is in a `bash` block, which is not run.
 */
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { shellQuoted } from "@sagong/base";
import { removeTreeSync } from "@sagong/base/real";
import { freePorts } from "@sagong/base/testing";
import { repositoryRoot } from "../../support/repository-root.ts";
import { isAsExpected } from "../../support/scenario.ts";

export interface PageStep {
  readonly code: string;
  /** Expected output; undefined if the page shows none. The command must then succeed. */
  readonly shown: string | undefined;
}

interface ShellOptions {
  readonly prefix?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
}

const STEP = /^```sh\n([\s\S]*?)^```$(?:\n\n^```text\n([\s\S]*?)^```$)?/gm;
const PORT = /(?<=127\.0\.0\.1:)\d+/g;
const END = "== end of the step, with";

/** Steps of several pages that continue each other. `PAGE#Heading` names one section. */
export async function readPages(names: readonly string[]): Promise<readonly PageStep[]> {
  const text = names.map(readPage).join("\n");
  const named = [...new Set(text.match(PORT))];
  const free = await freePorts(named.length);
  const own = new Map(named.map((port, i) => [port, String(free[i])]));
  const page = text.replaceAll(PORT, (port) => own.get(port) ?? port);
  return stepsOf(page);
}

export function readPage(name: string): string {
  const [page, heading] = name.split("#");
  const text = readFileSync(join(repositoryRoot(), `docs/${page}.md`), "utf8");
  if (heading === undefined) return text;
  const section = text.split(/^##+ /m).find((one) => one.startsWith(`${heading}\n`));
  if (section === undefined) throw new Error(`docs/${page}.md has no heading "${heading}"`);
  return section;
}

export function stepsOf(page: string): readonly PageStep[] {
  return [...page.matchAll(STEP)].map(([, code = "", shown]) => ({ code, shown }));
}

export class PageShell {
  readonly #root = mkdtempSync(join(tmpdir(), "sagong-page-"));
  readonly #shell: ChildProcessWithoutNullStreams;
  #output = "";

  /** `prefix` runs the shell on another machine. */
  constructor({ prefix = [], env: given = {} }: ShellOptions = {}) {
    const [bin, work] = [join(this.#root, "bin"), join(this.#root, "work")];
    mkdirSync(bin);
    mkdirSync(work);
    symlinkSync(join(repositoryRoot(), "packages/cli/bin/sagong.mjs"), join(bin, "sagong"));
    const outer = { ...process.env, ...given };
    const env = { ...outer, HOME: work, PATH: `${bin}:${outer["PATH"]}` };
    const [program, ...args] = [...prefix, "sh"];
    // A separate process group, which contains everything that the page starts.
    this.#shell = spawn(program, args, { env, detached: true });
    this.#shell.stdin.write(`cd ${shellQuoted(work)} || exit\n`);
    this.#shell.stdout.on("data", (chunk: Buffer) => {
      this.#output += chunk.toString("utf8");
    });
  }

  /** Runs the step. Resolves with `shown` if the output matches the page, else with the real output. */
  async runStep({ code, shown }: PageStep): Promise<string | undefined> {
    const { screen, exitCode } = await this.run(code);
    const isAsShown = shown === undefined ? exitCode === 0 : isAsExpected(screen, shown.trimEnd());
    return isAsShown ? shown : screen;
  }

  async run(code: string): Promise<{ readonly screen: string; readonly exitCode: number }> {
    this.#output = "";
    this.#shell.stdin.write(`{ ${code}\n} 2>&1 </dev/null\necho "${END} $?"\n`);
    for (;;) {
      const [screen = "", end] = this.#output.split(END);
      if (end?.endsWith("\n")) return { screen, exitCode: Number(end) };
      await once(this.#shell.stdout, "data");
    }
  }

  /** Stops everything that the page has started. */
  async close(): Promise<void> {
    const { pid } = this.#shell;
    const closed = once(this.#shell, "close");
    if (pid !== undefined) process.kill(-pid, "SIGKILL");
    await closed;
    removeTreeSync(this.#root);
  }
}
