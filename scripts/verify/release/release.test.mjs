// @ts-check
import { execFile, execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { promisify } from "node:util";
import { afterEach, beforeEach, expect, it } from "vitest";
import { recordPage } from "../../generate/docs/record-page.mjs";
import { cloneCommit, openRecord } from "./checkout.mjs";
import { readRecord, saveAttempt } from "./record.mjs";
import { runStep } from "./run-step.mjs";

const COMMIT =
  "git add . && git -c user.name=a -c user.email=a -c commit.gpgsign=false commit -m a";
let folder = "";
let root = "";

beforeEach(() => {
  folder = mkdtempSync(`${tmpdir()}/sagong-record-`);
  root = mkdtempSync(`${folder}/checkout-`);
  shell(`git init && mkdir docs && echo '{"version":"1.0.0"}' >package.json && ${COMMIT}`);
});
afterEach(() => rmSync(folder, { recursive: true }));

it("the page keeps a failure after the step has passed, without the machine's paths", async () => {
  await run('echo "cannot start $ETCD"; exit 3');
  await run(`echo '{"passed":1200,"skipped":2,"failures":[]}' >"$JSON"`);
  const page = recordPage(await openRecord(root, { isNew: true }));
  expect(page).toMatch(/`ci` \| passed, \[failed 1 × before.*1,200 passed, 2 skipped/);
  expect(page).toMatch(/ended with 3[^]*cannot start \$ETCD/);
  expect(page).toContain("`soak` | did not run");
});

it("runStep() does not pass a step without its program or its figures", async () => {
  expect(await run('true "$E2E"')).toMatchObject({
    status: "lacks a program",
    reason: "needs --e2e",
  });
  expect(await run('true "$JSON"')).toMatchObject({ status: "failed" });
});

it("runStep() records a step as unfinished while it runs, and after an interrupt", async () => {
  const stopping = new AbortController();
  const running = run(
    `trap "exit 0" INT; : >${folder}/started; while :; do sleep 0.1; done`,
    stopping.signal,
  );
  await expect.poll(() => existsSync(`${folder}/started`)).toBe(true);
  const before = readRecord(root);
  stopping.abort();
  await running;
  expect(before?.attempts).toMatchObject([{ status: "unfinished" }]);
  expect(readRecord(root)?.attempts).toMatchObject([
    { status: "unfinished", reason: "interrupted" },
  ]);
});

it("another clone resumes on the record's commit when only docs have changed", async () => {
  await run("false");
  shell(`echo text >README.md && ${COMMIT} && git clone . ../other`);
  root = `${folder}/other`;
  await run("test ! -e README.md");
  expect(readRecord(root)?.attempts).toMatchObject([{ status: "failed" }, { status: "passed" }]);
});

it("a step finds the data of old releases that lies beside the checkout", async () => {
  shell("mkdir -p ../shared/data");
  expect(await run("test -d ../shared/data")).toMatchObject({ status: "passed" });
});

it("openRecord() refuses uncommitted code, and the record of other code", async () => {
  await run("true");
  shell("echo 1 >code.js");
  await expect(openRecord(root, { isNew: true })).rejects.toThrow(/committed code[^]*code\.js/);
  shell(COMMIT);
  await expect(openRecord(root, { isNew: false })).rejects.toThrow(/code\.js.*--new/);
  expect(await openRecord(root, { isNew: true })).toMatchObject({ attempts: [] });
});

it("saveAttempt() loses nothing when two processes write", async () => {
  const { commit } = await openRecord(root, { isNew: false });
  const code = `import { saveAttempt } from "${new URL("record.mjs", import.meta.url).href}";
    for (let at = 0; at < 200; at++) await saveAttempt(".", "${commit}", { step: process.pid + "-" + at });`;
  const write = () =>
    promisify(execFile)(process.execPath, ["--input-type=module", "-e", code], { cwd: root });
  await Promise.all([write(), write()]);
  expect(readRecord(root)?.attempts).toHaveLength(400);
});

/** @param {string} command */
async function run(command, signal = new AbortController().signal) {
  const { commit } = await openRecord(root, { isNew: false });
  const logs = mkdtempSync(`${folder}/logs-`);
  const clone = `${logs}/clone`;
  cloneCommit(root, commit, clone);
  const inputs = [
    { variable: "ETCD", flag: "etcd", path: "/opt/my tools/etcd" },
    { variable: "E2E", flag: "e2e" },
  ];
  return await runStep(
    { name: "ci", checks: "", minutes: 1, command },
    { clone, logs, inputs, signal, save: (attempt) => saveAttempt(root, commit, attempt) },
  );
}

/** @param {string} command */
function shell(command) {
  execFileSync("sh", ["-c", command], { cwd: root, stdio: "pipe" });
}
