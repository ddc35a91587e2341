/** Runs faulty tests with the real vitest, as CI does. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { relative } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { root } from "../lib/prepare.mjs";

const RUN = `import { cacheCompiledCode } from "./scripts/lib/prepare.mjs";
  import { runTests } from "./scripts/test/run-tests.mjs";
  cacheCompiledCode();
  const words = ["--config", process.argv[1]];
  process.exitCode = (await runTests({ words, seed: "7" })).hasPassed ? 0 : 1;`;

function runFile(/** @type {string} */ code) {
  const folder = mkdtempSync(`${root}node_modules/.cache/faulty-`);
  const temporary = mkdtempSync(`${tmpdir()}/sagong-runner-`);
  onTestFinished(() => [folder, temporary].forEach((path) => rmSync(path, { recursive: true })));
  const path = relative(root, `${folder}/faulty.mjs`);
  const setupFiles = ["test/support/keep-logs.ts"];
  const test = { include: [path], exclude: [], globals: true, setupFiles };
  writeFileSync(`${folder}/config.mjs`, `export default ${JSON.stringify({ test })}`);
  writeFileSync(`${root}${path}`, code);
  const { status, stdout } = spawnSync(
    process.execPath,
    ["--input-type=module", "-e", RUN, `${folder}/config.mjs`],
    { cwd: root, env: { ...process.env, CI: "true", TMPDIR: temporary }, encoding: "utf8" },
  );
  return { status, stdout, path };
}

it("runTests() fails for an unhandled rejection, although all tests pass", () => {
  const { status, stdout } = runFile(`it("passes", async () => {
    Promise.reject(new Error("nobody waits"));
    await new Promise(setImmediate);
  });`);
  expect(stdout).toContain("FAILED unhandled error: nobody waits");
  expect(stdout).toContain("1 passed, 1 failed, 0 skipped");
  expect(status).toBe(1);
});

it("runTests() counts a test as failed if its worker dies", () => {
  const { status, stdout } = runFile(`it("dies", () => process.kill(process.pid, "SIGKILL"));`);
  expect(stdout).toContain("> dies: did not finish");
  expect(status).toBe(1);
});

it("runTests() runs a failed test once, and keeps the seed, the logs and the load", () => {
  const { status, stdout, path } = runFile(`import { exec } from "node:child_process";
    import { rmSync } from "node:fs";
    it("fails", async () => {
      const script = "mkdir $TMPDIR/data; echo stored >$TMPDIR/data/store.log; echo $TEST_SEED";
      await new Promise((resolve) => exec(script, resolve));
      rmSync(process.env.TMPDIR + "/data", { recursive: true });
      throw new Error("wrong");
    });`);
  const [, logs] = /^Logs and the machine's load: (.*)$/m.exec(stdout) ?? [];
  const read = (/** @type {string} */ name) => readFileSync(`${logs}/${name}`, "utf8");
  expect(status).toBe(1);
  expect(read("report.txt")).toContain("TEST_SEED=7");
  expect(read("load.log")).toMatch(/ load=\d/);
  expect(read(`${path}/processes.log`).match(/\] 7$/gm)).toHaveLength(1);
  expect(read(`${path}/data/store.log`)).toBe("stored\n");
});
