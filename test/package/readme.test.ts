/**
 * Types the shell blocks of the README and the tour into an interactive bash and zsh, in a copy of
 * the clone named `sagong (1)`. A block is repeated only where the page tells the reader to wait.
 * The only additions are flags that avoid the usual ports and a browser.
 */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { shellBlocksOf } from "../support/paste-problems.ts";
import { REPEATS_ALL } from "../support/repetitions.ts";
import { repositoryRoot } from "../support/repository-root.ts";
import { findTool, run } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";
import { InteractiveShell, type ShellName } from "./terminal/interactive-shell.ts";

const START_FLAGS = "--port-offset 3700";
/** zsh is the stricter one. */
const SHELLS: ShellName[] = REPEATS_ALL ? ["bash", "zsh"] : ["zsh"];
const READY = /Ctrl-C stops everything/;
const WAIT_MS = 120_000;
const POLL_MS = 1_000;
/** `status` and `why` exit with 3 when they find a problem. */
const OK_OR_PROBLEM = [0, 3];
/** CI runs `npm test` itself. package.test.ts packs and installs, which needs a registry. */
const TESTED_ELSEWHERE = /^npm (?:test$|pack\n)/;
const SYSTEM_PATH = `${dirname(process.execPath)}:/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin`;

let home = "";
let clone = "";

describe.skipIf(!findTool("script") || !findTool("zsh"))("in an interactive shell", () => {
  beforeAll(() => {
    home = mkdtempSync(join(tmpdir(), "sagong-readme-"));
    clone = join(home, "sagong (1)");
    mkdirSync(clone);
    const files = "{ git ls-files --cached --others --exclude-standard; echo node_modules; }";
    const copy = `${files} | tar -cf - --exclude='node_modules/.[cv]*' -T - | tar -xf - -C "$0"`;
    execFileSync("sh", ["-c", copy, clone], { cwd: repositoryRoot() });
    // `.ci/run` lets `npm start` build in such a folder. Here it finds a current bundle.
    const bundle = "node_modules/.cache/sagong";
    const filter = (path: string): boolean => !path.endsWith("compile-cache");
    cpSync(join(repositoryRoot(), bundle), join(clone, bundle), { recursive: true, filter });
    writeFileSync(join(clone, bundle, "commit"), ""); // The copy has no git folder.
  });
  afterAll(() => rmSync(home, { recursive: true, force: true }));

  it.each(SHELLS)("%s: the README shows what its commands print", async (name) => {
    const [first, second] = openTerminals(name, SYSTEM_PATH);
    const [start, ...others] = readBlocks("README.md");
    expect(others).toHaveLength(1);

    const summary = await first.start(`${start} -- ${START_FLAGS}`, READY);
    const [hint = ""] = /\S+ get namespaces/.exec(summary) ?? [];
    expect(await second.type(hint)).toContain("kube-system");

    const page = readFileSync(join(clone, "README.md"), "utf8");
    const [, transcript = ""] = /^```console\n([^]*?)^```/m.exec(page) ?? [];
    let isJobNew = false;
    for (const step of transcript.split(/^\$ /m).slice(1)) {
      const [command = "", ...shown] = step.trimEnd().split("\n");
      const attempt = async () => {
        const output = await second.type(command);
        for (const line of shown) expect(output).toContain(`${line}\n`);
      };
      // A background job prints nothing when it is ready, and the test types faster than a reader.
      await (isJobNew ? retryUntil(command, WAIT_MS, attempt, POLL_MS) : attempt());
      isJobNew = command.endsWith("&");
    }
  });

  it.each(SHELLS)("%s: the tour does what it says", async (name) => {
    const [first, second] = openTerminals(name, `${clone}/node_modules/.bin:${SYSTEM_PATH}`);
    const blocks = readBlocks("docs/develop/tour.md");
    const next = (): string => blocks.shift() ?? assert.fail("The tour has no further block");
    const repeatUntil = (block: string, shown: RegExp): Promise<void> => {
      const attempt = async () => expect(await second.type(block, OK_OR_PROBLEM)).toMatch(shown);
      return retryUntil(block, WAIT_MS, attempt, POLL_MS);
    };

    await first.start(`${next()} ${START_FLAGS}`, READY);
    await second.type(next());
    expect(await second.type(next())).toMatch(/^web-[-\w]+\n[^]*web scaled/m);
    expect(await second.type(next())).toContain("spec.replicas: 5 → 3");
    await repeatUntil(next(), /exit code 1/);
    expect(await second.type(next(), OK_OR_PROBLEM)).toMatch(
      /createSever is not a function[^]*REVISION[^]*Undoing[^]*web configured/,
    );
    await second.start(`${next()} --no-open`, /#code=/);
    await second.interrupt();
    expect(await second.type(next())).toContain("IS LEADER");
    await second.type(next());
    await expectKilledLeader(first, second);
    await second.waitFor(/PUT\ngreeting\nhello\n[^]*greeting\nbonjour\n[^]*greeting\nstill here\n/);
    await repeatUntil(next(), /(, \d.*\n).*\1.*\1/);
    expect(await second.type(next())).toContain("deleted");
    await first.interrupt();
    expect(blocks).toEqual([]);
  });
});

function readBlocks(page: string): string[] {
  const blocks = shellBlocksOf(readFileSync(join(clone, page), "utf8"));
  return blocks.filter((block) => !TESTED_ELSEWHERE.test(block));
}

function openTerminals(name: ShellName, PATH: string): [InteractiveShell, InteractiveShell] {
  const env = { PATH, HOME: home, NO_COLOR: "1", npm_config_update_notifier: "false" };
  const first = new InteractiveShell(name, { cwd: clone, env });
  const second = new InteractiveShell(name, { cwd: clone, env });
  onTestFinished(async () => {
    await run(join(clone, "bin/sagong.mjs"), ["stop"], { cwd: clone });
    await Promise.all([first.close(), second.close()]);
    rmSync(join(clone, ".sagong"), { recursive: true, force: true });
  });
  return [first, second];
}

/** Checks that the cluster has lost one process: the member whose endpoint is in `$leader`. */
async function expectKilledLeader(
  cluster: InteractiveShell,
  user: InteractiveShell,
): Promise<void> {
  const output = await user.type(
    `echo "$ETCDCTL_ENDPOINTS" | tr , '\\n' | grep -nxF "$leader" | sed s/^/store-/`,
  );
  const [leader] = /store-\d/.exec(output) ?? assert.fail(`No member is the leader:\n${output}`);
  const screen = await cluster.waitFor(/SIGKILL/);
  expect(screen.match(/.*SIGKILL.*/g)).toEqual([expect.stringContaining(leader)]);
}
